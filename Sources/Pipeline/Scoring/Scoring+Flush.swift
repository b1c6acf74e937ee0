import Detection
import Distributed
import Ports

/// Flushes this owner's device activity to the store.
extension Scoring {
    /// Maximum number of flushes per `settle`: enough for two million series.
    static let settleFlushesMax = 100

    /// Flushes once, after waiting for any flush in progress.
    /// - Parameter maySkip: Whether more flushes follow, so that busy series of a large fleet may wait for them.
    package func flush(maySkip: Bool = false) async { _ = await flushOnce(maySkip ? .later : .exactly) }

    /// Flushes until all changes made before the call are stored.
    /// - Parameter steadyWithin: Given for the pruner, which only has to learn which devices have reported. It treats all
    ///   alike that have done so within these microseconds.
    /// - Returns: false if some could not be stored.
    package func settle(steadyWithin: Int64? = nil) async -> Bool {
        // A flush in progress has already taken its rows; they are stored by the time it ends.
        var left = Slot.count
        for _ in 0..<Self.settleFlushesMax where left > 0 {
            guard let count = await flushOnce(steadyWithin.map { .roughly(within: $0) } ?? .exactly) else {
                return false
            }
            left -= count
        }
        return left <= 0
    }

    private func flushOnce(_ need: HeardNeed) async -> Int? {
        while isFlushing { await withCheckedContinuation { flushWaiters.append($0) } }
        isFlushing = true
        let told = await StateSaving.tellStore(need, on: self)
        await learnDeletions()
        await welcomeReturned()
        isFlushing = false
        let waiters = flushWaiters
        flushWaiters = []
        for waiter in waiters { waiter.resume() }
        return told
    }
}
