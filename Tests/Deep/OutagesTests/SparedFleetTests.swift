import Foundation
import Harness
import Telemetry
import Testing

@testable import ProgramKit

extension Serial {
    /// Two nodes with a database each get the readings of a fleet that is large enough to be saved seldom. One is killed.
    @Suite(.tags(.waits), .timeLimit(.minutes(8)), .needs(.postgres)) struct SparedFleetTests {
        private static let devices = 2_100

        @Test func aKilledNodeJudgesAsOneThatWasNot() throws {
            let server = try PostgresServer(try #require(PostgresPrograms.found))
            let databases = [try server.database(), try server.database()]
            let flocks = try databases.map { database in
                let flock = try FlockProcess(1, folder: TemporaryFolder())
                flock.useAddress(server.address(database))
                try flock.startAll()
                return flock
            }
            var random = SeededGenerator(seed: 4)
            func send(_ rounds: Int, adding rise: Double = 0) throws {
                for _ in 0..<rounds {
                    let time = Int(Date().timeIntervalSince1970 * 1e6)
                    let lines = (0..<Self.devices).map {
                        "t,device_id=d\($0) value=\(4 + random.drawUnit() + rise) \(time)"
                    }
                    for node in flocks.compactMap({ $0.nodes[0] }) {
                        let answer = try HTTPConnection(port: node.port).ask(
                            "POST", "/write?precision=us", headers: [], body: Array(lines.joined(separator: "\n").utf8))
                        try #require(answer.status == 204)
                    }
                }
                for flock in flocks { _ = try flock.settledLedgers() }
            }
            func ask(_ sql: String) throws -> [String] { try databases.map { try server.run(sql, in: $0) } }
            func sendUntil(_ sql: String, inFirst count: Int = 2) throws {
                let deadline = Deadline(in: .seconds(120))
                while try ask(sql).prefix(count).contains(where: { $0 != "t" }) {
                    try #require(!deadline.isPast, "\(sql)")
                    try send(1)
                }
            }
            try sendUntil("SELECT schema_version = 5 FROM flock")
            // The nodes save at their own moments, so their trails may never be alike. Only the first will replay its own.
            try sendUntil(
                """
                SELECT count(*) BETWEEN 30 * \(Self.devices) AND 40 * \(Self.devices) AND count(DISTINCT series) = \(Self.devices)
                FROM readings JOIN saved_rows USING (series) WHERE readings.time > saved_rows.time
                """, inFirst: 1)
            #expect(try ask("SELECT min(time) = (SELECT max(time) FROM readings) FROM latest") == ["t", "t"])
            flocks[0].kill(0)
            try flocks[0].startAll()
            try send(10)
            try send(3, adding: 30)
            let sums = try ask(
                """
                SELECT md5(string_agg(name || time || score || result, '' ORDER BY name, time)), max(result) FILTER (WHERE value > 30)
                FROM readings JOIN series ON series.id = readings.series JOIN devices ON devices.id = series.device
                """)
            #expect(sums[0] == sums[1] && sums[0].hasSuffix("|1"))
        }
    }
}
