import Foundation
import Harness
import Testing

@testable import ProgramKit

extension Serial {
    /// Tests copies between machines on PostgreSQL. Each node and the server have a network namespace.
    @Suite(.tags(.waits), .timeLimit(.minutes(8)), .needs(.postgres, .namespaces))
    struct CopyTests {
        private struct Setting {
            let hosts: NetworkNamespaces
            let server: PostgresServer
            let database: String
            let flock: FlockProcess
            let traffic = Traffic(batches: 100_000, of: 100, devices: 50)

            init(_ count: Int) throws {
                hosts = try NetworkNamespaces(count + 1)
                server = try PostgresServer(try #require(PostgresPrograms.found), at: hosts.places[count])
                database = try server.database()
                flock = try hosts.flock(in: try TemporaryFolder(), count: count)
                flock.useAddress(server.address(database))
                try flock.startAll()
            }

            func destroy(_ index: Int) throws {
                flock.kill(index)
                try FileManager.default.removeItem(atPath: flock.places[index].dataFolder)
            }

            func post(_ batches: Range<Int>, to index: Int) throws {
                let node = try #require(flock.nodes[index])
                let outcome = try BatchSender(port: node.port, at: node.place.network, connectionsCount: 2)
                    .run(Array(batches), bytes: traffic.request)
                #expect(outcome.answers.values.count { $0.status == 202 } == batches.count)
            }

            func wait(_ what: String, within limit: Duration = .seconds(90), _ isSo: () throws -> Bool) throws {
                let deadline = Deadline(in: limit)
                while try !isSo() {
                    guard !deadline.isPast else { throw HarnessError("not \(what): \(try view())") }
                    flock.running[0].process.nap(100)
                }
            }

            func view() throws -> FlockProcess.View { try FlockProcess.view(of: flock.running[0], all: true) }

            func count() throws -> Int {
                Int(try server.run("SELECT count(*) FROM readings", in: database).filter(\.isNumber)) ?? 0
            }

            func expectStored(_ batches: Range<Int>) throws {
                try wait("all stored") { try count() >= batches.count * traffic.readingsPerBatch }
                #expect(try server.keys(in: database) == traffic.keys(of: batches))
                try wait("a clean ledger") { try view().ledger_gone?.pending == 0 && view().ledger_all?.pending == 0 }
                let ledger = try #require(try view().ledger_all)
                #expect(ledger.lost == 0 && ledger.orphaned == 0 && ledger.damaged == 0)
            }

            func alarms() throws -> String { try flock.running[0].get("/alarms?cause=system").text }
        }

        @Test func aDiskThatIsLostWhileTheStoreIsAwayLosesNothing() throws {
            let setting = try Setting(3)
            let pump = Pump(setting.traffic, readingsPerSecond: 2_000)
            pump.turn(to: setting.flock.running)
            pump.start()
            try pump.wait(forMoreBatches: 20)
            setting.server.stop()
            try pump.wait(forMoreBatches: 400)
            #expect(try setting.view().ledger_all?.single_copy == 0)
            try setting.destroy(2)
            pump.turn(to: setting.flock.running)
            try pump.wait(forMoreBatches: 20)
            try setting.server.start()
            try setting.expectStored(try pump.finish())
            #expect(try setting.server.run("SELECT 1 FROM readings WHERE result = 3", in: setting.database).isEmpty)
        }

        @Test func aKilledNodesReadingsAreStoredWithoutItAndNotAgain() throws {
            let setting = try Setting(3)
            try setting.post(0..<10, to: 2)
            // A cut during a commit would hide the kill from PostgreSQL, which then keeps the checkpoint locked.
            try setting.wait("the first readings") { try setting.count() == 1_000 }
            // Its last readings can reach the store only through the copy.
            try setting.hosts.cut(from: 2, to: 3)
            try setting.post(10..<20, to: 2)
            setting.flock.kill(2)
            try timed("from the kill until the keeper has stored the copy") {
                try setting.wait("stored by the keeper") { try setting.count() == 2_000 }
            }
            try setting.hosts.heal()
            try setting.flock.start([2])
            try setting.post(20..<30, to: 2)
            try setting.expectStored(0..<30)
            let ledger = try #require(setting.flock.nodes[2]).ledger()
            #expect(ledger.stored == 3_000 && ledger.duplicates == 0)
        }

        @Test func scalingDownWhileTheStoreIsAwayStrandsNothing() throws {
            let setting = try Setting(5)
            let pump = Pump(setting.traffic, readingsPerSecond: 2_000)
            pump.turn(to: setting.flock.running)
            pump.start()
            setting.server.stop()
            try pump.wait(forMoreBatches: 50)
            for index in [4, 3, 2] {
                #expect(try setting.flock.stop(index) == .code(0))
                pump.turn(to: setting.flock.running)
                // Only the flock's id stays, so that the node can join without the store.
                for part in ["/log", "/copies"] {
                    try? FileManager.default.removeItem(atPath: setting.flock.places[index].dataFolder + part)
                }
            }
            try setting.flock.start(2...4)
            pump.turn(to: setting.flock.running)
            try pump.wait(forMoreBatches: 50)
            try setting.server.start()
            try setting.expectStored(try pump.finish())
            #expect(pump.refusals == [])
        }

