import Foundation
import Harness
import Testing

@testable import ProgramKit

/// Tests silence detection in real time.
@Suite(.tags(.waits), .timeLimit(.minutes(10))) struct PlantSilenceTests {
    /// One combined scenario, because each silence takes minutes: the node restarts and its clients retry after 20 s, a
    /// new device reports once a minute, and then 40 of 45 devices stop.
    @Test func onlyDevicesThatStopAreMissingAndTheyAreOneAlarm() async throws {
        let plant = try await Plant(isLive: true)
        var slowDue = Deadline(in: .zero)
        func report(_ devices: Range<Int>, until what: String, _ isSo: () throws -> Bool) throws {
            try plant.wait(what, within: .seconds(240)) {
                var messages = devices.map { #"{"device_id":"d\#($0)","metrics":[{"type":"m\#($0 % 20)","value":1}]}"# }
                if slowDue.isPast {
                    messages.append(#"{"device_id":"slow","metrics":[{"type":"soil","value":1}]}"#)
                    slowDue = Deadline(in: .seconds(60))
                }
                try #require(try plant.ask("POST", "/data", "[\(messages.joined(separator: ","))]") == 202)
                plant.node.process.nap(900)
                return try isSo()
            }
        }
        let learned = Deadline(in: .seconds(30))
        try report(0..<45, until: "a known rhythm") { learned.isPast }
        try plant.restart()
        plant.node.process.nap(20_000)
        try report(0..<45, until: "the clients' next try") { true }
        #expect(try plant.episodes().isEmpty)

        try report(40..<45, until: "the outage") {
            try plant.alarms().contains { $0.devices == 40 && $0.priority == "high" }
        }
        #expect(try plant.alarms().map { [$0.cause, $0.what, $0.state] } == [["fleet", "silence", "open"]])
        #expect(try plant.node.get("/latest?all=true").text.components(separatedBy: #""status":"silent""#).count == 41)

        // An operator deletes 3 of the silent devices, and 35 resume.
        for device in 2..<5 { #expect(try plant.ask("DELETE", "/devices/d\(device)", "") == 204) }
        try report(5..<45, until: "two that stay away") {
            try plant.alarms().filter { $0.end == nil }.map(\.deviceId).sorted() == ["d0", "d1"]
        }
        #expect(try plant.alarms().contains { $0.reason.hasSuffix("38 of 40 are back, 2 are missing") })
        let silent = try plant.episodes().filter { $0.kind == "silence" }.map(\.deviceId)
        #expect(silent.sorted() == ([0, 1] + Array(5..<40)).map { "d\($0)" }.sorted())
        await plant.receiver.close()
    }
}
