import Dispatch
import Ports
import SQL
import Synchronization
import Telemetry

/// Runs reads on the pool's own threads, each on one snapshot of the file.
final class SQLiteReaders: Sendable {
    private final class Reader: Sendable {
        let queue = DispatchQueue(label: "starling.sqlite.reader")
        /// Opened by the first read that needs it.
        let connection = Mutex<SQLiteConnection?>(nil)
    }

    private let place: DatabaseLocation
    private let clock: @Sendable () -> Instant
    /// Reads wait here for a permit in the order of their arrival, so that together they block one thread at most.
    private let waiting = DispatchQueue(label: "starling.sqlite.waiting")
    private let permits = DispatchSemaphore(value: SQLiteLimits.readersCountMax)
    /// A stack, so that a quiet node opens only one connection. Empty after `close`.
    private let idle = Mutex((0..<SQLiteLimits.readersCountMax).map { _ in Reader() })

    init(_ place: DatabaseLocation, clock: @escaping @Sendable () -> Instant) {
        self.place = place
        self.clock = clock
    }

    /// Runs to its end even if the caller's task is cancelled.
    func read<T: Sendable>(
        _ doing: String, _ body: @escaping @Sendable (SQLiteConnection) throws -> T
    ) async throws(StoreError) -> T {
        let result: Result<T, any Error> = await withCheckedContinuation { continuation in
            waiting.async {
                self.permits.wait()
                guard let reader = self.idle.withLock({ $0.popLast() }) else {
                    self.permits.signal()
                    return continuation.resume(returning: .failure(StoreError.closed))
                }
                reader.queue.async {
                    let result = Result { try reader.connection.withLock { try self.inSnapshot(&$0, body) } }
                    self.idle.withLock { $0.append(reader) }
                    self.permits.signal()
                    continuation.resume(returning: result)
                }
            }
        }
        return try result.mapError { StoreError.wrapping($0, doing: doing) }.get()
    }

    /// Blocks until the reads that came before have ended, then closes the connections. Later reads fail.
    func close() {
        waiting.sync {
            for _ in 0..<SQLiteLimits.readersCountMax { permits.wait() }
            while let reader = idle.withLock({ $0.popLast() }) { reader.connection.withLock { $0 = nil } }
            for _ in 0..<SQLiteLimits.readersCountMax { permits.signal() }
        }
    }

    private func inSnapshot<T: Sendable>(
        _ kept: inout SQLiteConnection?, _ body: @Sendable (SQLiteConnection) throws -> T
    ) throws -> T {
        let connection = try kept ?? SQLiteOpening.reader(place, clock: clock)
        defer {
            try? connection.statement("ROLLBACK").run()
            // A connection that cannot end its transaction would keep serving the old snapshot.
            kept = connection.isInTransaction ? nil : connection
        }
        try connection.statement("BEGIN").run()
        return try body(connection)
    }
}
