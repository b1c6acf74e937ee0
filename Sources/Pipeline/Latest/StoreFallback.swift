package import Ports
import Telemetry

/// Reads the store's `latest` rows with a timeout. Reads run one at a time; one that times out runs to completion and
/// its result is discarded.
package actor StoreFallback {
    private let store: any ReadingStore
    private let questions: AsyncStream<Question>
    private let input: AsyncStream<Question>.Continuation

    package struct Fill: Sendable {
        package let rows: [LatestRow]
        /// The slots with a stored series that has no row yet.
        package let lacking: [Slot]
    }

    private struct Question: Sendable {
        let slots: [Slot]
        let answer: AsyncStream<Fill>.Continuation
    }

    /// Maximum number of queued reads. On overflow the oldest returns nil.
    private static let questionsMax = 16

    package init(_ store: any ReadingStore) {
        self.store = store
        (questions, input) = AsyncStream.makeStream(bufferingPolicy: .bufferingNewest(Self.questionsMax))
    }

    /// Runs until it is cancelled.
    package func run() async {
        for await question in questions {
            if let fill = try? await read(question.slots) { question.answer.yield(fill) }
            question.answer.finish()
        }
        input.finish()
    }

    private func read(_ slots: [Slot]) async throws(StoreError) -> Fill {
        var unsaved = try await store.seriesCounts(in: slots)
        let rows = try await store.latest(in: slots)
        for row in rows { unsaved[Slot(of: row.series.device)]? -= 1 }
        return Fill(rows: rows, lacking: slots.filter { unsaved[$0] ?? 0 > 0 })
    }

    /// Nil if the store does not answer in time.
    package nonisolated func rows(in slots: [Slot], within patience: Duration) async -> Fill? {
        let (answers, answer) = AsyncStream.makeStream(of: Fill.self, bufferingPolicy: .bufferingNewest(1))
        if case .dropped(let other) = input.yield(Question(slots: slots, answer: answer)) { other.answer.finish() }
        return await withTaskGroup { group in
            group.addTask { await answers.first { _ in true } }
            group.addTask {
                try? await Task.sleep(for: patience)
                return nil
            }
            defer { group.cancelAll() }
            return await group.next() ?? nil
        }
    }
}
