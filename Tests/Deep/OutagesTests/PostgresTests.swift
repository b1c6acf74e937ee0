import Foundation
import Harness
import Synchronization
import Telemetry
import Testing

@testable import ProgramKit

extension Serial {
    /// Tests clusters on a real PostgreSQL server that fails. Every accepted reading must be stored exactly once.
    @Suite(.tags(.waits), .timeLimit(.minutes(8)), .needs(.postgres))
    struct PostgresTests {
        /// The duration of a server outage or held lock, in seconds. STARLING_AWAY_SECONDS overrides it.
        static let awaySeconds = ProcessInfo.processInfo.environment["STARLING_AWAY_SECONDS"].flatMap(Int.init) ?? 12

        private struct Setting {
            let server: PostgresServer
            let database: String
            let flock: FlockProcess

            init(_ count: Int, folder: TemporaryFolder) throws {
                server = try PostgresServer(try #require(PostgresPrograms.found))
                database = try server.database()
                flock = try FlockProcess(count, folder: folder)
                flock.useAddress(server.address(database))
            }

            func keys() throws -> KeySum { try server.keys(in: database) }

            /// Stops all nodes and compares the store with the readings sent.
            /// - Parameter again: whether batches were resent after lost responses, which allows duplicates.
            func expectEverythingOnce(_ load: Load, again: Bool = false) throws {
                let ledgers = try flock.settledLedgers()
                #expect(ledgers.allSatisfy { $0.isClosed })
                #expect(ledgers.allSatisfy { $0.orphaned == 0 && $0.damaged == 0 && $0.discarded == 0 })
                #expect(again || ledgers.allSatisfy { $0.duplicates == 0 })
                for index in flock.nodes.indices { _ = try flock.stop(index) }
                #expect(try keys() == load.traffic.keys(of: Array(0..<load.next)))
            }
        }

        private func load(_ batches: Int = 2_000) -> Load {
            Load(Traffic(batches: batches, of: 200, devices: 100))
        }

        /// Sends batches for the given duration.
        private func send(_ load: inout Load, to flock: FlockProcess, for time: Duration) throws {
            let deadline = Deadline(in: time)
            while !deadline.isPast {
                try load.send(6, to: flock)
                #expect(load.accepted.count == load.next, "a batch was refused")
            }
        }

        @Test func fiveNodesStartAtOnceOnAnEmptyDatabase() throws {
            let folder = try TemporaryFolder()
            let setting = try Setting(5, folder: folder)
            try setting.flock.startAll()
            var load = load()
            try load.send(50, to: setting.flock)
            #expect(load.accepted.count == 50)
            _ = try setting.flock.settledLedgers()
            for node in setting.flock.running {
                let view = try node.get("/cluster").text
                #expect(view.contains(#""kind":"postgres""#) && view.contains(#""reachable":true"#), "\(view)")
                #expect(try node.get("/devices").text.ranges(of: "device_id").count == 100)
            }
            try setting.expectEverythingOnce(load)
        }

        /// The server is killed under load and stays down. Everything that does not need the store keeps working.
        @Test func aServerThatIsAwayStopsNothing() throws {
            let folder = try TemporaryFolder()
            let setting = try Setting(2, folder: folder)
            try setting.flock.startAll()
            var load = load()
            try send(&load, to: setting.flock, for: .seconds(2))
            setting.server.kill()
            try send(&load, to: setting.flock, for: .seconds(Self.awaySeconds))
            let series = "device_id=\(load.traffic.device(0))&type=\(Traffic.metric)"
            let history = "/history?\(series)&from=2000-01-01T00:00:00Z"
            for node in setting.flock.running {
                for path in [history, "/anomalies"] {
                    let answer = try node.get(path)
                    #expect(answer.status == 503 && answer.headers["retry-after"] != nil, "\(path): \(answer)")
                }
                #expect(try node.get("/cluster").text.contains(#""reachable":false"#))
                #expect(try node.get("/readyz").status == 200)
                #expect(try node.get("/latest").text.ranges(of: "device_id").count == 100)
            }
            try setting.server.start()
            try send(&load, to: setting.flock, for: .seconds(2))
            try setting.expectEverythingOnce(load)
        }

