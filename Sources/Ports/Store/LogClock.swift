package import Telemetry

/// A new reading that lies so far back in the store that no search finds it. It got its time from a node's clock after that
/// had gone back, or it is over a day before the `horizon`, was not sent as history, and reached no owner.
package struct BackdatedReading: Hashable, Sendable {
    package let reading: Reading
    /// The time from which the clock went back; `epoch` if the log has seen no step.
    package let step: Instant
    /// Whether an owner took it as the newest of its series.
    package let wasFollowed: Bool

    package init(_ reading: Reading, step: Instant, wasFollowed: Bool) {
        (self.reading, self.step, self.wasFollowed) = (reading, step, wasFollowed)
    }
}

/// Finds the backdated readings of a log, whose order is true whatever the clock does (docs/develop/decisions/0073).
package struct LogClock: Hashable, Sendable {
    /// After this many backdated readings, a log notes only those that no owner has followed.
    package static let backdatedMax: Int64 = 100_000
    /// It then takes a step of over two days to a possible date for the correction of a clock that was ahead.
    private static let passingStepMax = 2 * ReadingBatch.bufferedAgeMax
    /// The start of 2020. A clock that shows an earlier time is not set.
    package static let datedFrom = Instant(microseconds: 1_577_836_800_000_000)

    /// The latest time of receipt.
    package private(set) var reached: Instant
    package private(set) var backdatedCount: Int64

    /// The latest time of receipt that any log of the store has ever had. A log cannot tell by itself that its date is wrong.
    package private(set) var horizon: Instant

    package init(reached: Instant = .epoch, backdatedCount: Int64 = 0, horizon: Instant = .epoch) {
        self.horizon = max(horizon, reached)
        (self.reached, self.backdatedCount) = (reached, backdatedCount)
    }

    /// Takes the log's next batch.
    package mutating func take(_ batch: ScoredBatch) -> [BackdatedReading] {
        let (readings, receipt) = (batch.readings, batch.readings.receivedAt)
        // A move between stores has no time of receipt.
        guard receipt < .distantFuture else { return [] }
        let (isFull, isDated) = (backdatedCount >= Self.backdatedMax, receipt >= Self.datedFrom)
        if receipt >= reached || (isFull && isDated && reached.microseconds(since: receipt) > Self.passingStepMax) {
            self = LogClock(reached: receipt, horizon: horizon)
        }
        let isBehind = reached.microseconds(since: receipt) > ReadingAge.lateMin
        guard isBehind || batch.verdicts.results.contains(.unscored) else { return [] }
        let found = (0..<readings.count).compactMap { index -> BackdatedReading? in
            let (time, isUnscored) = (readings.times[index], batch.verdicts.results[index] == .unscored)
            if isBehind, ReadingAge(time: time, heard: receipt).isOfItsReceipt {
                let wasFollowed = !isUnscored && !batch.verdicts[index].isLate
                return isFull && wasFollowed
                    ? nil : BackdatedReading(readings[index], step: reached, wasFollowed: wasFollowed)
            }
            guard isUnscored, !isDated || horizon.microseconds(since: time) > ReadingBatch.bufferedAgeMax,
                !readings.isHistory(index)
            else { return nil }
            return BackdatedReading(readings[index], step: .epoch, wasFollowed: false)
        }
        backdatedCount += Int64(found.count)
        return found
    }
}
