package import Telemetry

/// Orders a series' readings by measurement time (the device's clock) and receipt time (the node's clock).
///
/// The device's clock decides, unless it ran fast and was corrected: a future-dated reading yields to the next reading
/// received.
package struct ReadingAge: Hashable, Sendable {
    package let time: Instant
    package let heard: Instant

    /// How far ahead of its receipt a reading must be to count as future-dated, in microseconds. Node clocks and
    /// synchronised device clocks differ by less.
    package static let aheadMin: Int64 = 5_000_000
    /// A reading this many microseconds older than a future-dated reading's receipt is late and does not replace it.
    package static let lateMin: Int64 = 60_000_000

    package init(time: Instant, heard: Instant) {
        self.time = time
        self.heard = heard
    }

    /// Whether the reading has the time of its receipt, as one without a timestamp does.
    package var isOfItsReceipt: Bool { (0...Self.aheadMin).contains(time.microseconds(since: heard)) }

    package func isNewer(than other: ReadingAge) -> Bool {
        if time == other.time { return false }
        return time > other.time ? !givesWay(to: other) : other.givesWay(to: self)
    }

    /// - Parameter other: a reading with an earlier measurement time.
    private func givesWay(to other: ReadingAge) -> Bool {
        time.microseconds(since: heard) > Self.aheadMin && other.heard > heard
            && heard.microseconds(since: other.time) < Self.lateMin
    }
}

extension LatestRow {
    package var age: ReadingAge { ReadingAge(time: time, heard: lastHeard) }
}