        /// Simulates a table lock held by a manual transaction or an external migration.
        @Test func aLockThatIsHeldDelaysAndLosesNothing() throws {
            let folder = try TemporaryFolder()
            let setting = try Setting(2, folder: folder)
            try setting.flock.startAll()
            var load = load()
            try send(&load, to: setting.flock, for: .seconds(1))
            let holder = try setting.server.session(
                "BEGIN; LOCK TABLE readings IN EXCLUSIVE MODE; SELECT pg_sleep(\(Self.awaySeconds)); COMMIT",
                in: setting.database)
            try send(&load, to: setting.flock, for: .seconds(Self.awaySeconds))
            holder.wait(.seconds(Self.awaySeconds + 30))
            try setting.expectEverythingOnce(load)
        }

        /// Connections break after a random number of bytes while the node is storing.
        @Test func linesThatBreakLoseNothing() throws {
            let folder = try TemporaryFolder()
            let setting = try Setting(1, folder: folder)
            let fuses = Mutex<SeededGenerator?>(SeededGenerator(seed: 11))
            let line = try FaultyProxy(to: setting.server.port) {
                fuses.withLock { random in random?.draw(below: 400_000) }.map { 2_000 + $0 }
            }
            setting.flock.useAddress(setting.server.address(setting.database, port: line.port))
            try setting.flock.startAll()
            var load = load()
            try send(&load, to: setting.flock, for: .seconds(8))
            #expect(line.cuts > 3, "lines should have been cut")
            fuses.withLock { $0 = nil }
            try setting.expectEverythingOnce(load)
            line.end()
        }

        /// Operators make a database read-only in order to copy it, while node sessions are open and under load.
        @Test(arguments: ["SYSTEM", "DATABASE"])
        func aDatabaseSwitchedToReadOnlyIsNotWrittenTo(what: String) throws {
            let folder = try TemporaryFolder()
            let setting = try Setting(2, folder: folder)
            let change = "ALTER \(what == "SYSTEM" ? what : "DATABASE \(setting.database)")"
            let count = { try setting.server.run("SELECT count(*), max(time) FROM readings", in: setting.database) }
            try setting.flock.startAll()
            var load = load()
            try send(&load, to: setting.flock, for: .seconds(2))
            try setting.server.run("\(change) SET default_transaction_read_only = on")
            try setting.server.run("SELECT pg_reload_conf()")
            // Allow a second for each session to notice, plus time for transactions in flight.
            try send(&load, to: setting.flock, for: .seconds(3))
            let stored = try count()
            try send(&load, to: setting.flock, for: .seconds(5))
            #expect(try count() == stored, "rows that a copy begun by now would lack")
            for node in setting.flock.running {
                #expect(node.log.contains("is read-only: default_transaction_read_only is on"))
                #expect(try node.ledger().pending > 0)
            }
            try setting.server.script(
                "SET default_transaction_read_only = off;\n\(change) RESET default_transaction_read_only;\n",
                in: "postgres")
            try setting.server.run("SELECT pg_reload_conf()")
            try setting.expectEverythingOnce(load)
        }

        /// The server's packets stop arriving, so calls to it hang. A node that shuts down must not wait for them.
        @Test func aServerThatFallsSilentDelaysNoStop() throws {
            let folder = try TemporaryFolder()
            let setting = try Setting(1, folder: folder)
            let line = try FaultyProxy(to: setting.server.port) { nil }
            defer { line.end() }
            setting.flock.useAddress(setting.server.address(setting.database, port: line.port))
            try setting.flock.startAll()
            var load = load()
            try send(&load, to: setting.flock, for: .seconds(1))
            line.hold()
            try send(&load, to: setting.flock, for: .seconds(3))
            let exit = try timed("a stop while the server is silent") { try setting.flock.stop(0) }
            #expect(exit == .code(0))
            line.letGo()
            try setting.flock.startAll()
            try setting.expectEverythingOnce(load)
        }

        @Test func nodesThatAreKilledLoseNothing() throws {
            let folder = try TemporaryFolder()
            let setting = try Setting(3, folder: folder)
            try setting.flock.startAll()
            var load = load()
            for round in 0..<3 {
                try load.send(30, to: setting.flock)
                setting.flock.kill(round)
                try load.send(30, to: setting.flock)
                try setting.flock.start([round])
                try load.sendRest(to: setting.flock)
            }
            try setting.expectEverythingOnce(load, again: true)
        }
    }
}
