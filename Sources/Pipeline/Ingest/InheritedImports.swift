import Ports
import Telemetry

/// Gives the logs a line for readings of the past that another process accepted. That process knew their sender, but may
/// have ended before it could write its `ImportLines`.
enum InheritedImports {
    private static let sender = "anybody"

    /// Call it before the readings are stored. A repeated call adds nothing.
    static func note(_ batches: some Sequence<ReadingBatch>, of log: LogID, in store: any JournalStore)
        async throws(StoreError)
    {
        var (spans, receivedAt) = ([DeviceID: Range<Instant>](), Instant.distantFuture)
        for batch in batches {
            guard case let past = ImportLines.past(in: batch), !past.isEmpty else { continue }
            spans.merge(past) { $0.joined(with: $1) }
            receivedAt = min(receivedAt, batch.receivedAt)
        }
        guard let first = spans.values.first else { return }
        let hour = CalendarUnit.hour.length
        let query = JournalQuery(.import, in: spans.values.reduce(first) { $0.joined(with: $1) })
        for told in try await store.journal(query)
        where (0..<hour).contains(receivedAt.microseconds(since: told.remark.at)) {
            for (device, span) in told.importedSpans where spans[device].map(span.joined) == span {
                spans[device] = nil
            }
        }
        guard !spans.isEmpty else { return }
        var (entry, own) = (
            JournalEntry(.import, Alarm.Remark(by: sender, at: receivedAt, note: "")), JournalQuery(.import)
        )
        entry.id = "\(log)-\(receivedAt.microseconds / hour)"
        own.id = entry.id
        let earlier = try await store.journal(own).first?.importedSpans ?? [:]
        entry.importedSpans = earlier.merging(spans) { $0.joined(with: $1) }
        _ = try await store.add(entry)
    }
}
