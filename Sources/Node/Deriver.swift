import Core
import Distributed
import Pipeline
import Platform
import Ports
import Telemetry

/// Brings derived readings into the node's log.
struct Deriver: Sendable {
    let node: Node

    private static let deriveTriesMax = 40
    private static let derivePause = Duration.milliseconds(250)
    private static let latePeriod = Duration.seconds(5)
    private static let storePause = Duration.seconds(1)
    private static let latePage = min(5_000, ReadingBatch.offeredMax)

    func storeDerived() async {
        guard let orders = await node.scoring.whenLocal({ $0.derivedOrders.stream }) else { return }
        for await _ in orders {
            guard let queue = await node.scoring.whenLocal({ $0.derived.takeUnlogged() }) else { return }
            var lost = queue.lost
            let batches = [
                ReadingBatch(receivedAt: node.receiptTime(), readings: queue.history).markedAsHistory(),
                ReadingBatch(receivedAt: node.receiptTime(), readings: queue.live),
            ]
            for batch in batches {
                for start in stride(from: 0, to: batch.count, by: ReadingBatch.offeredMax) {
                    let part = batch.slice(start..<min(batch.count, start + ReadingBatch.offeredMax))
                    if await !isAccepted(part) { lost.formUnion(part.series) }
                }
            }
            let reason = "was not derived, because the node's log had no room"
            if !lost.isEmpty {
                node.noteRejected(
                    lost.map { Rejection(.dropped, of: $0.device, field: $0.metric.text, reason: reason) },
                    from: node.settings.name)
            }
        }
    }

    /// Derives from the store what the owner could not, because the operands came one series after the other.
    func deriveLate() async {
        while (try? await Task.sleep(for: Self.latePeriod)) != nil {
            guard let late = await node.scoring.whenLocal({ $0.derived.takeLate() }) else { return }
            if !late.isEmpty { await waitForStore() }
            for (series, times) in late where await !derive(series, in: times) && !Task.isCancelled {
                let reason = "was not derived from late readings, because the store did not have them in time"
                node.noteRejected(
                    [Rejection(.dropped, of: series.device, field: series.metric.text, reason: reason)],
                    from: node.settings.name)
            }
        }
    }

    /// Waits until the store has what this node has accepted. A live operand has later readings there, which hide a lack.
    private func waitForStore() async {
        try? await Task.sleep(for: Self.storePause)
        let begin = node.clock.moment
        while await node.ingest.backlog() > node.clock.moment.microseconds(since: begin) {
            guard (try? await Task.sleep(for: Self.derivePause)) != nil else { return }
        }
    }

    private func page(of series: Series, from: Instant) async -> [HistoryPoint] {
        (try? await node.history(of: series, from: from, to: .distantFuture, after: nil, limit: Self.latePage)) ?? []
    }

    private func derive(_ series: Series, in times: ClosedRange<Instant>) async -> Bool {
        guard let formula = node.names.formulas[series.device]?[series.metric] else { return true }
        var (from, tries) = (times.lowerBound, 0)
        while from <= times.upperBound {
            var columns: [[HistoryPoint]] = []
            for metric in formula.operands {
                columns.append(await page(of: Series(device: series.device, metric: metric), from: from))
            }
            guard let end = columns.map({ $0.last?.time ?? .distantPast }).min(), end >= from else {
                tries += 1
                guard tries < Self.deriveTriesMax, (try? await Task.sleep(for: Self.derivePause)) != nil else {
                    return false
                }
                continue
            }
            // A repeat would look like the start of another import.
            let known = Set(
                await page(of: series, from: from).map { Reading(series: series, time: $0.time, value: $0.value) })
            let readings = Derivation.joined(columns, by: formula, as: series, node.names).filter {
                times.contains($0.time) && !known.contains($0)
            }
            if !readings.isEmpty,
                await !isAccepted(ReadingBatch(receivedAt: node.receiptTime(), readings: readings).markedAsHistory())
            {
                return false
            }
            from = end.advanced(byMicroseconds: 1)
        }
        return true
    }

    private func isAccepted(_ batch: ReadingBatch) async -> Bool {
        for _ in 0..<Self.deriveTriesMax {
            if (try? await node.accept(batch)) != nil { return true }
            guard (try? await Task.sleep(for: Self.derivePause)) != nil else { break }
        }
        return false
    }
}
