import Glibc
import Ports
import SQL
import Store
import Telemetry
import Testing

@testable import StoreKit

/// Write ordering among nodes that share one file. Locks on two open files exclude each other within a process as they
/// do across processes, so each store here stands for a node.
@Suite("The turn to write", .timeLimit(.minutes(2)))
struct TurnTests {
    private let folder: DatabaseFolder

    init() throws {
        folder = try DatabaseFolder()
    }

    private func prepared(_ count: Int) async throws -> [SQLiteStore] {
        var stores: [SQLiteStore] = []
        for _ in 0..<count { stores.append(try await folder.prepared()) }
        return stores
    }

    private func log(_ number: Int) -> LogID { LogID(high: 2, low: UInt64(number)) }

    private func register(_ number: Int, in store: SQLiteStore) async throws(StoreError) -> Int {
        _ = try await store.register(log: log(number), node: "n", by: SQLiteWork.writer, replacing: nil)
        return number
    }

    /// Writers bypass a queue that stalls for a second, so a busy machine may need several rounds until one is fast
    /// enough to show the order.
    @Test func writersGoInArrivalOrder() async throws {
        let stores = try await prepared(6)
        for round in 0..<50 {
            let start = ContinuousClock.now
            let rows = try await order(of: stores, firstLog: round * stores.count)
            guard start.duration(to: .now) < .seconds(1) else { continue }
            #expect(rows == stores.indices.map { log(round * stores.count + $0).description })
            for store in stores { await store.close() }
            return
        }
        Issue.record("no round took less than a second: the machine is too busy to show an order")
    }

    /// Queues the stores one by one, each to register its own log, then releases the write lock.
    /// - Returns: the logs in the order of their rows.
    private func order(of stores: [SQLiteStore], firstLog: Int) async throws -> [String] {
        let turn = try FileLocks(folder.database + ".turn")
        let line = try FileLocks(folder.database + ".queue")
        try turn.takeAll()
        try await withThrowingTaskGroup(of: Int.self) { group in
            for (number, store) in stores.enumerated() {
                group.addTask { try await register(firstLog + number, in: store) }
                // A writer takes its place before it frees the one behind, where it would pass for the next writer.
                try await line.wait { $0.isLocked(number) && !$0.isLocked(number + 1) }
            }
            turn.release()
            try await group.waitForAll()
        }
        return try RawDatabase(folder.database).texts(
            "SELECT log FROM checkpoints ORDER BY rowid LIMIT \(stores.count) OFFSET \(firstLog)")
    }

    /// Simulates a process stopped while queued, which keeps its place and never takes the lock.
    @Test func aStoppedProcessInLineIsPassed() async throws {
        let stores = try await prepared(2)
        let line = try FileLocks(folder.database + ".queue")
        try line.take(0)
        for (number, store) in stores.enumerated() { #expect(try await register(number, in: store) == number) }
        line.release()
        for store in stores { await store.close() }
    }

    @Test func readersDoNotWaitForTheTurn() async throws {
        let store = try await folder.prepared()
        let row = try await SQLiteWork.register(store)
        let turn = try FileLocks(folder.database + ".turn")
        try turn.takeAll()
        async let writing = store.commit(SQLiteWork.transaction(at: row.position))
        try await FileLocks(folder.database + ".queue").wait { $0.isLocked(0) }
        // The write lock is released only after these reads have returned.
        #expect(try await store.checkpoints() == [row])
        #expect(try await store.devices(after: nil, limit: 10) == [])
        #expect(try await store.saved(in: [Slot(of: SQLiteWork.series(0).device)]).rows == [])
        turn.release()
        #expect(try await writing.stored == UInt64(SQLiteWork.readingsPerStep))
        await store.close()
    }
}

/// Locks as another process would hold them on a file.
private final class FileLocks: Sendable {
    private let descriptor: Int32

    init(_ path: String) throws {
        descriptor = open(path, O_RDWR | O_CREAT | O_CLOEXEC, 0o644)
        guard descriptor >= 0 else { throw PosixError(call: "open") }
    }

    deinit { close(descriptor) }

    /// Locks the whole file with `flock`.
    func takeAll() throws {
        guard flock(descriptor, LOCK_EX | LOCK_NB) == 0 else { throw PosixError(call: "flock") }
    }

    func take(_ place: Int) throws {
        guard call(37, place).result == 0 else { throw PosixError(call: "fcntl") }
    }

    func release() {
        flock(descriptor, LOCK_UN)
    }

    /// Whether another open file has that byte locked.
    func isLocked(_ place: Int) -> Bool { call(36, place).lock.l_type != Int16(F_UNLCK) }

    func wait(until condition: (FileLocks) -> Bool) async throws {
        while !condition(self) {
            try Task.checkCancellation()
            await Task.yield()
        }
    }

    /// `F_OFD_GETLK` is 36, `F_OFD_SETLK` 37.
    private func call(_ command: Int32, _ place: Int) -> (result: Int32, lock: flock) {
        var lock = flock()
        lock.l_type = Int16(F_WRLCK)
        lock.l_whence = Int16(SEEK_SET)
        lock.l_start = place
        lock.l_len = 1
        let result = fcntl(descriptor, command, &lock)
        return (result, lock)
    }
}
