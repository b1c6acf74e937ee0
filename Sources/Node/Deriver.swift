import Core
import Distributed
import Pipeline
import Platform
import Ports
import Telemetry

/// Brings derived readings into the node's log.
struct Deriver: Sendable {
    let scoring: Scoring
    let ingest: Ingest
    let clock: SystemClock
    let receipts: ReceiptClock
    let names: @Sendable () -> NameCatalogue
    /// The first stored readings of a series from a time on.
    let page: @Sendable (Series, Instant) async throws -> [HistoryPoint]
    let reject: @Sendable ([Rejection]) -> Void

    private static let deriveTriesMax = 40
    private static let derivePause = Duration.milliseconds(250)
    private static let latePeriod = Duration.seconds(5)
    private static let storePause = Duration.seconds(1)
    /// In microseconds: an hour.
    private static let storeWaitMax: Int64 = 3_600_000_000
    private static let latePage = min(5_000, ReadingBatch.offeredMax)

    func storeDerived() async {
        guard let orders = await scoring.whenLocal({ $0.derivedOrders.stream }) else { return }
        for await _ in orders {
            guard let queue = await scoring.whenLocal({ $0.derived.takeUnlogged() }) else { return }
            var lost = queue.lost
            let batches = [
                ReadingBatch(receivedAt: receipts.next(), readings: queue.history).markedAsHistory(),
                ReadingBatch(receivedAt: receipts.next(), readings: queue.live),
            ]
            for batch in batches {
                for start in stride(from: 0, to: batch.count, by: ReadingBatch.offeredMax) {
                    let part = batch.slice(start..<min(batch.count, start + ReadingBatch.offeredMax))
                    if await !isAccepted(part) { lost.formUnion(part.series) }
                }
            }
            report(lost, "was not derived, because the node's log had no room")
        }
    }

    private func report(_ lost: Set<Series>, _ reason: String) {
        guard !lost.isEmpty else { return }
        reject(lost.map { Rejection(.dropped, of: $0.device, field: $0.metric.text, reason: reason) })
    }

    /// Derives from the store what the owner could not, because the operands came one series after the other.
    func deriveLate() async {
        while (try? await Task.sleep(for: Self.latePeriod)) != nil {
            guard let late = await scoring.whenLocal({ $0.derived.takeLate() }) else { return }
            var lost = Set(late.keys)
            if !late.isEmpty, await waitForStore() {
                for (series, times) in late where await derive(series, in: times) { lost.remove(series) }
            }
            report(lost, "was not derived from late readings, because the store did not have them in time")
        }
    }

    /// Waits until the store has what this node has accepted. A live operand has later readings there, which hide a lack.
    /// - Returns: false if that takes too long.
    private func waitForStore() async -> Bool {
        try? await Task.sleep(for: Self.storePause)
        let begin = clock.moment
        while await ingest.backlog() > clock.moment.microseconds(since: begin) {
            guard clock.moment.microseconds(since: begin) < Self.storeWaitMax,
                (try? await Task.sleep(for: Self.derivePause)) != nil
            else { return false }
        }
        return true
    }

    /// The derived readings that the store lacks, up to the `end` of one page.
    /// - Returns: nil if an operand has no readings there yet.
    private func missing(of series: Series, by formula: Formula, from: Instant) async throws
        -> (readings: [Reading], end: Instant)?
    {
        var columns: [[HistoryPoint]] = []
        for metric in formula.operands {
            columns.append(try await page(Series(device: series.device, metric: metric), from))
        }
        guard let end = columns.map({ $0.last?.time ?? .distantPast }).min(), end >= from else { return nil }
        // A repeat would look like the start of another import.
        let known = Set(try await page(series, from).map { Reading(series: series, time: $0.time, value: $0.value) })
        return (Derivation.joined(columns, by: formula, as: series, names()).filter { !known.contains($0) }, end)
    }

    private func derive(_ series: Series, in times: ClosedRange<Instant>) async -> Bool {
        guard let formula = names().formulas[series.device]?[series.metric] else { return true }
        var (from, tries) = (times.lowerBound, 0)
        while from <= times.upperBound {
            guard let found = try? await missing(of: series, by: formula, from: from) else {
                tries += 1
                guard tries < Self.deriveTriesMax, (try? await Task.sleep(for: Self.derivePause)) != nil else {
                    return false
                }
                continue
            }
            let readings = found.readings.filter { times.contains($0.time) }
            if !readings.isEmpty,
                await !isAccepted(ReadingBatch(receivedAt: receipts.next(), readings: readings).markedAsHistory())
            {
                return false
            }
            (from, tries) = (found.end.advanced(byMicroseconds: 1), 0)
        }
        return true
    }

    private func isAccepted(_ batch: ReadingBatch) async -> Bool {
        for _ in 0..<Self.deriveTriesMax {
            if (try? await ingest.accept(batch)) != nil { return true }
            guard (try? await Task.sleep(for: Self.derivePause)) != nil else { break }
        }
        return false
    }
}

extension Deriver {
    init(node: Node) {
        self.init(
            scoring: node.scoring, ingest: node.ingest, clock: node.clock, receipts: node.receipts,
            names: { node.names },
            page: { try await node.history(of: $0, from: $1, to: .distantFuture, after: nil, limit: Self.latePage) },
            reject: { node.noteRejected($0, from: node.settings.name) })
    }
}
