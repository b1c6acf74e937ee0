import Foundation
import Harness
import Testing

@testable import ProgramKit

extension Serial {
    @Suite(.timeLimit(.minutes(5))) struct NamedPlantTests {
        @Test func namesReachEveryNodeAlertsAndSearches() async throws {
            let watched = try await WatchedFlock(more: ["--webhook-places", "Hall 1"])
            try watched.begin(devices: 9)
            let nodes = watched.flock.running
            func starling(_ arguments: String...) throws -> ChildProcess.Result {
                try ChildProcess.run(try Programs.starling(), arguments + ["--url", "127.0.0.1:\(nodes[0].port)"])
            }
            let file = nodes[0].place.logFile + ".csv"
            try Data("id,unit\nd0,°C".utf8).write(to: URL(filePath: file))
            #expect(try starling("names", file).errors.contains(".csv:2: unit: needs a metric"))
            let sheet =
                "id,name,place,type,unit\nd0,Milk tank,Hall 1/Line 2,t,°C\nd1,Silo,Yard\nd8,Pump,Hall 1\ntypo,X,Roof"
            try Data(sheet.utf8).write(to: URL(filePath: file))
            #expect(try starling("names", file).output.hasPrefix("Named 4 devices and 1 metric."))
            #expect(try starling("names", "--export").output.contains("d0,Milk tank,Hall 1/Line 2,,t,,°C\r\n"))
            try watched.wait("names on all nodes") {
                try nodes.allSatisfy { try $0.get("/latest").text.contains("Silo") }
            }

            // All alerts are held equally long, so one for d1 would arrive no later than the one for d0.
            try watched.report([1, 0], 1e6, to: 2)
            try watched.wait("the alert of Hall 1") { !watched.received("d0", "start").isEmpty }
            let alert = watched.received("d0", "start")[0].object
            #expect(
                ["device_name", "place", "unit"].map { alert[$0] as? String } == ["Milk tank", "Hall 1/Line 2", "°C"])
            try watched.wait("the yard's alarm") { try nodes[0].get("/alarms?place=Yard").text.contains("Silo") }
            #expect(watched.received("d1", "start").isEmpty)
            let listed = try starling("alarms", "--place", "Hall 1", "--search", "MILK").output
            #expect(listed.contains("Milk tank, Hall 1/Line 2") && !listed.contains("Silo"))
            let history = try nodes[1].get("/history?device_id=d0&type=t&format=csv&names=true").text
            #expect(history.hasSuffix(",d0,Milk tank,Hall 1/Line 2,,t,,°C\n"))

            try watched.report(2..<9, 1e6, to: 2)
            try watched.wait("the incident's alert") {
                watched.received("*", "start", kind: "fleet").contains {
                    ($0.object["device_names"] as? [String])?.contains("Pump") == true
                }
            }
            for path in ["/alarms", "/anomalies"] {
                try watched.wait("the incident") { try nodes[1].get(path + "?q=pump").text.contains(#":"fleet""#) }
                #expect(try nodes[1].get(path + "?place=Roof").text == "[]")
            }
            #expect(try watched.send("DELETE", "/devices/typo", to: nodes[2], "").status == 204)
            #expect(try nodes[2].get("/names?place=Roof").text == "[]")
            await watched.receiver.close()
        }
    }
}
