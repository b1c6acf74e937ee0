package import Telemetry

/// Decides how long a log keeps its stored segments, from which a node refills a store that steps back.
package struct KeptSegments: Sendable {
    /// In microseconds.
    package static let keptFor: Int64 = 900_000_000
    private static let freeBytesMin: UInt64 = 64 << 20

    /// When each of the log's first segments was found stored.
    private var storedAt: [Moment] = []

    package init() {}

    /// The number of first segments that may give way to new readings.
    package var count: Int { storedAt.count }

    /// - Parameter bases: where the log's segments begin.
    package mutating func note(stored position: LogPosition, bases: [LogPosition], now: Moment) {
        hold(from: position, bases: bases)
        storedAt += repeatElement(now, count: bases.dropFirst().count { $0 <= position } - count)
    }

    /// Withdraws the segments that the store no longer has.
    package mutating func hold(from position: LogPosition, bases: [LogPosition]) {
        storedAt = Array(storedAt.prefix(bases.dropFirst().count { $0 <= position }))
    }

    package func expired(after time: Int64, now: Moment) -> Int {
        storedAt.prefix { now.microseconds(since: $0) >= time }.count
    }

    /// - Returns: how many first segments to delete.
    package mutating func release(_ wanted: Int) -> Int {
        let released = min(wanted, count)
        storedAt.removeFirst(released)
        return released
    }

    /// The disk must keep room for a retirement, which copies the log, and for the store.
    package static func isCrowded(logBytes: UInt64, freeBytes: UInt64) -> Bool { freeBytes < logBytes + freeBytesMin }
}
