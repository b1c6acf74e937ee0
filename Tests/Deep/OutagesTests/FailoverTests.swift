import Foundation
import Harness
import Telemetry
import Testing

@testable import ProgramKit

extension Serial {
    /// The store steps back: a replica that lags takes over, or a backup is restored.
    @Suite(.tags(.waits), .timeLimit(.minutes(8))) struct FailoverTests {
        private func ask(_ node: NodeProcess, _ method: String, _ path: String, _ body: String = "") throws {
            let answer = try HTTPConnection(port: node.port).ask(
                method, path, headers: [("Content-Type", "application/json")], body: Array(body.utf8))
            try #require((200..<300).contains(answer.status), "\(path): \(answer.text)")
        }

        private func post(_ device: String, _ value: Int, to node: NodeProcess) throws {
            try ask(
                node, "POST", "/data", #"{"device_id":"\#(device)","metrics":[{"type":"level","value":\#(value)}]}"#)
            try Nodes.settled(node)
        }

        private func history(_ device: String) -> String {
            "/history?device_id=\(device)&type=level&from=2000-01-01T00:00:00Z&to=2200-01-01T00:00:00Z"
        }

        private func values(of device: String, at node: NodeProcess) throws -> [Int] {
            let answer = try JSONSerialization.jsonObject(with: Data(node.get(history(device)).body)) as? [String: Any]
            return (answer?["points"] as? [[String: Any]] ?? []).compactMap { $0["value"] as? Int }
        }

        private func wait(_ what: String, _ flock: FlockProcess, _ isDone: () throws -> Bool) throws {
            _ = try flock.wait(what, within: .seconds(120)) { _ in (try? isDone()) == true }
        }

        private func wait(for words: String, in path: String = "/alarms", _ flock: FlockProcess) throws {
            try wait(words, flock) { try flock.running[0].get(path).text.contains(words) }
        }

        /// The last node accepts readings and stops. Then a person deletes them, and one device reports again.
        /// The person strikes its first new reading.
        private func deleteBehindTheLastNode(of flock: FlockProcess) throws {
            let (first, last) = (flock.running[0], flock.nodes.count - 1)
            for device in ["tank", "scrap"] { try post(device, 2, to: flock.running[last]) }
            _ = try flock.stop(last)
            try ask(first, "POST", "/notes", #"{"device_id":"scrap","text":"rusty"}"#)
            try ask(first, "DELETE", history("tank"))
            try ask(first, "DELETE", "/devices/scrap")
            try post("tank", 4, to: first)
            let answer = try JSONSerialization.jsonObject(with: Data(first.get(history("tank")).body)) as? [String: Any]
            let time = try #require((answer?["points"] as? [[String: Any]])?.last?["timestamp"] as? String)
            let span = #""from":"\#(time)","to":"\#(time)""#
            try ask(first, "POST", "/history/strike", #"{"device_id":"tank","type":"level",\#(span),"reason":"dry"}"#)
            try ask(first, "POST", "/notes", #"{"device_id":"tank","text":"rinsed"}"#)
            try post("tank", 3, to: first)
        }

        private func expectDeletions(in flock: FlockProcess) throws {
            try wait(for: "seen marks on alarms may be gone if they were made between 2", flock)
            #expect(try flock.settledLedgers().allSatisfy { $0.isClosed && $0.damaged == 0 && $0.lost == 0 })
            try wait(for: "rinsed", in: "/notes", flock)
            #expect(try !flock.running[0].get("/notes").text.contains("rusty"))
            #expect(try values(of: "tank", at: flock.running[0]) == [3])
            #expect(try flock.running[0].get("/devices/scrap").status == 404)
        }

        @Test(.needs(.postgres), .needs(.pgbouncer)) func aLaggingReplicaTakesOverBehindAPoolerUnderLoad() throws {
            let timescale = PostgresPrograms.withTimescale
            if timescale == nil { print(PostgresPrograms.timescaleAdvice) }
            let primary = try PostgresServer(
                try #require(timescale ?? PostgresPrograms.found),
                settings: timescale == nil
                    ? [:] : ["shared_preload_libraries": "timescaledb", "timescaledb.telemetry_level": "off"])
            let (database, pooler) = try (primary.database(), PoolerServer(to: primary, .transaction))
            let stream = try FaultyProxy(to: primary.port) { nil }
            defer { withExtendedLifetime(pooler) { stream.end() } }
            let replica = try PostgresServer(following: primary, through: stream.port)
            let flock = try FlockProcess(3, folder: TemporaryFolder(), moreArguments: ["--log-limit", "16MiB"])
            flock.useAddress(primary.address(database, port: pooler.port))
            try flock.startAll()
            let first = flock.running[0]
            #expect(try first.get("/cluster").text.contains(#""timescaledb":"none""#) == (timescale == nil))
            // Long names make the logs begin new files. The valves get the ids that the meters had.
            var loads = ["room", "meter", "valve"].map {
                Load(Traffic(batches: 400, of: 500, devices: 500, named: String(repeating: $0 + "-", count: 20)))
            }
            try loads[0].send(12, to: flock)
            for device in ["tank", "scrap"] { try post(device, 1, to: first) }
            try ask(first, "PUT", "/limits/full", #"{"type":"level","high":50,"for":"0s"}"#)
            let written = try primary.run("SELECT pg_current_wal_flush_lsn()")
            try wait("the replica", flock) { try replica.run("SELECT pg_last_wal_replay_lsn() >= '\(written)'") == "t" }
            stream.hold()

            try importOverLiveReadings(flock)
            try loads[1].send(120, to: flock)
            try deleteBehindTheLastNode(of: flock)
            try post("sump", 99, to: first)
            try wait(for: "sump", flock)
            try loads[1].send(12, to: flock)
            #expect(try replica.run("SELECT count(*) FROM devices WHERE name LIKE 'meter%'", in: database) == "0")
            primary.kill()
            try loads[2].send(12, to: flock)
            try replica.takeOver(from: primary)
            for _ in 0..<8 { for index in loads.indices.reversed() { try loads[index].send(2, to: flock) } }
            try wait(for: "has gone back", flock)
            try wait(for: "sump", flock)
            try wait("the count of the stopped node's readings", flock) { try first.ledger().orphaned > 0 }
            try flock.start([2])
            for index in loads.indices { try loads[index].sendRest(to: flock) }

            try expectDeletions(in: flock)
            try expectUndo(flock)
            for device in ["tank", "sump", "silo"] { try ask(first, "DELETE", "/devices/" + device) }
            #expect(
                try replica.keys(in: database)
                    == loads.reduce(KeySum()) { $0 + $1.traffic.keys(of: Array(0..<$1.next)) })
        }

        /// The node that knows nothing of the deletions starts first.
        @Test func aRestoredFileGetsItsReadingsAndDeletionsBack() throws {
            let flock = try FlockProcess(2, folder: TemporaryFolder())
            let backup = try backUp(flock)
            try flock.startAll()
            try deleteBehindTheLastNode(of: flock)
            _ = try flock.stop(0)
            try backup.copy(to: StoreFiles(database: flock.places[0].database))
            try flock.start([1])
            _ = try flock.settledLedgers()
            try flock.start([0])
            try expectDeletions(in: flock)
        }

        @Test func aNodeOnACopyShowsNoHistoryAndLosesNothing() throws {
            let flock = try FlockProcess(2, folder: TemporaryFolder())
            flock.useStore(try backUp(flock).database, at: 1)
            try flock.startAll()
            try post("tank", 2, to: flock.running[0])
            try ask(flock.running[1], "POST", "/data", #"{"device_id":"tank","metrics":[{"type":"level","value":3}]}"#)
            try wait(for: "Node n1 uses a copy of the store of node n0", in: "/system", flock)
            #expect(try flock.running.map { try $0.get(history("tank")).status } == [200, 503])
            _ = try flock.stop(1)
            flock.useStore(flock.places[0].database, at: 1)
            try flock.start([1])
            try wait("one history", flock) {
                try flock.running.allSatisfy { try values(of: "tank", at: $0) == [1, 2, 3] }
            }
        }

        /// The store loses live readings, an import that repeats them, and then the undo too.
        @Test(arguments: [false, true]) func anUndoHoldsOverSteps(isCrash: Bool) throws {
            let flock = try FlockProcess(2, folder: TemporaryFolder())
            let backup = try backUp(flock)
            func stepBack() throws {
                for index in flock.nodes.indices { if isCrash { flock.kill(index) } else { _ = try flock.stop(index) } }
                try backup.copy(to: StoreFiles(database: flock.places[0].database))
                try flock.startAll()
            }
            try flock.startAll()
            try importOverLiveReadings(flock)
            try stepBack()
            try expectUndo(flock)
            try wait(for: "has gone back", flock)
            let list = try JSONSerialization.jsonObject(with: Data(flock.running[0].get("/alarms").body)) as? [Any]
            #expect(list?.count { "\($0)".contains("has gone back") } == 1)
            try stepBack()
            try wait(for: "send them once more", flock)
            #expect(try runImport(flock, at: 0, "--undo").contains("Deleted 0 of"))
            #expect(try values(of: "silo", at: flock.running[0]) == [7])
        }

        private func runImport(_ flock: FlockProcess, at index: Int, _ options: String...) throws -> String {
            let text = "time,level\n" + (0..<9).map { "170000000\($0),\($0)\n" }.joined()
            let (file, url) = (try flock.folder.write(text, to: "silo.csv"), "127.0.0.1:\(flock.running[index].port)")
            let result = try ChildProcess.run(Programs.starling(), ["import", "--url", url, file] + options)
            return result.output + result.errors
        }

        private func importOverLiveReadings(_ flock: FlockProcess) throws {
            let live = #"{"device_id":"silo","timestamp":1700000007,"metrics":[{"type":"level","value":7}]}"#
            try ask(flock.running[1], "POST", "/data", live)
            #expect(try runImport(flock, at: 0).contains("imported 9"))
        }

        private func expectUndo(_ flock: FlockProcess) throws {
            let said = try runImport(flock, at: 1, "--undo")
            #expect(said.contains("Deleted 8 of"))
            #expect(try values(of: "silo", at: flock.running[0]) == [7])
        }

        @Test func aSettingIsMarkedOnDiskBeforeItsAnswer() throws {
            let flock = try FlockProcess(1, folder: TemporaryFolder())
            try flock.startAll()
            let marks = try (0..<5).map {
                try ask(flock.running[0], "PUT", "/limits/full", #"{"type":"level","high":\#($0)}"#)
                return FileManager.default.contents(atPath: flock.places[0].dataFolder + "/mark")
            }
            #expect(Set(marks).count == marks.count)
        }

        @Test(.needs(.postgres)) func aNodeOnTheNewPrimaryOpensWhenTheOldOneStops() throws {
            let primary = try PostgresServer(try #require(PostgresPrograms.found))
            let (database, flock) = try (primary.database(), FlockProcess(2, folder: TemporaryFolder()))
            flock.useAddress(primary.address(database))
            try flock.start([0])
            try post("tank", 1, to: flock.running[0])
            let replica = try PostgresServer(following: primary, through: primary.port)
            _ = try replica.run("SELECT pg_promote()")
            flock.useEndpoints(at: 1, store: replica.address(database))
            try flock.start([1])
            try wait(for: "two primaries, stop the old one", in: "/system", flock)
            try ask(flock.running[1], "POST", "/data", #"{"device_id":"tank","metrics":[{"type":"level","value":2}]}"#)
            primary.kill()
            try wait("the history", flock) { try values(of: "tank", at: flock.running[1]) == [1, 2] }
            replica.stop()
        }

        /// Lets the nodes start in turn, and copies the store with their first readings.
        private func backUp(_ flock: FlockProcess) throws -> StoreFiles {
            for (index, device) in ["tank", "scrap"].enumerated() {
                try flock.start([index])
                try post(device, 1, to: flock.running[index])
            }
            for index in flock.nodes.indices { _ = try flock.stop(index) }
            let backup = StoreFiles(database: flock.folder.file("backup.db"))
            try StoreFiles(database: flock.places[0].database).copy(to: backup)
            return backup
        }
    }
}
