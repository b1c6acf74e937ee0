package import Ports

/// Reads the store's `latest` rows with a timeout. Reads run one at a time; one that times out runs to completion and
/// its result is discarded.
package actor StoreFallback {
    private let store: any ReadingStore
    private let questions: AsyncStream<Question>
    private let input: AsyncStream<Question>.Continuation

    private struct Question: Sendable {
        let slots: [Slot]
        let answer: AsyncStream<SavedRows>.Continuation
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
            let fill =
                if let store = store as? any SparingStore {
                    try? await store.newest(in: question.slots)
                } else {
                    try? await store.saved(in: question.slots)
                }
            if let fill { question.answer.yield(fill) }
            question.answer.finish()
        }
        input.finish()
    }

    /// Nil if the store does not answer in time.
    package nonisolated func rows(in slots: [Slot], within patience: Duration) async -> SavedRows? {
        let (answers, answer) = AsyncStream.makeStream(of: SavedRows.self, bufferingPolicy: .bufferingNewest(1))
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
