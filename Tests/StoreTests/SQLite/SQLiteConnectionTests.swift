import PlantKit
import Ports
import SQL
import Telemetry
import Testing

@testable import Store
@testable import StoreKit

@Suite("The connections of a SQLite store") struct SQLiteConnectionTests {
    private let folder: DatabaseFolder

    init() throws {
        folder = try DatabaseFolder()
    }

    @Test func parametersAreBoundByNumberAndTheClockByName() async throws {
        let store = SQLiteStore(path: folder.database, logger: DatabaseFolder.silent) { Instant(microseconds: 7) }
        _ = try await store.prepare()
        let rows = try await store.read("binding") { connection in
            try connection.select("SELECT $2, :now, $1, $2", [.int64(1), .int64(2)]) { (0..<4).map($0.int64) }
        }
        #expect(rows == [[2, 7, 1, 2]])
        #expect(try await code { _ = try await store.read("binding") { try $0.int64("SELECT $1") } } == .unusable)
        await store.close()
    }

    @Test func aReadSeesOneSnapshotAndTheNextReadANewOne() async throws {
        let store = try await folder.prepared()
        let seen = try await store.read("reading twice") { [path = folder.database] connection in
            let before = try connection.int64("SELECT deletions FROM flock")
            try RawDatabase(path).execute("UPDATE flock SET deletions = 5")
            return [before, try connection.int64("SELECT deletions FROM flock")]
        }
        #expect(seen == [0, 0])
        #expect(try await store.deletions() == 5)
        await store.close()
    }

    /// Each large transaction overflows the cache, so its pages go to the write-ahead log before it ends.
    @Test func gatheredWritesAreReadBackAndThoseOfARollbackHarmNoOtherWriter() async throws {
        @Sendable func fill(_ letter: String) -> String {
            """
            WITH RECURSIVE rows (id) AS (VALUES (1) UNION ALL SELECT id + 1 FROM rows WHERE id < 1000)
            INSERT INTO letters SELECT printf('%.900c', '\(letter)') FROM rows
            """
        }
        let (store, other) = (try await folder.prepared(), try RawDatabase(folder.database))
        try await store.write("making a table") {
            try $0.execute("CREATE TABLE letters (text); PRAGMA cache_size = 20")
        }
        let refusal = try await code {
            try await store.write("giving up") {
                try $0.execute(fill("a"))
                throw StoreError(.refused, "no")
            }
        }
        try other.execute("PRAGMA wal_autocheckpoint = 0; \(fill("b")); \(fill("b"))")
        try await store.write("changing its own rows") {
            try $0.execute("\(fill("c")); UPDATE letters SET text = replace(text, 'c', 'd')")
        }
        let counts = "SELECT count(*) FROM letters WHERE length(text) = 900 GROUP BY text ORDER BY text"
        #expect(refusal == .refused)
        #expect(try other.numbers(counts) == [2_000, 1_000])
        #expect(try other.numbers("SELECT integrity_check = 'ok' FROM pragma_integrity_check") == [1])
        await store.close()
    }

    /// The codes are `SQLITE_IOERR_SHMSIZE` and `SQLITE_IOERR_WRITE`.
    @Test func aSharedMemoryFileThatCannotGrowMeansAFullDisk() {
        #expect(StoreError.advice(on: 4_874).hasPrefix("the disk is full"))
        #expect(StoreError.advice(on: 778).hasPrefix("the disk failed"))
    }

    @Test func onlyAChangeOfThePlantHasTheLargeCache() async throws {
        let store = try await folder.prepared()
        try await store.write("watching the cache") {
            try $0.execute(
                """
                CREATE TEMP TABLE sizes (size); CREATE TEMP TRIGGER sized AFTER INSERT ON plant_facts
                BEGIN INSERT INTO sizes SELECT * FROM pragma_cache_size; END
                """)
        }
        for id in ["a", "b", "c"] {
            let fact = Fact(FactKey("shift", id), FactValue([("a", "b")]), version: 1)
            #expect(try await store.plant.commit(PlantParcel([fact]), at: 0, replacing: 0) != nil)
        }
        let sizes = try await store.write("reading the sizes") {
            try $0.select("SELECT * FROM sizes UNION ALL SELECT * FROM pragma_cache_size", []) { Int(-$0.int64(0)) }
        }
        #expect(sizes == [65_536, 65_536, 65_536, SQLiteLimits.writerCacheKibibytes])
        await store.close()
    }

    @Test func everyWaitingReadEndsWhenTheStoreCloses() async throws {
        let store = try await folder.prepared()
        let count = 100 * SQLiteLimits.readersCountMax
        try await withThrowingTaskGroup(of: StoreError.Code?.self) { group in
            for _ in 0..<count { group.addTask { try await code { _ = try await store.mutes() } } }
            for _ in 0..<count / 4 { #expect(try await group.next() == .some(nil)) }
            await store.close()
            for try await code in group { #expect(code == nil || code == .unavailable) }
        }
    }
}
