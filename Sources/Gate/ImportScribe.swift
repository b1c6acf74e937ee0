package import Ports
import Synchronization
import Telemetry

/// Shares a node's `ImportLines` among its threads, and writes them to the journal. They wait while the store is away.
package final class ImportScribe: Sendable {
    private static let writePause = Duration.milliseconds(500)
    private static let failurePause = Duration.seconds(2)

    private let lines = Mutex(ImportLines())
    private let changes = AsyncStream<Void>.makeStream(bufferingPolicy: .bufferingNewest(1))

    func note(_ batch: ReadingBatch, by sender: String) {
        guard case let spans = ImportedSpans(pastIn: batch), !spans.parts.isEmpty else { return }
        lines.withLock {
            $0.note(spans, by: sender, at: batch.receivedAt) {
                var random = SystemRandomNumberGenerator()
                return JournalEntry.id(using: &random)
            }
        }
        changes.continuation.yield()
    }

    /// Runs until the task is cancelled.
    func keep(in journal: any JournalService) async {
        for await _ in changes.stream {
            while (try? await write(to: journal)) == nil, (try? await Task.sleep(for: Self.failurePause)) != nil {}
            try? await Task.sleep(for: Self.writePause)
        }
    }

    /// Of two writes that cross, the older may land last. It then also sets the revision back, so the entry is written again.
    package func write(to journal: any JournalService) async throws(StoreError) {
        for (entry, revision) in lines.withLock({ $0.unwritten }) {
            _ = try await journal.add(entry)
            lines.withLock { $0.noteWritten(entry.id, revision: revision) }
            changes.continuation.yield()
        }
    }
}
