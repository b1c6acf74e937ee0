import Pipeline
import Platform
package import Ports
import Telemetry

/// Deletes readings of one series.
extension Node {
    /// The audit comes first, so that it also tells of a deletion that a crash cut short.
    package func delete(_ choice: ReadingChoice, by name: String) async throws(StoreError) -> Int {
        let (series, from, to) = (choice.series, choice.range.lowerBound, choice.range.upperBound)
        guard try await !store.history(of: series, from: from, to: to, after: nil, limit: 1).isEmpty else { return 0 }
        let which = choice.keys.map { "\($0.count) listed" } ?? "all"
        try await store.note(
            .drop, of: series.device,
            reason: "\(name): deletes \(which) readings of \(series.metric) from \(from) to \(to)")
        var entry = JournalEntry(.deletion, Alarm.Remark(by: name, at: clock.instant, note: ""))
        (entry.device, entry.metric, entry.span) = (series.device, series.metric, choice.range)
        _ = try await add(entry)
        let count = try await Eraser(store, storeGuard).delete(choice, at: receiptTime())
        await store.sweep(for: Self.sweepOnDelete)
        return count
    }
}
