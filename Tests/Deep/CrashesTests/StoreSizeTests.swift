import Blocks
import Foundation
import Harness
import Testing

@testable import ProgramKit

extension Serial {
    /// What an operator does about the size and the place of an embedded store.
    @Suite(.tags(.waits), .timeLimit(.minutes(3))) struct StoreSizeTests {
        private let folder: TemporaryFolder
        private let now = Int(Date().timeIntervalSince1970)

        init() throws { folder = try TemporaryFolder() }

        /// Stores readings that take about seven bytes each, one a second up to now.
        private func fill(_ node: NodeProcess, count: Int) throws {
            for start in stride(from: now - count, to: now, by: 25_000) {
                let lines = (start..<start + 25_000).map { "m,host=tank t=\(Double.random(in: 0..<1)) \($0)" }
                let body = Array(lines.joined(separator: "\n").utf8)
                #expect(try HTTPConnection(port: node.port).ask("POST", "/write?precision=s", body: body).status == 204)
            }
            _ = try node.waitForLedger { $0.pending == 0 }
        }

        private func export(_ node: NodeProcess) throws -> [UInt8] {
            try node.get("/history?device_id=tank&type=m_t&from=0&to=\(now)&format=csv").body
        }

        private func starling(_ arguments: String..., on place: NodeProcess.Place) throws -> ChildProcess.Result {
            try ChildProcess.run(Programs.starling(), arguments + ["--store", "sqlite:" + place.database])
        }

        @Test func theOldestReadingsGoAtTheDiskLimit() throws {
            let place = try Nodes.place(in: folder, ["--disk-limit", "2MiB", "--prune-every", "1s"])
            let node = try NodeProcess.ready(at: place)
            try fill(node, count: 500_000)
            let file = try Database(place.database)
            let deadline = Deadline(in: .seconds(90))
            while try file.int("SELECT page_count * page_size FROM pragma_page_count, pragma_page_size") > 2_400_000 {
                try #require(!deadline.isPast, "the file stays too large\n\(node.log.suffix(2_000))")
                node.process.nap(250)
            }
            let times = try file.readings().map { Int($0.stored.time / 1_000_000) }.sorted()
            #expect(times.count > 100_000 && times == Array(now - times.count..<now), "\(times.count) are left")
        }

        @Test func aLimitThatCannotBeMetIsToldAndCostsNoHistory() async throws {
            let site = try await Site(["--disk-limit", "1MiB", "--prune-every", "1s"])
            try site.flock.startAll()
            let lines = (0..<40_000).map { "m,host=d\($0 % 20_000) t=1 \(now - 90_000 + $0)" }.joined(separator: "\n")
            try site.ask("POST", "/write?precision=s", lines)
            try site.wait(told: "store start")
            #expect(site.words(of: "store").contains("Raise the limit"))
            #expect(try Database(site.node.place.database).readings().count { $0.metric == "m_t" } == 40_000)
        }

        @Test func aDiskLimitIsRefusedForPostgreSQL() throws {
            let result = try ChildProcess.run(
                Programs.starling(), ["node", "--check", "--disk-limit", "1GiB", "--store", "postgres:///starling"])
            #expect(result.exit != .code(0) && result.errors.contains("use --retention"), "\(result)")
        }

        @Test func theStoreIsUnpackedAndPackedWhileItsNodeRuns() throws {
            let node = try NodeProcess.ready(at: Nodes.place(in: folder))
            try fill(node, count: 50_000)
            let (before, file) = (try export(node), try Database(node.place.database))
            #expect(before.count { $0 == UInt8(ascii: "\n") } == 50_001)
            for (layout, rows) in [("rows", 50_000), ("blocks", 0)] {
                let result = try starling("convert-store", "--to", layout, on: node.place)
                #expect(result.exit == .code(0), "\(result)")
                #expect(try file.int("SELECT COUNT(*) FROM readings") == rows)
                #expect(try export(node) == before)
            }
        }

        @Test(.needs(.postgres))
        func aNodeGoesOnWithTheMovedStore() throws {
            let server = try PostgresServer(try #require(PostgresPrograms.found))
            let address = server.address(try server.database())
            var place = try Nodes.place(in: folder)
            let node = try NodeProcess.ready(at: place)
            try fill(node, count: 50_000)
            let before = try export(node)
            #expect(try starling("move-store", "--to", address, on: place).errors.contains("stop all nodes"))
            try Nodes.stop(node)
            let result = try starling("move-store", "--to", address, on: place)
            #expect(result.output.contains("Copied 50000 readings"), "\(result)")
            (place.store, place.lease) = (address, "file:" + folder.file("lease"))
            let moved = try NodeProcess.ready(at: place)
            #expect(try export(moved) == before && moved.ledger().stored == 50_000)
        }
    }
}
