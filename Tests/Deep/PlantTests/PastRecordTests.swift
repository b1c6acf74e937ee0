import Foundation
import Harness
import Testing

@testable import ProgramKit

extension Serial {
    /// What changes a past day leaves a line, and the log, the summaries and the charts give one answer.
    @Suite(.tags(.waits), .timeLimit(.minutes(5))) struct PastRecordTests: PastRecordSuite {
        private let folder: TemporaryFolder
        var place: NodeProcess.Place
        var node: NodeProcess

        init() throws {
            folder = try TemporaryFolder()
            place = try Self.place(in: folder)
            node = try NodeProcess.ready(at: place)
        }

        @Test func aCorrectedValueAtAStruckTimeCounts() throws {
            try send("a", "t", hourly { Double($0 % 5) })
            let (from, to) = (Self.start + Self.day, Self.start + 2 * Self.day)
            try root.must(
                "POST", "/history/strike",
                #"{"device_id":"a","type":"t","from":\#(from),"to":\#(to),"reason":"Offset"}"#)
            #expect(try summed("count", "a") == [24, 24])
            try send("a", "t", Array(hourly { Double(($0 + 1) % 5) }[24..<48]))
            #expect(try summed("count", "a") == [24, 24, 24] && logged("count").prefix(3) == [24, 24, 24])
            let points = try list("points", of: "/history?device_id=a&type=t&from=\(from)&to=\(to)")
            #expect(points.map { $0["value"] as? Int } == (25..<49).map { $0 % 5 })
        }

        private func strike(_ device: String, hour: Int) throws -> String {
            let time = Self.start + hour * Self.hour
            let body = #"{"device_id":"\#(device)","type":"t","from":\#(time),"to":\#(time),"reason":"Loose"}"#
            return try #require(try root.must("POST", "/history/strike", body)["id"] as? String)
        }

        private func replace(_ old: String, by new: String, day: Int) throws {
            try root.must("POST", "/devices/\(old)/replace", #"{"by":"\#(new)","at":\#(Self.start + day * Self.day)}"#)
        }

        @Test func aStrikeOutlastsItsFormulaAndYieldsToACorrectedOperand() throws {
            for type in ["t", "u"] { try send("a", type, [(Self.start - Self.hour, 1)]) }
            try root.must("PATCH", "/devices/a/metrics/x", #"{"formula":{"operation":"difference","of":["t","u"]}}"#)
            let rows = hourly(days: 2) { $0 % 24 == 5 ? 90 : 5 }.map {
                SetupClient.message("a", $0, [("t", $1), ("u", 1)])
            }
            try root.must("POST", "/data", "[\(rows.joined(separator: ","))]")
            try node.expect("the derived readings") {
                try root.ask("GET", "/history?device_id=a&type=x&\(Self.march)").text.ranges(of: ":89").count == 2
            }
            let ids = try [5, 29].map { try strike("a", hour: $0) }
            try send("a", "t", [(Self.start + 5 * Self.hour, 7)])
            try node.expect("the corrected result") { try summed("max", "a", "x") == [6, 4] }
            try root.must("PATCH", "/devices/a/metrics/x", #"{"formula":null}"#)
            #expect(try summed("max", "a", "x") == [6, 4] && corrections().count { $0 == "strike" } == 2)
            try root.must("DELETE", "/history/strike/\(ids[1])")
            #expect(try summed("max", "a", "x") == [6, 89])
        }

        @Test func anOldStrikeOnANewOperandLeavesTheEarlierResults() throws {
            for type in ["t", "u", "v"] { try send("a", type, [(Self.start - Self.hour, 1)]) }
            try root.must("PATCH", "/devices/a/metrics/x", #"{"formula":{"operation":"sum","of":["u","v"]}}"#)
            let rows = hourly(days: 1) { _ in 5 }.map { SetupClient.message("a", $0, [("t", $1), ("u", 1), ("v", 2)]) }
            try root.must("POST", "/data", "[\(rows.joined(separator: ","))]")
            try node.expect("the derived readings") {
                try root.ask("GET", "/history?device_id=a&type=x&\(Self.march)").text.ranges(of: #""value":3"#).count
                    == 24
            }
            _ = try strike("a", hour: 5)
            let before = try logged("count")
            try root.must("PATCH", "/devices/a/metrics/x", #"{"formula":{"operation":"sum","of":["t","u"]}}"#)
            #expect(try summed("count", "a", "x") == [24] && logged("count") == before)
        }

        @Test func aFirstFormulaGivesNoResultOfAReadingThatWasStruckBefore() throws {
            let rows = hourly(days: 1) { $0 == 5 ? 900 : 5 }.map {
                SetupClient.message("a", $0, [("t", $1), ("u", 1)])
            }
            try root.must("POST", "/data", "[\(rows.joined(separator: ","))]")
            try send("a", "u", [(Self.start + Self.day, 1)])
            _ = try strike("a", hour: 5)
            try root.must("PATCH", "/devices/a/metrics/x", #"{"formula":{"operation":"difference","of":["t","u"]}}"#)
            try root.must("POST", "/data", "[\(rows.joined(separator: ","))]")
            try node.expect("the derived readings") {
                try root.ask("GET", "/history?device_id=a&type=x&\(Self.march)").text.ranges(of: #""value":4"#).count
                    >= 23
            }
            #expect(try summed("max", "a", "x").first == 4)
        }

        @Test func aReplacedSensorKeepsItsErrorsUnitsAndStrikes() throws {
            let values = [5: 50.0, 9: -127]
            try send("old", "t", hourly(days: 2) { values[$0] ?? ($0 < 24 ? 4 : 41) })
            try send("new", "t", hourly { _ in 280 }.suffix(24))
            for (device, unit) in ["old": "°C", "new": "K"] {
                try root.must("PATCH", "/devices/\(device)/metrics/t", #"{"unit":"\#(unit)"}"#)
            }
            try root.must(
                "PATCH", "/devices/old/metrics/t?since=\(Self.start + Self.day)&reason=Typo", #"{"unit":"°F"}"#)
            try replace("old", by: "new", day: 2)
            _ = try strike("new", hour: 5)
            #expect(try summed("max", "new") == [277.15, 278.15, 280] && summed("max", "old") == [4, 41])
            #expect(try summed("count", "new") == [22, 24, 24] && logged("count").contains(22))
        }

        @Test func aStrikeInAReplacedSensorsTimeTakesOnlyItsOwnResults() throws {
            for type in ["t", "u"] { try send("old", type, [(Self.start - Self.hour, 1)]) }
            try root.must("PATCH", "/devices/old/metrics/x", #"{"formula":{"operation":"difference","of":["t","u"]}}"#)
            let rows = hourly(days: 2) { _ in 5 }.map { SetupClient.message("old", $0, [("t", $1), ("u", 1)]) }
            try root.must("POST", "/data", "[\(rows.joined(separator: ","))]")
            try node.expect("the derived readings") {
                try root.ask("GET", "/history?device_id=old&type=x&\(Self.march)").text.ranges(of: #""value":4"#).count
                    == 48
            }
            for type in ["t", "u"] { try send("new", type, [(Self.start + 2 * Self.day, 1)]) }
            try replace("old", by: "new", day: 2)
            let id = try strike("new", hour: 5)
            #expect(try ["new", "old"].map { try summed("count", $0, "x").prefix(2) } == [[23, 24], [23, 24]])
            #expect(try root.ask("GET", "/history/strike?device_id=new").text.ranges(of: "Loose").count == 1)
            try root.must("DELETE", "/history/strike/\(id)")
            #expect(try summed("count", "old", "x") == [24, 24])
        }

        @Test func aGapGoesOnOverAChangeOfUnit() throws {
            try send(
                "a", "t", hourly { Double($0 % 2) + 3 }.filter { !(30..<50).contains(($0.0 - Self.start) / Self.hour) })
            try root.must("PATCH", "/devices/a/metrics/t", #"{"unit":"°C"}"#)
            try root.must(
                "PATCH", "/devices/a/metrics/t?since=\(Self.start + 40 * Self.hour)&reason=Typo", #"{"unit":"°F"}"#)
            let gaps = try root.ask(
                "GET", "/history/gaps?device_id=a&type=t&from=\(Self.start)&to=\(Self.start + 60 * Self.hour)")
            #expect(gaps.text.matches(of: /-(\d\dT\d\d)/).map(\.1) == ["02T06", "02T16", "02T16", "03T02"])
        }

        @Test func summariesAndChartsUseTheSettingsOfTheirTime() throws {
            try send("a", "t", hourly { $0 == 30 ? 50 : 4 })
            let later = #"{"valid":{"high":20},"holds_for":"30m"}"#
            func gapsCount() throws -> Int {
                try root.ask(
                    "GET", "/history/gaps?device_id=a&type=t&from=\(Self.start)&to=\(Self.start + 2 * Self.day)"
                ).text.ranges(of: "from").count
            }
            func marksErrors() throws -> Bool {
                try root.ask("GET", "/history?device_id=a&type=t&\(Self.march)").text.contains(#""error":true"#)
            }
            try root.must("PATCH", "/devices/a/metrics/t", later)
            #expect(try summed("max", "a") == [4, 50, 4] && logged("max") == [4, 50, 4])
            #expect(try gapsCount() == 0 && !marksErrors())
            try root.must(
                "PATCH", "/devices/a/metrics/t?since=\(Self.start + Self.day)&reason=Typo",
                #"{"valid":{"high":21},"holds_for":"20m"}"#)
            #expect(try summed("max", "a") == [4, 4, 4] && logged("max") == [4, 4, 4])
            #expect(try gapsCount() == 23 && marksErrors())
        }

        @Test func aMeterThatChangesItsUnitHasItsUse() throws {
            try send("m", "e", hourly { $0 < 36 ? Double(900_000 + 2_000 * $0) : Double(900 + 2 * $0) })
            try root.must("PATCH", "/devices/m/metrics/e", #"{"unit":"Wh","measures":"total"}"#)
            try root.must(
                "PATCH", "/devices/m/metrics/e?since=\(Self.start + 36 * Self.hour)&reason=Firmware", #"{"unit":"kWh"}"#
            )
            #expect(try logged("use") == [48_000, 22_000, 24, 46])
            #expect(try summed("use", "m", "e") == [48, 46, 46])
            let units = try list("periods", of: "/history?device_id=m&type=e&every=1d&\(Self.march)").map {
                $0["unit"] as? String
            }
            #expect(units == ["Wh", nil, nil])
        }

        @Test func anIntervalOf85IsUse() throws {
            try send("m", "e", hourly { $0 == 60 ? 85 : 1 })
            try root.must("PATCH", "/devices/m/metrics/e", #"{"measures":"interval"}"#)
            #expect(try summed("use", "m", "e") == [24, 24, 108] && logged("use").prefix(3) == [24, 24, 108])
        }

        @Test mutating func aStruckSetPointGivesNoDerivedValueUntilTheNext() throws {
            let first = Int(Date().timeIntervalSince1970) - 600
            func errors() throws -> [Int?] {
                try list("points", of: "/history?device_id=a&type=error").map { $0["value"] as? Int }
            }
            func newest() throws -> Int? {
                let text = try root.ask("GET", "/latest?device_id=a&type=error").text
                return text.firstMatch(of: /"value":(-?\d+)/).flatMap { Int($0.1) }
            }
            try send("a", "t", [(first - 10, 21)])
            try send("a", "set", [(first, 200)])
            try root.must("PATCH", "/devices/a/metrics/set", #"{"holds_for":"change"}"#)
            try root.must(
                "PATCH", "/devices/a/metrics/error", #"{"formula":{"operation":"difference","of":["t","set"]}}"#)
            try send("a", "t", [(first + 10, 21), (first + 20, 22)])
            #expect(try newest() == -178)
            try root.must(
                "POST", "/history/strike",
                #"{"device_id":"a","type":"set","from":\#(first),"to":\#(first),"reason":"Typo"}"#)
            try send("a", "t", [(first + 30, 23)])
            try restart()
            try send("a", "t", [(first + 40, 24)])
            #expect(try newest() == -178 && errors() == [])
            try send("a", "set", [(first + 45, 20)])
            try send("a", "t", [(first + 50, 25)])
            #expect(try newest() == 5 && errors().last == 5)
        }

        @Test func aManagerCannotUndoWhatWasDatedBack() throws {
            try send("a", "t", hourly { _ in 1 })
            try root.must("PATCH", "/devices/a", #"{"place":"North"}"#)
            let invited = try root.must("POST", "/people", #"{"name":"Anna","role":"operator","places":["North"]}"#)
            let link = try #require(invited["invitation"] as? String)
            let anna = try #require(try SetupClient(port: node.port).signIn(at: link, "password=correct+horse"))
            for (high, dating, status) in [(8, "", 200), (9, "?since=\(Self.start)&reason=Typo", 403)] {
                try root.must(
                    "PUT", "/limits/cold" + dating, #"{"type":"t","place":"North","high":\#(high),"for":"5m"}"#)
                let id = try #require(try root.ask("GET", "/changes").text.firstMatch(of: /"id":"(\d+)"/)).1
                #expect(try anna.ask("POST", "/changes/\(id)/undo", "{}").status == status)
            }
            let page = try root.ask("GET", "/report?month=2025-03&format=html&language=de").text
            #expect(page.contains("Grenzwert cold: – → über 9 für 5 min (t, North)") && !page.contains("limit cold"))
        }

        @Test func aNewPlaceWithAFormerNameHasItsOwnSignature() throws {
            for device in ["a", "b"] { try send(device, "t", hourly { _ in 1 }) }
            try root.must("PATCH", "/devices/a", #"{"place":"North"}"#)
            let first = try root.must("POST", "/report/sign", #"{"place":"North","month":"2025-03"}"#)
            let id = try #require(try root.ask("GET", "/places").text.firstMatch(of: /"id":"([^"]+)"/)).1
            try root.must("PATCH", "/places/\(id)", #"{"name":"Old north"}"#)
            try root.must("PATCH", "/devices/b", #"{"place":"North"}"#)
            let second = try root.must("POST", "/report/sign", #"{"place":"North","month":"2025-03"}"#)
            for (place, own) in [("Old+north", first), ("North", second)] {
                let signed = try root.must("GET", "/report?month=2025-03&place=\(place)")["signed"] as? [String: Any]
                #expect(signed?["digest"] as? String == own["digest"] as? String && signed != nil)
            }
        }
    }
}
