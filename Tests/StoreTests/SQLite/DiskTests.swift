import Glibc
import Ports
import Store
import Telemetry
import Testing

@testable import StoreKit

@Suite("A SQLite store on a failing disk")
struct DiskTests {
    /// Uses a small dedicated file system, which only root may mount.
    @Test(.enabled(if: SQLiteSmallDisk.canMount, "needs root, to mount a small file system"))
    func aFullDiskIsUnavailableAndLosesNothing() async throws {
        let disk = try SQLiteSmallDisk(kibibytes: 1_024)
        let store = disk.folder.store(at: disk.path + "/starling.db")
        _ = try await store.prepare()
        var row = try await SQLiteWork.register(store)
        var failure: StoreError?
        for _ in 0..<1_000 where failure == nil {
            do throws(StoreError) {
                row = try await store.commit(SQLiteWork.transaction(at: row.position, count: 400))
            } catch {
                failure = error
            }
        }
        #expect(failure?.code == .unavailable)
        #expect(failure?.message.contains("disk") == true)
        #expect(!store.isReachable)
        #expect(try await store.checkpoint(of: SQLiteWork.log) == row)
        #expect(try await SQLiteWork.storedCount(store) == Int(row.stored))
        try disk.resize(kibibytes: 8_192)
        for _ in 0..<10 { row = try await store.commit(SQLiteWork.transaction(at: row.position, count: 400)) }
        #expect(row.stored == row.position.readings)
        #expect(try await SQLiteWork.storedCount(store) == Int(row.stored))
        #expect(try await SQLiteWork.countedReadings(store) == Int(row.stored))
        await store.close()
    }

    /// Together the deletions write several times the reserve, which has 1 MiB.
    @Test(.enabled(if: SQLiteSmallDisk.canMount, "needs root, to mount a small file system"), arguments: [1, 300])
    func theReserveOutlastsManySmallWrites(commitsCount: Int) async throws {
        let disk = try SQLiteSmallDisk(kibibytes: 16_384)
        let store = SQLiteStore(path: disk.path + "/starling.db", logger: DatabaseFolder.silent, keepsReserve: true)
        _ = try await store.prepare()
        var row = try await SQLiteWork.register(store)
        for _ in 0..<commitsCount { row = try await store.commit(SQLiteWork.transaction(at: row.position, count: 400)) }
        let other = creat(disk.path + "/other", 0o600)
        defer { close(other) }
        let page = [UInt8](repeating: 1, count: 4_096)
        while write(other, page, page.count) > 0 {}
        for number in 0..<1_000 {
            _ = try await store.delete(DeviceID(unchecked: "gone-\(number)"), isKnown: true, leaving: [])
        }
        var reserve = stat()
        #expect(stat(disk.path + "/starling.reserve", &reserve) == 0 && reserve.st_size > 512 << 10)
        #expect(try await SQLiteWork.storedCount(store) == Int(row.stored))
        await store.close()
    }

    @Test(.enabled(if: SQLiteSmallDisk.canMount, "needs root, to mount a small file system"))
    func aReadOnlyFolderIsUnusable() async throws {
        let disk = try SQLiteSmallDisk(kibibytes: 1_024)
        try disk.makeReadOnly()
        let store = disk.folder.store(at: disk.path + "/starling.db")
        let error = await #expect(throws: StoreError.self) { _ = try await store.prepare() }
        #expect(error?.code == .unusable)
        #expect(error?.message.contains("writable") == true)
        await store.close()
    }

    /// A file size limit causes EFBIG, which SQLite treats as a disk failure. Runs in a child process because the limit
    /// is process-wide.
    @Test func aFailingDiskIsUnavailableAndNothingIsHalfDone() async throws {
        let folder = try DatabaseFolder()
        await #expect(processExitsWith: .success) { [path = folder.path as String] in
            let store = SQLiteStore(path: path + "/starling.db", logger: DatabaseFolder.silent)
            _ = try await store.prepare()
            var row = try await SQLiteWork.register(store)
            row = try await store.commit(SQLiteWork.transaction(at: row.position, count: 4_000))
            signal(SIGXFSZ, SIG_IGN)
            var limit = rlimit()
            getrlimit(__rlimit_resource_t(1), &limit)
            let before = limit.rlim_cur
            limit.rlim_cur = 300_000
            setrlimit(__rlimit_resource_t(1), &limit)
            do throws(StoreError) {
                for _ in 0..<100 {
                    row = try await store.commit(SQLiteWork.transaction(at: row.position, count: 4_000))
                }
                exit(3)
            } catch {
                guard error.code == .unavailable else { exit(4) }
            }
            guard try await store.checkpoint(of: SQLiteWork.log) == row else { exit(5) }
            limit.rlim_cur = before
            setrlimit(__rlimit_resource_t(1), &limit)
            row = try await store.commit(SQLiteWork.transaction(at: row.position, count: 4_000))
            await store.close()
            exit(row.stored == row.position.readings ? 0 : 6)
        }
        let store = try await folder.prepared()
        let row = try #require(try await store.checkpoint(of: SQLiteWork.log))
        #expect(try await SQLiteWork.storedCount(store) == Int(row.stored))
        #expect(try await SQLiteWork.countedReadings(store) == Int(row.stored))
        await store.close()
    }
}

/// A tmpfs in a folder of one test.
final class SQLiteSmallDisk {
    let folder: DatabaseFolder
    var path: String { folder.path + "/disk" }

    /// Determined by trying, because root in a container may not be allowed to mount.
    static let canMount: Bool = (try? SQLiteSmallDisk(kibibytes: 64)) != nil

    init(kibibytes: Int) throws {
        folder = try DatabaseFolder()
        guard mkdir(folder.path + "/disk", 0o755) == 0 else { throw PosixError(call: "mkdir") }
        guard mount("tmpfs", folder.path + "/disk", "tmpfs", 0, "size=\(kibibytes)k") == 0 else {
            throw PosixError(call: "mount")
        }
    }

    deinit {
        // Detached: a connection may still be closing.
        umount2(path, 2)
    }

    func resize(kibibytes: Int) throws {
        guard mount("tmpfs", path, "tmpfs", UInt(32), "size=\(kibibytes)k") == 0 else {
            throw PosixError(call: "remount")
        }
    }

    func makeReadOnly() throws {
        guard mount("tmpfs", path, "tmpfs", UInt(32 | 1), nil) == 0 else { throw PosixError(call: "remount") }
    }
}
