import Foundation
import Harness
import Testing

@testable import ProgramKit

/// Real nodes read a real mosquitto while nodes, network, store and broker fail.
@Suite(.tags(.waits), .serialized, .timeLimit(.minutes(10)), .needs(.mosquitto))
struct MQTTFaultTests {
    private static let receiveMaximum = 1_000

    private func flock(_ count: Int, _ broker: Broker, _ more: String...) throws -> FlockProcess {
        let flock = try FlockProcess(
            count, folder: try TemporaryFolder(), moreArguments: ["--mqtt", broker.address] + more)
        try flock.startAll()
        try flock.running[0].reader()
        return flock
    }

    private func readerIndex(_ flock: FlockProcess) throws -> Int {
        try #require(Int(try flock.running[0].reader().node.dropFirst()))
    }

    @Test(arguments: [true, false]) func threeKillsLoseNothing(hasTimes: Bool) throws {
        let (broker, numbered) = (try Broker(), Numbered(hasTimes: hasTimes))
        let flock = try flock(3, broker)
        for start in stride(from: 0, to: 18_000, by: 6_000) {
            let index = try readerIndex(flock)
            let node = try #require(flock.nodes[index])
            let before = try node.ledger().accepted
            let publisher = try broker.beginPublishing(numbered.lines(start..<start + 6_000), to: Numbered.topic)
            let deadline = Deadline(in: .seconds(60))
            while try node.ledger().accepted == before, !deadline.isPast {}
            flock.kill(index)
            try Broker.finish(publisher)
            try flock.running[0].reader { $0.isSubscribed && $0.node != "n\(index)" }
            try flock.start([index])
            try flock.waitUntilAllSee(alive: 3)
            try flock.running[0].reader { $0.isSubscribed && $0.node == "n\(index)" }
        }
        try broker.publish(numbered.lines(18_000..<20_000), to: Numbered.topic)
        _ = try flock.running[0].rows(afterStoring: 20_000)
        let duplicates = try flock.settledLedgers().map(\.duplicates).reduce(0, +)
        let rows = try flock.running[0].rows(afterStoring: 20_000)
        print("20,000 readings, times: \(hasTimes), three kills: \(rows) rows, \(duplicates) duplicates recognised")
        #expect(rows <= 20_000 + (hasTimes ? 0 : 3 * Self.receiveMaximum))
    }

    @Test func aFrozenReaderIsReplacedAndComesBack() throws {
        let (broker, numbered) = (try Broker(), Numbered())
        let flock = try flock(2, broker)
        let index = try readerIndex(flock)
        let (frozen, other) = (try #require(flock.nodes[index]), try #require(flock.nodes[1 - index]))
        // With the store's lock in hand, the frozen node would stop the other one from storing.
        _ = try flock.settledLedgers()
        frozen.process.send(SIGSTOP)
        let thaw = Deadline(in: .seconds(30))
        try broker.publish(numbered.lines(0..<3_000), to: Numbered.topic)
        _ = try other.waitForLedger { $0.accepted == 3_000 }
        while !thaw.isPast { other.process.nap(thaw.milliseconds) }
        frozen.process.send(SIGCONT)
        try other.reader { $0.isSubscribed && $0.node == "n\(index)" }
        try broker.publish(numbered.lines(3_000..<4_000), to: Numbered.topic)
        #expect(try other.rows(afterStoring: 4_000) == 4_000)
        #expect(broker.log.ranges(of: " as starling").count <= 8, "\(broker.log)")
    }

    @Test(.needs(.namespaces))
    func theHalvesOfASplitFlockStopTakingOver() throws {
        let (hosts, numbered) = (try NetworkNamespaces(3), Numbered())
        let broker = try Broker(at: hosts.places[2])
        let flock = try hosts.flock(in: try TemporaryFolder(), count: 2)
        for index in 0..<2 { flock.configure(index) { $0.moreArguments += ["--mqtt", broker.address] } }
        try flock.startAll()
        let node = flock.running[0]
        try node.reader()
        try hosts.split([0], [1])
        var sent = 0
        try node.wait(for: "a rival") {
            try broker.publish(numbered.lines(sent..<sent + 20), to: Numbered.topic)
            sent += 20
            return flock.running.contains { $0.log.contains("another client uses the id") }
        }
        #expect(try node.rows(afterStoring: sent) == sent)
        try hosts.heal()
        try flock.waitUntilAllSee(alive: 2)
        try broker.publish(numbered.lines(sent..<sent + 500), to: Numbered.topic)
        #expect(try node.rows(afterStoring: sent + 500) == sent + 500)
        #expect(broker.log.ranges(of: " as starling").count <= 14, "\(broker.log)")
    }

    @Test func messagesWaitAtTheBrokerWhileTheLogIsFull() throws {
        let (broker, numbered) = (try Broker(), Numbered(hasTimes: false))
        let node = try flock(1, broker, "--log-limit", "16MiB").running[0]
        let store = try Database(node.place.database)
        try store.execute("BEGIN IMMEDIATE")
        // Long names fill the log with few readings.
        let padding = String(repeating: "x", count: 120)
        let filler = (0..<300).map {
            #"{"device_id":"\#(padding)\#($0)","metrics":[{"type":"\#(padding)","value":1}]}"#
        }
        let (body, connection) = (Array("[\(filler.joined(separator: ","))]".utf8), try HTTPConnection(port: node.port))
        let type = [("Content-Type", "application/json")]
        let deadline = Deadline(in: .seconds(120))
        while try !connection.ask("POST", "/data", headers: type, body: body).text.contains("log-full"),
            !deadline.isPast
        {}
        try broker.publish(numbered.lines(0..<20_000), to: Numbered.topic)
        #expect(try node.reader { $0.state == "paused" }.trouble.first?.contains("log is full") == true)
        try store.execute("ROLLBACK")
        #expect(try node.rows(afterStoring: 20_000) == 20_000)
        #expect(broker.log.ranges(of: " as starling").count == 1)
    }
}
