package import Ports
import Synchronization
import Telemetry

/// Shares a node's `ImportLines` among its threads, and writes them to the journal before the readings reach the store.
/// They wait while the store is away.
package final class ImportScribe: Sendable {
    /// Readings of the past that the node has neither accepted nor refused yet.
    private struct Offer {
        let spans: ImportedSpans
        let sender: String
        let receivedAt: Instant
    }

    private struct State {
        var lines = ImportLines()
        /// Bounded by the node's queue.
        var offers: [Int: Offer] = [:]
        var offersCount = 0

        mutating func note(_ offer: Offer) {
            lines.note(offer.spans, by: offer.sender, at: offer.receivedAt) {
                var random = SystemRandomNumberGenerator()
                return JournalEntry.id(using: &random)
            }
        }
    }

    private static let writePause = Duration.milliseconds(500)
    private static let failurePause = Duration.seconds(2)
    /// How long a commit or the node's stop waits for the journal.
    private static let patience = Duration.seconds(1)

    private let state = Mutex(State())
    /// Whether a write has outlasted the patience and goes on. Nobody waits for another meanwhile.
    private let isStalled = Atomic(false)
    private let turnstile = Turnstile()
    private let changes = AsyncStream<Void>.makeStream(bufferingPolicy: .bufferingNewest(1))

    /// Call it before the batch is offered.
    /// - Returns: The number for `settle`; nil if the batch is no import.
    func expect(_ batch: ReadingBatch, from sender: String) -> Int? {
        guard case let spans = ImportedSpans(pastIn: batch), !spans.parts.isEmpty else { return nil }
        return state.withLock {
            $0.offersCount += 1
            $0.offers[$0.offersCount] = Offer(spans: spans, sender: sender, receivedAt: batch.receivedAt)
            return $0.offersCount
        }
    }

    func settle(_ number: Int, isAccepted: Bool) {
        state.withLock { if let offer = $0.offers.removeValue(forKey: number), isAccepted { $0.note(offer) } }
        changes.continuation.yield()
    }

    /// Runs until the task is cancelled.
    func keep(in journal: any JournalService, before intake: any IntakeService) async {
        intake.precedeCommits { [self] receipts in
            // A commit can overtake the answer, which also waits for the copies on other nodes.
            state.withLock { state in
                guard !state.offers.isEmpty, case let stored = Set(receipts) else { return }
                for offer in state.offers.values where stored.contains(offer.receivedAt) { state.note(offer) }
            }
            await writeBriefly(to: journal)
        }
        defer { intake.precedeCommits(with: nil) }
        for await _ in changes.stream {
            await writeBriefly(to: journal)
            try? await Task.sleep(for: Self.writePause)
        }
    }

    /// The write has a task of its own, because a store that waits for a lock cannot be cancelled.
    func writeBriefly(to journal: any JournalService) async {
        guard !isStalled.load(ordering: .relaxed) else { return }
        let (ended, end) = AsyncStream<Void>.makeStream()
        let writing = Task {
            let isWritten = (try? await write(to: journal)) != nil
            end.finish()
            guard !isWritten else { return }
            try? await Task.sleep(for: Self.failurePause)
            changes.continuation.yield()
        }
        let timer = Task {
            guard (try? await Task.sleep(for: Self.patience)) != nil else { return }
            isStalled.store(true, ordering: .relaxed)
            end.finish()
            await writing.value
            isStalled.store(false, ordering: .relaxed)
            changes.continuation.yield()
        }
        for await _ in ended {}
        timer.cancel()
    }

    /// Writes take turns. If two crossed, the older could land last, and a crash would then leave the line too short.
    package func write(to journal: any JournalService) async throws(StoreError) {
        try await turnstile.pass { () async throws(StoreError) in
            for (entry, revision) in state.withLock({ $0.lines.unwritten }) {
                _ = try await journal.add(entry)
                state.withLock { $0.lines.noteWritten(entry.id, revision: revision) }
            }
        }
    }
}
