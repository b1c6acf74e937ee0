import Foundation
import Harness
import Telemetry
import Testing

@testable import ProgramKit

extension Serial {
    /// What people see of the strikes that the Sparkplug reader writes.
    @Suite(.tags(.waits), .timeLimit(.minutes(5)), .needs(.browser, .mosquitto, .pythonPeers))
    struct SparkplugRecordTests {
        private static let tank = "dairy/line1/tank"
        private static let history = "/history?device_id=\(tank)&type=level"
        private static let alarm = "Outdated Sparkplug values stay"
        private let broker: Broker
        private var node: NodeProcess

        init() throws {
            broker = try Broker()
            node = try NodeProcess.ready(
                at: Nodes.place(in: TemporaryFolder(), ["--mqtt", broker.address, "--time-zone", "UTC"]))
        }

        private func levels() throws -> [Double?] {
            try node.get(Self.history).text.matches(of: /"value":([^,}]+)/).map { Double($0.1) }
        }

        @Test mutating func aStrikeWaitsForRoomSparesHistoryAndCanBePutBack() async throws {
            try dieWithAFullJournal()
            try Nodes.stop(node)
            try Database(node.place.database).execute("DELETE FROM journal")
            node = try NodeProcess.ready(at: node.place)
            try node.wait(for: "the strike") { try levels() == [-5] }
            let listed = try node.get("/history/strike?device_id=\(Self.tank)&type=level").text
            let start = try #require(
                listed.firstMatch(of: /"from":"([^"]+)"/).flatMap { Instant(rfc3339: String($0.1)) })
            let second = start.microseconds / 1_000_000 + 15
            let late = #"{"device_id":"\#(Self.tank)","timestamp":\#(second),"metrics":[{"type":"level","value":8}]}"#
            _ = try HTTPConnection(port: node.port).ask(
                "POST", "/data", headers: [("Content-Type", "application/json")], body: Array(late.utf8))
            try node.wait(for: "the late reading") { try levels() == [-5, 8] }
            let log = "/report?format=html&month=\(start.description.prefix(7))"
            #expect(try node.get(log).text.contains("The repeated values of the device were struck out"))
            #expect(try node.get(log + "&language=de").text.contains("womöglich veraltet"))
            try await Shift.run(at: node) { shift in
                try await shift.job("put repetitions back") {
                    try await shift.click("[data-device='\(Self.tank)'] .device-link")
                    try await shift.see("repeated values struck out", in: ".entry")
                    try await shift.see("may have been outdated – Starling", in: ".entry")
                    try await shift.click(".entry button", saying: "Put back")
                }
                try node.wait(for: "the repetitions") { try levels().starts(with: [-5, -5, 8, -5]) }
            }
        }

        private func dieWithAFullJournal() throws {
            let now = Int64(Date().timeIntervalSince1970) * 1_000_000
            try Database(node.place.database).execute(
                """
                WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < 5000)
                INSERT INTO journal (id, kind, device, start, finish, author, written, words)
                SELECT i, 'strike', 'other', \(now), \(now + 1), 'Starling', \(now), '' FROM n
                """)
            try node.reader()
            let arguments = ["--port", "\(broker.port)", "--orders", try broker.folder.write("", to: "orders")]
            let edge = try PythonPeer("sparkplug_edge", arguments, in: broker.folder, until: "born")
            for count in 2...3 { try node.wait(for: "a repetition") { try levels().count >= count } }
            edge.process.kill()
            try node.wait(for: Self.alarm, at: "/alarms?cause=system")
            #expect(try levels().count >= 3)
            #expect(try node.get("/report").text.contains(#""incomplete":false"#))
        }
    }
}
