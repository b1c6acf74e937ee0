import Core

/// The calls that wait for first models, stored states or the log. Each looks again when it is woken.
struct CallWaits {
    /// Live readings stop waiting once training has lasted this many ticks, because limits must be judged even if the
    /// store hangs. That is three seconds, and more on a machine that stalls.
    private static let liveTicksMax = 30

    private var waiters: [CheckedContinuation<Void, Never>] = []
    private var trainingTicks = 0

    /// History waits until the store has answered.
    func mayWait(_ call: ScoreCall) -> Bool { trainingTicks < Self.liveTicksMax || !call.history.isEmpty }

    mutating func add(_ waiter: CheckedContinuation<Void, Never>) { waiters.append(waiter) }

    mutating func tick(isTraining: Bool) {
        trainingTicks = isTraining ? trainingTicks + 1 : 0
        wake()
    }

    mutating func wake() {
        for waiter in exchange(&waiters, with: []) { waiter.resume() }
    }
}
