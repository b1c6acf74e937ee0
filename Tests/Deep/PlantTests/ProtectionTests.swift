import Foundation
import Harness
import Testing

@testable import ProgramKit

extension Serial {
    /// Ends a freezer's watch by ordinary acts, and expects `/protection` and `starling status` to show each.
    @Suite(.tags(.waits), .timeLimit(.minutes(3))) struct ProtectionTests {
        @Test func aDryRunChangesNothingAndALossWithoutConsentRings() throws {
            let folder = try TemporaryFolder()
            let node = try NodeProcess.ready(at: try Nodes.place(in: folder, []))
            @discardableResult
            func ask(_ method: String, _ path: String, _ body: String = "", status: Int = 200) throws -> String {
                let answer = try HTTPConnection(port: node.port).ask(
                    method, path, headers: [("Content-Type", "application/json")], body: Array(body.utf8))
                try #require(answer.status == status, "\(path): \(answer.text)")
                return answer.text
            }
            let reading = #"{"device_id":"d","metrics":[{"type":"t","value":-20}]}"#
            try ask("POST", "/data", reading, status: 202)
            try ask("PATCH", "/devices/d", #"{"place":"Abbey"}"#)
            try ask("PUT", "/limits/cold", #"{"type":"t","place":"Abbey","high":-15}"#)
            try node.expect("the device") { try node.get("/devices/d").status == 200 }
            try ask("POST", "/data?dry_run=true", reading, status: 400)
            try ask("POST", "/devices/d/relearn?dry_run=true", status: 400)
            for path in ["/devices/d", "/limits/cold"] {
                #expect(try ask("DELETE", path + "?dry_run=true").contains(#""loses_total":1"#))
            }
            #expect(try ask("PATCH", "/devices/d", #"{"place":"Yard"}"#).contains(#""what":"no_limit","limit":"cold""#))
            try node.expect("the alarm") { try node.get("/alarms").text.contains("cold no longer guards") }
        }

        @Test func aBorrowedSensorLeavesALineInTheLogOfItsEmptyPlace() throws {
            let folder = try TemporaryFolder()
            let node = try NodeProcess.ready(at: try Nodes.place(in: folder, []))
            @discardableResult
            func ask(_ method: String, _ path: String, _ body: String) throws -> String {
                try HTTPConnection(port: node.port).ask(
                    method, path, headers: [("Content-Type", "application/json")], body: Array(body.utf8)
                ).text
            }
            let time = Date(timeIntervalSinceNow: -60).ISO8601Format()
            for (id, place) in ["a": "Abbey", "b": "Bridge"] {
                try ask(
                    "POST", "/data",
                    #"{"device_id":"\#(id)","timestamp":"\#(time)","metrics":[{"type":"t","value":1}]}"#)
                try node.expect("the device") { try node.get("/devices/\(id)").status == 200 }
                try ask("PATCH", "/devices/\(id)", #"{"place":"\#(place)"}"#)
            }
            #expect(try ask("POST", "/devices/a/replace", #"{"by":"b"}"#).contains(#""borrows":["b"]"#))
            for place in ["Abbey", "Bridge"] {
                let log = try node.get("/report?place=\(place)&month=\(time.prefix(7))&time_zone=UTC").text
                #expect(log.contains(#""kind":"borrowing""#) == (place == "Bridge"))
            }
        }

        @Test func eachLostWatchIsShownUntilItIsMended() throws {
            let folder = try TemporaryFolder()
            let flags = ["--webhook", "http://127.0.0.1:9/", "--webhook-rules", "only place Abbey/Cellar"]
            let node = try NodeProcess.ready(at: try Nodes.place(in: folder, flags))
            func act(_ method: String, _ path: String, _ body: String, leaves gaps: [String]) throws {
                let answer = try HTTPConnection(port: node.port).ask(
                    method, path, headers: [("Content-Type", "application/json")], body: Array(body.utf8))
                try #require(answer.status < 300, "\(answer.text)")
                try node.expect("\(gaps) after \(method) \(path) \(body)") {
                    let answer = try node.get("/protection")
                    return answer.status == 200
                        && answer.text.matches(of: /"what":"(\w+)"/).map { String($0.1) } == gaps
                }
                let status = try ChildProcess.run(
                    node.place.binary, ["status", "--url", "http://127.0.0.1:\(node.port)"],
                    environment: Programs.plainEnvironment())
                #expect(status.errors.contains("protection") == gaps.contains { $0 != "no_limit" }, "\(status.output)")
            }
            let lost = ["idle_limit", "no_limit"]
            try act("POST", "/data", #"{"device_id":"d","metrics":[{"type":"t","value":-20}]}"#, leaves: ["no_limit"])
            try act("PUT", "/limits/cold", #"{"type":"t","place":"Abbey","high":-15}"#, leaves: lost)
            try act("PATCH", "/devices/d", #"{"place":"Abbey/Basement"}"#, leaves: ["nobody"])
            #expect(try node.get("/protection?place=Bridge").text.contains(#""total":0"#))
            try act("PATCH", "/devices/d", #"{"place":"Abbey/Cellar"}"#, leaves: [])
            try act("POST", "/mute", #"{"device_id":"d"}"#, leaves: ["nobody"])
            try act("POST", "/mute", #"{"device_id":"d","for":"1h"}"#, leaves: [])
            try act("PATCH", "/devices/d/metrics/t", #"{"role":"dropped"}"#, leaves: ["idle_limit"])
            let id = try #require(try node.get("/places").text.firstMatch(of: /"id":"(\w+)"/)).1
            try act("PATCH", "/places/\(id)", #"{"name":"Priory"}"#, leaves: ["idle_limit"])
            #expect(try node.get("/protection?place=Abbey").text.contains(#""total":1"#))
        }
    }
}
