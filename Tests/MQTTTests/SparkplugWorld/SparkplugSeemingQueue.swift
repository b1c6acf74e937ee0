/// Knows the fresh messages that a returning reader cannot tell from queued ones: the clock was set back, and the former
/// clock would have given them the same stamps while no node read. Times are in seconds.
struct SparkplugSeemingQueue {
    /// For how long after its return a reader must expect queued messages.
    private static let drainTime = 10

    private var absence: ClosedRange<Int>?
    /// By how much the clock was set back, for the values of such messages.
    private(set) var shifts: [Int: Int] = [:]
    private var clearlyFresh: [Int] = []

    private func isDraining(at now: Int) -> Bool { absence.map { now - $0.upperBound <= Self.drainTime } ?? false }

    mutating func noteAbsence(at now: Int) { absence = (isDraining(at: now) ? absence?.lowerBound ?? now : now)...now }

    /// - Parameter leads: The clocks that a reader may believe in.
    mutating func note(prompt message: SimulatedEdge.Sent, leads: Set<Int>, at now: Int) {
        guard let absence, isDraining(at: now) else { return clearlyFresh += message.seq == nil ? [] : [now] }
        let shift = leads.map { $0 - message.clockLead }.filter { $0 > 0 && absence.contains(message.at - $0) }.max()
        for value in message.values { shifts[value] = shift }
    }

    /// When the next message came that could show the clock.
    func proof(after time: Int) -> Int? { clearlyFresh.first { $0 > time } }
}
