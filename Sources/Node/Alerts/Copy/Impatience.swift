import Ports
import Synchronization

/// Stops waiting for calls that hang and cannot be cancelled. While one is overdue no other starts, so they do not pile up.
final class Impatience: Sendable {
    private let overdue = Mutex(0)

    func wait<Value: Sendable>(_ patience: Duration, for call: @escaping @Sendable () async throws -> Value)
        async throws(StoreError) -> Value
    {
        let late = StoreError(.unavailable, "the store does not answer in time")
        guard overdue.withLock({ $0 }) == 0 else { throw late }
        let (results, input) = AsyncStream.makeStream(of: Result<Value, StoreError>.self)
        let timer = Task {
            try await Task.sleep(for: patience)
            overdue.withLock { $0 += 1 }
            input.finish()
        }
        Task {
            let result: Result<Value, StoreError>
            do { result = .success(try await call()) } catch { result = .failure(error as? StoreError ?? late) }
            timer.cancel()
            if case .success = await timer.result { overdue.withLock { $0 -= 1 } }
            input.yield(result)
        }
        for await result in results { return try result.get() }
        throw late
    }
}
