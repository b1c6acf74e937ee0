import Synchronization
import Telemetry

/// Derives rates per second from the totals of rising sums that this node receives.
///
/// A rate spans the time since the last total that this node saw, so it stays right when a balancer sends other totals
/// to other nodes. A request that is repeated gets the same rates.
package final class SumRates: Sendable {
    struct Point {
        let value: Double
        /// When the sum was zero.
        let start: Instant?
        let time: Instant

        /// Nil without a start before `time`.
        var rateSinceStart: Double? { start.flatMap { Point(value: 0, start: $0, time: $0).rate(until: self) } }

        func rate(until later: Point) -> Double? {
            let span = later.time.microseconds(since: time)
            return span > 0 ? (later.value - value) / (Double(span) / 1e6) : nil
        }
    }

    /// The memory starts afresh after this many sums, which take 17 MB.
    private static let sumsMax = 196_000
    /// The mean since a sum's start is a rate only within these spans, in microseconds. SDKs start a sum at its first
    /// rise, so a shorter one gives a spike. A longer one says nothing about the present.
    private static let firstSpans: ClosedRange<Int64> = 1_000_000...300_000_000
    /// The longest span between two totals that gives a rate, in microseconds.
    private static let spanMax: Int64 = 7_200_000_000

    /// The newest total of each series, and its rate.
    private let newest = Mutex<[SeriesKey: (point: Point, rate: Double?)]>([:])

    package init() {}

    /// - Returns: nil if there is no earlier total to compare with.
    func rate(at point: Point, of series: Series) -> Double? {
        let key = series.key
        return newest.withLock { newest in
            let known = newest[key]
            if let known, point.time <= known.point.time { return point.time == known.point.time ? known.rate : nil }
            let rate = Self.rate(from: known?.point, to: point).flatMap { $0.isFinite ? $0 : nil }
            if known == nil, newest.count >= Self.sumsMax { newest.removeAll(keepingCapacity: true) }
            newest[key] = (point, rate)
            return rate
        }
    }

    private static func rate(from last: Point?, to point: Point) -> Double? {
        // A sum that fell, or that began after the last total, was reset.
        if let last, point.value >= last.value, point.start ?? .distantPast <= last.time {
            return point.time.microseconds(since: last.time) <= spanMax ? last.rate(until: point) : nil
        }
        guard let start = point.start, firstSpans.contains(point.time.microseconds(since: start)) else { return nil }
        return point.rateSinceStart
    }
}
