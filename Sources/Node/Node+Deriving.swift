import Core
import Distributed
import Pipeline
import Platform
import Ports
import Telemetry

extension Node {
    private static let deriveTriesMax = 40
    private static let derivePause = Duration.milliseconds(250)
    private static let latePeriod = Duration.seconds(5)
    private static let latePage = min(5_000, ReadingBatch.offeredMax)

    func storeDerived() async {
        guard let orders = await scoring.whenLocal({ $0.derivedOrders.stream }) else { return }
        for await _ in orders {
            guard let queue = await scoring.whenLocal({ exchange(&$0.derived, with: DerivedQueue()) }) else { return }
            var lost = queue.lost
            let batches = [
                ReadingBatch(receivedAt: receiptTime(), readings: queue.history).markedAsHistory(),
                ReadingBatch(receivedAt: receiptTime(), readings: queue.readings),
            ]
            for batch in batches {
                for start in stride(from: 0, to: batch.count, by: ReadingBatch.offeredMax) {
                    let part = batch.slice(start..<min(batch.count, start + ReadingBatch.offeredMax))
                    if await !isAccepted(part) { lost.formUnion(part.series) }
                }
            }
            let reason = "was not derived, because the node's log had no room"
            if !lost.isEmpty {
                noteRejected(
                    lost.map { Rejection(.dropped, of: $0.device, field: $0.metric.text, reason: reason) },
                    from: settings.name)
            }
        }
    }

    /// Derives from the store what the owner could not, because the operands came one series after the other.
    func deriveLate() async {
        while (try? await Task.sleep(for: Self.latePeriod)) != nil {
            guard let late = await scoring.whenLocal({ exchange(&$0.lateOperands, with: [:]) }) else { return }
            for (series, times) in late where await !derive(series, in: times) && !Task.isCancelled {
                let reason = "was not derived from late readings, because the store did not have them in time"
                noteRejected(
                    [Rejection(.dropped, of: series.device, field: series.metric.text, reason: reason)],
                    from: settings.name)
            }
        }
    }

    private func derive(_ series: Series, in times: ClosedRange<Instant>) async -> Bool {
        guard let formula = names.formulas[series.device]?[series.metric] else { return true }
        var (from, tries) = (times.lowerBound, 0)
        while from <= times.upperBound {
            var columns: [[HistoryPoint]] = []
            for metric in formula.operands {
                let operand = Series(device: series.device, metric: metric)
                columns.append(
                    (try? await history(of: operand, from: from, to: .distantFuture, after: nil, limit: Self.latePage))
                        ?? [])
            }
            guard let end = columns.map({ $0.last?.time ?? .distantPast }).min(), end >= from else {
                tries += 1
                guard tries < Self.deriveTriesMax, (try? await Task.sleep(for: Self.derivePause)) != nil else {
                    return false
                }
                continue
            }
            let readings = Derivation.joined(columns, by: formula, as: series, names).filter { times.contains($0.time) }
            if !readings.isEmpty,
                await !isAccepted(ReadingBatch(receivedAt: receiptTime(), readings: readings).markedAsHistory())
            {
                return false
            }
            from = end.advanced(byMicroseconds: 1)
        }
        return true
    }

    private func isAccepted(_ batch: ReadingBatch) async -> Bool {
        for _ in 0..<Self.deriveTriesMax {
            if (try? await accept(batch)) != nil { return true }
            guard (try? await Task.sleep(for: Self.derivePause)) != nil else { break }
        }
        return false
    }
}