        @Test func whatTwoLostDisksHeldIsCountedAndTold() throws {
            let setting = try Setting(3)
            setting.server.stop()
            // The first node keeps the copy of one of the two. The other's copy is lost with them.
            for index in 1...2 { try setting.post(10 * index..<10 * index + 10, to: index) }
            try setting.wait("the outage's alarm") { setting.flock.running[0].log.contains("trouble: The store") }
            for index in 1...2 { try setting.destroy(index) }
            try setting.wait("both given up") { try setting.view().ledger_gone?.pending == 2_000 }
            // The survivor must also remember them over a restart.
            _ = try setting.flock.stop(0)
            try setting.server.start()
            try setting.flock.start([0])
            try setting.flock.start(1...2)
            try setting.wait("a loss") { try setting.view().ledger.lost == 1_000 && setting.count() == 1_000 }
            try setting.wait("its alarm") { try setting.alarms().contains("Accepted readings are lost, at least 1000") }
        }

        @Test func withoutAPeerTheNodeGoesOnAndSaysSo() throws {
            let setting = try Setting(2)
            try setting.post(0..<1, to: 0)
            try setting.expectStored(0..<1)
            setting.flock.kill(1)
            // A node that starts alone still knows that it had a peer.
            _ = try setting.flock.stop(0)
            try setting.flock.start([0])
            try setting.wait("one copy") {
                try setting.post(0..<1, to: 0)
                return try setting.view().ledger.single_copy ?? 0 > 0
            }
            try setting.wait("its alarm") { try setting.alarms().contains(#""what":"copies""#) }
        }
    }

    /// Tests copies among the nodes of one machine.
    @Suite(.tags(.waits), .timeLimit(.minutes(3))) struct LocalCopyTests {
        private static let traffic = Traffic(batches: 20, of: 100, devices: 50)

        @Test func twoCopiesAreKeptOrTheReadingsAreRefused() throws {
            let folder = try TemporaryFolder()
            let flock = try FlockProcess(2, folder: folder, moreArguments: ["--copies", "2"])
            try flock.startAll()
            let holder = try Database(flock.places[0].database)
            try holder.execute("BEGIN IMMEDIATE")
            try Nodes.post(Self.traffic, 0..<20, to: flock.running[1])
            for index in 0..<2 { flock.kill(index) }
            try holder.execute("ROLLBACK")
            let place = flock.places[0]
            let drained = try ChildProcess.run(
                place.binary, ["drain", "--data-dir", place.dataFolder, "--store", "sqlite:" + place.database])
            #expect(drained.exit == .code(0), "\(drained.errors)")
            #expect(try holder.keys() == Self.traffic.keys(of: 0..<20))
            try flock.start([0])
            let connection = try HTTPConnection(port: flock.running[0].port)
            try connection.send(Self.traffic.request(0))
            let answer = try connection.readAnswer()
            #expect(answer.status == 503 && answer.text.contains("no-second-copy"))
        }

        @Test func aCopyThatCannotBeOpenedIsTold() throws {
            let folder = try TemporaryFolder()
            let flock = try FlockProcess(1, folder: folder)
            try flock.startAll()
            _ = try flock.stop(0)
            let place = flock.places[0]
            let copy = place.dataFolder + "/copies/7"
            try FileManager.default.createDirectory(atPath: copy, withIntermediateDirectories: true)
            try Data().write(to: URL(filePath: copy + "/log"))
            let drained = try ChildProcess.run(
                place.binary, ["drain", "--data-dir", place.dataFolder, "--store", "sqlite:" + place.database])
            #expect(
                drained.exit == .code(1) && drained.errors.contains(copy + " cannot be opened"), "\(drained.errors)")
            try flock.start([0])
            let deadline = Deadline(in: .seconds(90))
            while try !flock.running[0].get("/alarms?cause=system").text.contains("cannot open its copy") {
                try #require(!deadline.isPast, "no alarm tells it")
                flock.running[0].process.nap(100)
            }
        }

        @Test func aNodeThatLeavesHandsItsLogOver() throws {
            let folder = try TemporaryFolder()
            let flock = try FlockProcess(2, folder: folder)
            try flock.startAll()
            let holder = try Database(flock.places[0].database)
            try holder.execute("BEGIN IMMEDIATE")
            try Nodes.post(Self.traffic, 0..<20, to: flock.running[1])
            #expect(!FileManager.default.fileExists(atPath: flock.places[0].dataFolder + "/copies"))
            #expect(try flock.stop(1) == .code(0))
            try holder.execute("ROLLBACK")
            let deadline = Deadline(in: .seconds(60))
            while try holder.keys() != Self.traffic.keys(of: 0..<20) {
                try #require(!deadline.isPast, "the readings are stranded")
                flock.running[0].process.nap(100)
            }
            #expect(try flock.running[0].ledger().single_copy == 0)
        }
    }
}
