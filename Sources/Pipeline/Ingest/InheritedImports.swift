import Ports
import Telemetry

/// Gives the logs a line for readings of the past that another process accepted. That process knew their sender, but may
/// have ended before it could write its `ImportLines`.
enum InheritedImports {
    private static let sender = "anybody"

    /// Call it before the readings are stored. A repeated call adds nothing.
    static func note(_ batches: [ReadingBatch], of log: LogID, in store: any JournalStore) async throws(StoreError) {
        var untold = batches.reduce(into: ImportedSpans()) { $0.add(ImportedSpans(pastIn: $1)) }
        guard let whole = untold.whole else { return }
        for told in try await store.journal(JournalQuery(.import, in: whole.span)).map(\.importedSpans) {
            untold = untold.cut { told.covers($1, of: $0) ? [] : [$1.span] }
        }
        guard !untold.parts.isEmpty else { return }
        var entry = JournalEntry(.import, Alarm.Remark(by: sender, at: whole.at, note: ""))
        entry.id = "\(log)-\(whole.at.microseconds / CalendarUnit.hour.length)"
        var own = JournalQuery(.import)
        own.id = entry.id
        entry.importedSpans = try await store.journal(own).first?.importedSpans ?? ImportedSpans()
        entry.importedSpans.add(untold)
        _ = try await store.add(entry)
    }
}
