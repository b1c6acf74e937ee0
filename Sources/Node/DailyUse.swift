import Platform
import Ports
import Telemetry

/// Derives what the meters of this node's devices have counted since midnight, so that a limit can watch it. It asks the
/// store as the summaries do, so both give one answer (docs/develop/decisions/0074).
struct DailyUse {
    let node: any NodeService
    let standing: Standing

    private static let period = Duration.seconds(10)
    /// A round is followed by a rest of at least so many times its length.
    private static let restTimes = 10
    private static let pageMax = 5_000
    /// For how many microseconds back the days of a backlog get their use.
    private static let reachMax = 7 * CalendarUnit.day.length

    func run(_ deriver: Deriver) async {
        var (newest, rest) = ([Series: Reading](), Self.period)
        while await Metronome.pause(for: rest) {
            let (start, known, names) = (ContinuousClock.now, exchange(&newest, with: [:]), node.names)
            for (device, formulas) in names.formulas where standing.owns(Slot(of: device)) {
                for (metric, formula) in formulas where !formula.isOfRows {
                    guard case let series = Series(device: device, metric: metric), !names.isDropped(series) else {
                        continue
                    }
                    let found = (try? await derive(series, by: formula, after: known[series]?.time)) ?? []
                    newest[series] = found.last ?? known[series]
                    if newest[series] != known[series] { await deriver.log(found, nil, isHistory: false) }
                }
            }
            rest = max(Self.period, start.duration(to: .now) * Self.restTimes)
        }
    }

    /// - Returns: One reading at the end of each day that the meter's new readings complete, and one at the last of them.
    private func derive(_ series: Series, by formula: Formula, after known: Instant?) async throws -> [Reading] {
        let (now, meter) = (node.receiptTime(), Series(device: series.device, metric: formula.ownOperands[0]))
        func midnight(_ time: Instant) -> Instant {
            CalendarUnit.day.period(around: time, on: node.archive.localClock).lowerBound
        }
        await node.intake.storeHeld()
        var last = known.flatMap { $0 <= now ? $0 : nil }
        if last == nil { last = try await ReadingSearch.points(of: series, before: now, in: page).last?.time }
        // A utility sends each day on the next.
        let from = max(
            last ?? midnight(now.advanced(byMicroseconds: -CalendarUnit.day.length)),
            now.advanced(byMicroseconds: -Self.reachMax))
        // Only a total has its late readings in it already.
        let isTotal = node.names[series.device].measure(of: meter.metric) ?? .total == .total
        guard let newest = try await page(meter, from, Self.pageMax).last(where: { $0.time <= now })?.time,
            newest != last || !isTotal
        else { return [] }
        let range = midnight(last == nil ? newest : from)..<newest.advanced(byMicroseconds: 1)
        let point = try await PointReading(meter, in: range, node, isMeter: true)
        return try await point.summary(by: .day, at: newest).periods.compactMap { day in
            let time = min(newest, day.span.upperBound.advanced(byMicroseconds: -1))
            return day.use.flatMap { formula.result(of: [$0.amount]) }.map {
                Reading(series: series, time: time, value: $0)
            }
        }
    }

    private func page(_ series: Series, _ from: Instant, _ limit: Int) async throws(StoreError) -> [HistoryPoint] {
        try await ReadingSearch.known { () async throws(StoreError) in
            try await node.archive.history(of: series, from: from, to: .distantFuture, after: nil, limit: limit)
        }
    }
}
