package import Ports
package import Telemetry

/// Where a derived series goes on under a new owner, or after a restart. Readings may be missing there: the last owner took
/// half a row with it, or no owner saw the operands.
package struct DerivedSeam: Sendable {
    /// The search for holes begins this many usual intervals before the seam, or an hour in microseconds without one.
    private static let intervalsBack: Int64 = 200
    private static let unknownBack: Int64 = 3_600_000_000

    /// Where the search for holes begins.
    package let from: Instant
    /// The newest reading of the state that the owner took, and the first that it derived.
    private let last: Instant
    private let first: Instant

    package init(last: Instant, first: Instant, interval: Int64) {
        (self.last, self.first) = (last, first)
        let back = interval > 0 ? Self.intervalsBack * min(interval, Self.unknownBack) : Self.unknownBack
        from = last.advanced(byMicroseconds: -back)
    }

    /// - Returns: nil unless one of the times is this owner's first new reading of the series.
    init?(_ state: SeriesState?, before times: some Sequence<Instant>) {
        guard state?.isAwaited ?? true, let first = times.first(where: { $0 > state?.time ?? .distantPast }) else {
            return nil
        }
        self.init(last: state?.time ?? first, first: first, interval: state?.rhythm.usualInterval ?? 0)
    }

    /// The times to derive from the store. Earlier readings are left alone, because a person may have deleted them.
    package var gap: ClosedRange<Instant>? {
        let (start, end) = (last.advanced(byMicroseconds: 1), first.advanced(byMicroseconds: -1))
        return start <= end ? start...end : nil
    }

    /// The time of an operand whose derived reading the store lacks. All arguments begin at `from`.
    /// - Parameters:
    ///   - derived: Also has the first reading of the series, before which nothing is missing.
    ///   - joined: The readings that follow from the operands with equal times.
    package func hole(in derived: [HistoryPoint], operands: [[HistoryPoint]], joined: [Reading]) -> Instant? {
        let known = Set(derived.map(\.time).filter { $0 <= first })
        let times = known.sorted()
        guard let start = times.first, let end = times.last, start < end else { return nil }
        if let lost = joined.first(where: { (start...end).contains($0.time) && !known.contains($0.time) }) {
            return lost.time
        }
        // An operand without partners of its time has its derived reading within half a usual step.
        let steps = zip(times, times.dropFirst()).map { $1.microseconds(since: $0) }.sorted()
        let reach = steps[(steps.count - 1) / 2] / 2
        let rows = Dictionary(grouping: operands.joined(), by: \.time)
        return rows.filter { $0.value.count < operands.count }.keys.sorted().first { time in
            guard start < time, time < end else { return false }
            let next = times.partitionPoint { $0 < time }
            return times[next] >= last && times[next].microseconds(since: time) > reach
                && time.microseconds(since: times[next - 1]) > reach
                && times[next].microseconds(since: times[next - 1]) > 3 * reach
        }
    }
}
