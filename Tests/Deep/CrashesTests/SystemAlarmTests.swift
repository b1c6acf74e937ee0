import Foundation
import Harness
import Testing

@testable import ProgramKit

extension Serial {
    /// Each of Starling's own troubles is one message that names it, and one for its end.
    @Suite(.tags(.waits), .timeLimit(.minutes(8))) struct SystemAlarmTests {
        @Test(.needs(.mosquitto))
        func troublesThatComeTogetherAreEachToldOnce() async throws {
            let (broker, second, folder) = (try Broker(), try await AlertReceiver(), try TemporaryFolder())
            let backups = try folder.write("a file in the folder's place", to: "backups")
            let site = try await Site(
                nodes: 2, second: second.url, ["--mqtt", broker.address, "--series-max", "6", "--backup-dir", backups])
            second.behave(Array(repeating: .status(404), count: 10_000))
            try site.flock.startAll()
            try site.node.reader()
            for number in 0..<5 { try site.send("tank-\(number)", 1) }
            try site.waitForBeats()
            #expect(try site.send("one-too-many", 1) == 429)
            try broker.stop()
            site.flock.kill(1)
            try site.wait(told: "backup start", "broker start", "series start")
            try site.expectNoBeat { try site.wait(told: "member start", "receiver start") }
            #expect(site.words(of: "member").hasPrefix("Node n1 is down") && site.words(of: "receiver").contains("404"))
            #expect(try site.ask("GET", "/alarms?cause=system").text.ranges(of: #""cause":"system""#).count == 5)

            try broker.start()
            try site.flock.start([1])
            second.behave([])
            try FileManager.default.removeItem(atPath: backups)
            try site.ask("DELETE", "/devices/tank-0")
            let parts = ["backup", "broker", "member", "receiver", "series"]
            try site.wait("the ends") { site.told.count >= 2 * parts.count }
            #expect(site.told == parts.flatMap { ["\($0) end", "\($0) start"] })
            try site.waitForBeats()
            #expect(try FileManager.default.contentsOfDirectory(atPath: backups).count { $0.hasSuffix(".backup") } == 1)
            #expect(try site.ask("GET", "/system").text.contains(#""last_backup":"2"#))
        }

        @Test(.needs(.postgres))
        func aRollingRestartIsQuietAndALostStoreIsNot() async throws {
            let (site, server) = (try await Site(nodes: 3), try PostgresServer(#require(PostgresPrograms.found)))
            site.flock.useAddress(server.address(try server.database()))
            try site.flock.startAll()
            for index in 0..<3 {
                _ = try site.flock.stop(index)
                try site.waitForBeats()
                if index < 2 { try site.flock.start([index]) }
            }
            server.stop()
            try site.wait("a backlog") { try site.node.ledger().pending > 20 }
            try site.expectNoBeat { try site.wait(told: "store start") }
            #expect(try site.ask("GET", "/system").text.contains(#""what":"store""#))
            try server.start()
            try site.wait(told: "store end")
            try site.waitForBeats()
            #expect(site.told == ["store end", "store start"])
        }
    }
}
