package import Telemetry

/// A store whose `SavedRows` come with the readings since. Owners may therefore save a state seldom
/// (docs/develop/decisions/0084).
package protocol SparingStore: Sendable {
    /// An owner with more series saves each change, because a replay would keep the next one waiting.
    var sparedSeriesMax: Int { get }

    /// Call it every few seconds. The store may change its tables so that it can spare this owner.
    func adapt(toSeries count: Int, besideOlderNodes: Bool) async

    /// Does for devices that have reported what `ReadingStore.flush` does, without their rows. Call it without devices too.
    func hear(_ devices: [DeviceID], _ need: HeardNeed) async throws(StoreError)

    /// Like `ReadingStore.saved`, for a caller that needs only the newest values.
    func newest(in slots: [Slot]) async throws(StoreError) -> SavedRows
}

/// How soon a store must know when devices have reported.
package enum HeardNeed: Hashable, Sendable {
    /// A later write may do it.
    case later
    /// At once, but a device that has reported within so many microseconds may seem that old.
    case roughly(within: Int64)
    case exactly
}

/// A store from which a node may hold readings back (docs/develop/decisions/0085).
package protocol HoldingStore: Sendable {
    /// Shows other processes up to where this node does so now; nil if it holds nothing.
    func note(holdingThrough end: LogPosition?, of log: LogID)

    /// Whether another process waits for those readings.
    var isAwaited: Bool { get }

    /// Notes when devices have reported. A node that crashed had held those times back too.
    func hear(earlier times: [DeviceID: Instant]) async throws(StoreError)
}

/// The readings that may follow a saved row, in place of a newer one.
package enum RowTrail {
    /// A row is saved again after this many readings, or microseconds.
    package static let readingsMax = 64
    package static let lengthMax: Int64 = 600_000_000
    /// An owner saves rows sooner if its trails have more readings than this. Their replay takes a second or two.
    package static let totalMax = 320_000
    /// A store keeps no times of receipt. An owner leaves a reading unsaved only if its own time is within these
    /// microseconds of that.
    package static let lagMax: Int64 = 15_000_000

    /// Whether readings may follow a row with this head. Those after a backlog are ones that no flush has reached.
    package static func mayFollow(_ age: ReadingAge, _ verdict: Verdict) -> Bool {
        isPlain(verdict.result) && !verdict.isLate && age.time.microseconds(since: age.heard) <= lagMax
    }

    package static func isTimely(_ age: ReadingAge) -> Bool {
        age.heard.microseconds(since: age.time).magnitude <= lagMax
    }

    /// When a reading of the trail was received. After a backlog this is the earliest time, so no silence is told later.
    package static func receipt(of time: Instant, after head: ReadingAge) -> Instant {
        guard isTimely(head) else { return max(head.heard, time) }
        return head.heard.advanced(byMicroseconds: time.microseconds(since: head.time))
    }

    private static func isPlain(_ result: ScoreResult) -> Bool { result == .normal || result == .learning }

    /// The part of the later stored readings that an owner may have left unsaved. It saves a row at once for any other.
    package static func of(_ row: LatestRow, among later: [HistoryPoint], at wall: Instant) -> [HistoryPoint] {
        var time = row.time
        return later.prefix { point in
            let pause = point.time.microseconds(since: exchange(&time, with: point.time))
            // Only a clock that has gone back since explains a reading of the future.
            let isPast = point.time.microseconds(since: wall) <= lagMax || row.age.isOfItsReceipt
            return isPlain(point.result) && isPast && (1...lengthMax).contains(pause)
        }
    }
}
