import Ports
import Synchronization

/// Stops waiting for calls that hang and cannot be cancelled. While one is overdue no other starts, so they do not pile up.
final class Impatience: Sendable {
    static let late = StoreError(.unavailable, "the store does not answer in time")

    private let overdue = Mutex(0)

    func wait<Value: Sendable>(_ patience: Duration, for call: @escaping @Sendable () async throws -> Value)
        async throws(StoreError) -> Value
    {
        guard overdue.withLock({ $0 }) == 0 else { throw Self.late }
        let (results, input) = AsyncStream.makeStream(of: Result<Value, StoreError>.self)
        let timer = Task {
            try await Task.sleep(for: patience)
            overdue.withLock { $0 += 1 }
            input.finish()
        }
        Task {
            let result: Result<Value, StoreError>
            do { result = .success(try await call()) } catch { result = .failure(error as? StoreError ?? Self.late) }
            timer.cancel()
            if case .success = await timer.result { overdue.withLock { $0 -= 1 } }
            input.yield(result)
        }
        for await result in results { return try result.get() }
        throw Self.late
    }
}
