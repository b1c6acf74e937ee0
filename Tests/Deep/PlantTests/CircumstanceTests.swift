import Foundation
import Harness
import Testing

@testable import ProgramKit

extension Serial {
    /// Limits that apply only while another point says so, on running nodes.
    @Suite(.tags(.waits), .timeLimit(.minutes(5))) struct CircumstanceTests: PastRecordSuite {
        private let folder: TemporaryFolder
        var place: NodeProcess.Place
        var node: NodeProcess

        private static let frozen =
            #"{"type":"t","kind":"freezer","high":-15,"for":"10m","while":{"type":"defrost","is":"off","after":"20m"}}"#

        init() throws {
            folder = try TemporaryFolder()
            place = try Self.place(in: folder)
            node = try NodeProcess.ready(at: place)
        }

        /// A freezer that defrosts for half an hour in six, and fails in these minutes.
        private func sendFreezer(from first: Int, minutes: Range<Int>, failing: Range<Int>) throws {
            let messages = minutes.map { minute in
                let isWarm = failing.contains(minute) || minute % 360 < 45
                return SetupClient.message(
                    "chest", first + 60 * minute, [("t", isWarm ? -5 : -20), ("defrost", minute % 360 < 30 ? 1 : 0)])
            }
            try root.must("POST", "/data", "[\(messages.joined(separator: ","))]")
            try node.expect("the store has them") { try root.ask("GET", "/cluster").text.contains(#""pending":0,"#) }
        }

        private func starling(_ words: String...) throws -> String {
            let environment = Programs.plainEnvironment().merging(["STARLING_API_KEY": SetupClient.rootKey]) { $1 }
            let result = try ChildProcess.run(
                Programs.starling(), words + ["--url", "http://127.0.0.1:\(node.port)"], environment: environment)
            try #require(result.exit == .code(0), "\(result)")
            return result.output
        }

        private func limitAlarms() throws -> [[String: Any]] {
            let all = try JSONSerialization.jsonObject(with: Data(root.ask("GET", "/alarms?state=all").body))
            return (all as? [[String: Any]] ?? []).filter { $0["what"] as? String == "limit" }
        }

        @Test func theLogAndTheTrialLeaveOutDefrostsAndSaySo() throws {
            try sendFreezer(from: Self.start, minutes: 0..<1_440, failing: 500..<560)
            try root.must("PATCH", "/devices/chest", #"{"kind":"Freezer"}"#)
            let limit = try root.must("PUT", "/limits/frozen", Self.frozen)
            #expect((limit["while"] as? [String: Any])?["at_most"] as? String == "140m" && limit["covers"] as? Int == 1)
            let line = try #require(
                try list("series", of: "/report?month=2025-03").first { $0["type"] as? String == "t" })
            let (excursions, rests) = (line["excursions"] as? [[String: Any]], line["rests"] as? [[String: Any]])
            #expect(excursions?.map { $0["from"] as? String } == ["2025-03-01T08:20:00.000Z"])
            #expect(rests?.map { [$0["count"] as? Int, $0["seconds"] as? Int] } == [[4, 4 * 50 * 60]])
            #expect(try root.ask("GET", "/report?month=2025-03&format=html").text.contains("only while defrost is off"))

            try sendFreezer(
                from: Int(Date().timeIntervalSince1970) - 3 * Self.day, minutes: 0..<1_440, failing: 500..<560)
            #expect(try root.must("POST", "/coverage?id=frozen", Self.frozen)["alarms"] as? Int == 1)
            #expect(try root.must("POST", "/coverage", #"{"type":"t","high":-15,"for":"10m"}"#)["alarms"] as? Int == 5)
        }

        /// - Parameter isLate: Whether the upload follows a newer reading.
        @Test(arguments: [false, true]) func anUploadRingsOnlyForItsFaultAndCallsNoDefrostARecovery(isLate: Bool) throws
        {
            try root.must("PATCH", "/devices/chest", #"{"kind":"freezer"}"#)
            try root.must("PUT", "/limits/frozen", Self.frozen)
            let first = Int(Date().timeIntervalSince1970) - 60 * 901
            if isLate { try sendFreezer(from: first, minutes: 900..<901, failing: 0..<0) }
            try sendFreezer(from: first, minutes: 0..<900, failing: 660..<730)
            try node.expect("the ended alarm") {
                try limitAlarms().contains { $0["ended_because"] as? String == "unwatched" }
            }
            let since = Date(timeIntervalSince1970: Double(first + 660 * 60)).ISO8601Format().dropLast() + ".000Z"
            #expect(try limitAlarms().map { $0["limit_since"] as? String } == [String(since)])
        }

        @Test mutating func aStopOutlastsARestartAndASilentCueDoesNot() throws {
            func send(_ device: String, _ type: String, _ value: Double) throws {
                try root.must(
                    "POST", "/data", #"{"device_id":"\#(device)","metrics":[{"type":"\#(type)","value":\#(value)}]}"#)
            }
            for device in ["heater", "witness"] {
                let other = device == "heater" ? "pump" : "nobody"
                try root.must(
                    "PUT", "/limits/\(device)",
                    #"{"type":"t","devices":"\#(device)","low":72,"for":"0s","while":{"device_id":"\#(other)","type":"flow","low":5}}"#
                )
            }
            try send("pump", "flow", 0)
            try send("heater", "t", 40)
            try restart()
            try send("witness", "t", 40)
            try node.expect("the alarm of an unknown cue") { try !limitAlarms().isEmpty }
            #expect(try limitAlarms().map { $0["device_id"] as? String } == ["witness"])
            try root.must("PATCH", "/devices/pump/metrics/flow", #"{"holds_for":"2s"}"#)
            try node.expect("the alarm of a silent cue") { try limitAlarms().count == 2 }
        }

        @Test func theLogAppliesALimitOnceItsCueHasDied() throws {
            try send("pump", "run", [(Self.start + 600, 0)])
            try send("pump", "battery", (0...24).map { (Self.start + $0 * 150, 90) })
            try send("heater", "t", hourly(days: 1) { _ in 40 })
            try root.must(
                "PUT", "/limits/hot", #"{"type":"t","low":72,"while":{"device_id":"pump","type":"run","is":"on"}}"#)
            let line = try #require(
                try list("series", of: "/report?month=2025-03").first { $0["type"] as? String == "t" })
            #expect((line["rests"] as? [[String: Any]])?.map { $0["seconds"] as? Int } == [3_600 + 150 - 600])
        }

        @Test func aMisspeltStateIsPointedOutAndADroppedCueIsUnknown() throws {
            try root.must(
                "POST", "/data",
                #"{"device_id":"vat","metrics":[{"type":"t","value":40},{"type":"mode","state":"washing"}]}"#)
            try node.expect("its word") { try root.ask("GET", "/names").text.contains("washing") }
            let limit = try root.must(
                "PUT", "/limits/hot", #"{"type":"t","low":72,"for":"0s","while":{"type":"mode","is":"runing"}}"#)
            #expect((limit["warning"] as? String)?.contains("only washing") == true)
            try root.must("PATCH", "/devices/vat/metrics/mode", #"{"role":"dropped"}"#)
            try node.expect("the alarm") { try limitAlarms().count == 1 }
        }

        @Test func aHolidayEndsAnAlarmFollowsItsPlaceAndLeavesThePastAlone() throws {
            try send("room", "t", hourly(days: 1) { _ in 15 })
            try root.must("PATCH", "/devices/room", #"{"place":"Office/Room 1"}"#)
            try root.must("PUT", "/limits/cosy", #"{"type":"t","low":19,"for":"0s","hours":"open"}"#)
            let (past, reading) = (
                try logged("seconds_beyond_limit"), #"{"device_id":"room","metrics":[{"type":"t","value":15}]}"#
            )
            try root.must("POST", "/data", reading)
            try node.expect("the alarm") { try limitAlarms().count == 1 }
            let places =
                try JSONSerialization.jsonObject(with: Data(root.ask("GET", "/places").body)) as? [[String: Any]]
            let path = "/places/" + (try #require(places?.first?["id"] as? String))
            let yesterday = Date(timeIntervalSinceNow: -86_400).ISO8601Format().prefix(10).filter(\.isNumber)
            let file = try folder.write(
                "BEGIN:VCALENDAR\nBEGIN:VEVENT\nDTSTART:\(yesterday)\nDURATION:P3D\nSUMMARY:Fair\nEND:VEVENT\nEND:VCALENDAR\n",
                to: "days.ics")
            #expect(try starling("places", "calendar", "Office", "--holiday", "2025-03-01").contains("2025-03-01"))
            #expect(try logged("seconds_beyond_limit") == past && past.first == 86_400)
            #expect(try starling("places", "calendar", "Office", "--file", file).contains("Fair"))
            try root.must("PATCH", path, #"{"name":"Bureau"}"#)
            try root.must("POST", "/data", reading)
            // The off-delay alone takes a minute.
            try node.expect("its end", within: .seconds(120)) {
                try limitAlarms().map { $0["ended_because"] as? String } == ["unwatched"]
            }
            #expect(try root.must("PATCH", path, #"{"open":"mon-fri"}"#)["loses_total"] as? Int == 1)
            #expect(try root.ask("PATCH", path, #"{"holidays":["25.12.2027"]}"#).status == 400)
        }

        @Test func clausesSurviveAFileAndBadOnesAreRefused() throws {
            try root.must("PATCH", "/devices/chest", #"{"kind":"freezer"}"#)
            try root.must("PUT", "/limits/frozen", Self.frozen)
            try root.must(
                "PUT", "/limits/own",
                #"{"type":"t","devices":"chest","high":-10,"instead_of":"frozen","hours":"night","advice":"Call Ben"}"#)
            let before = try root.ask("GET", "/limits").text
            let file = try folder.write(try starling("config", "export"), to: "plant.json")
            for id in ["frozen", "own"] { _ = try starling("limits", "remove", id) }
            try root.must("PATCH", "/devices/chest", #"{"kind":null}"#)
            _ = try starling("config", "apply", file)
            #expect(
                try root.ask("GET", "/limits").text == before
                    && root.ask("GET", "/names").text.contains(#""kind":"freezer""#))
            _ = try starling(
                "limits", "set", "frozen", "--type=t", "--kind=freezer", "--high=-15", "--for=10m",
                "--while=defrost=off", "--after=20m")
            #expect(try root.ask("GET", "/limits").text == before)
            let bad = [
                #""instead_of":"typo""#, #""hours":"weekdays""#, #""while":{"type":"d"}"#, #""while":{"is":"on"}"#,
                #""while":{"type":"d","is":"on","low":1}"#,
                #""while":{"type":"d","is":"on","after":"1h","at_most":"1h"}"#,
                #""while":{"type":"d","is":"on","for":"1h"}"#, #""while":"d""#,
                #""while":{"type":"defrost","is":"off","after":"1d"}"#,
            ]
            for members in bad {
                #expect(
                    try root.ask("PUT", "/limits/x", #"{"type":"t","high":1,\#(members)}"#).status == 400, "\(members)")
            }
        }
    }
}
