import Foundation
import Harness
import Testing

@testable import ProgramKit

extension Serial {
    /// What a series' diary finds on a running node.
    @Suite(.tags(.waits), .timeLimit(.minutes(5))) struct DiaryTests: PastRecordSuite {
        private let folder: TemporaryFolder
        var place: NodeProcess.Place
        var node: NodeProcess
        private let midnight = Int(Date().timeIntervalSince1970) / Self.day * Self.day

        init() throws {
            folder = try TemporaryFolder()
            place = try Self.place(in: folder)
            node = try NodeProcess.ready(at: place)
        }

        /// - Parameters:
        ///   - days: Counted from today.
        ///   - value: Gets the day and the second of the day.
        private func readings(_ days: Range<Int>, every step: Int, _ value: (Int, Int) -> Double) -> [(Int, Double)] {
            days.flatMap { day in
                stride(from: 0, to: Self.day, by: step).map { second in
                    let noise = Double((second / step * 7 + day * day * 3) % 11) / 50
                    return (midnight + day * Self.day + second, value(day, second) + noise)
                }
            }
        }

        private func findings(_ path: String) throws -> [[String: Any]] {
            let rows = try JSONSerialization.jsonObject(with: Data(root.ask("GET", path).body)) as? [[String: Any]]
            return (rows ?? []).filter { $0["what"] as? String != "silence" }
        }

        private func kinds(of device: String, from day: Int = -4) throws -> [String?] {
            try findings("/anomalies?device_id=\(device)&from=\(midnight + day * Self.day)").map {
                ($0["finding"] as? [String: Any])?["kind"] as? String
            }
        }

        @Test mutating func aLeakIsToldWithItsDaysOverARestartAndAccepted() throws {
            func water(_ day: Int, _ second: Int) -> Double { (second < 5 * Self.hour ? 2 : 30) + (day < -4 ? 0 : 4) }
            try send("main", "flow", readings(-20 ..< -3, every: 900, water))
            try root.must("PATCH", "/devices/main/metrics/flow", #"{"unit":"l/min"}"#)
            try restart()
            try send("main", "flow", readings(-3..<0, every: 900, water))
            var alarm: [String: Any] = [:]
            try node.expect("the leak and its days") {
                alarm = try findings("/alarms").first { $0["what"] as? String == "drift" } ?? [:]
                return (alarm["days"] as? [Any])?.count == 19
            }
            let text = (alarm["finding"] as? [String: Any])?["text"] as? String
            #expect(text?.contains(/^uses \S+ l.min more at night since .*, about 5,\d00 l a day$/) == true, "\(alarm)")
            #expect((alarm["days"] as? [[String: Any]])?.count { $0["value"] as? Double ?? 0 > 4 } == 3)
            try root.must("POST", "/alarms/\(try #require(alarm["id"] as? String))/accept", "{}")
            try send("main", "flow", [(midnight, 6)])
            #expect(try root.ask("GET", "/latest?all=true").text.contains(#""result":"normal""#))
        }

        @Test func theListTellsOfTheLeakThatOutlastsABurst() throws {
            func water(_ day: Int, _ second: Int) -> Double { (second < 5 * Self.hour ? 2 : 30) + (day < -4 ? 0 : 4) }
            try send("main", "flow", readings(-20..<0, every: 900, water))
            try node.expect("the leak") { try findings("/alarms").contains { $0["what"] as? String == "drift" } }
            try send("main", "flow", [(midnight - 600, 500), (midnight - 300, 500), (midnight, 6)])
            var alarm: [String: Any] = [:]
            try node.expect("the burst, and the leak after it") {
                alarm = try findings("/alarms").first { $0["present"] != nil } ?? [:]
                return alarm["value"] as? Double == 500 && alarm["days"] != nil
            }
            let text = (alarm["finding"] as? [String: Any])?["text"] as? String
            #expect(text?.contains(/^higher at night since .*; earlier: .*500/) == true, "\(alarm)")
        }

        @Test func aHolidayIsNoFault() throws {
            // Weekends have a timetable of their own, so the closed day is always a Wednesday. The epoch was a Thursday.
            let closed = -2 - (midnight / Self.day - 1) % 7
            let dates = (closed - 1...closed + 1).map {
                "\"\(Date(timeIntervalSince1970: Double(midnight + $0 * Self.day)).ISO8601Format().prefix(10))\""
            }
            for (device, place) in [("open", "Shop"), ("closed", "Office")] {
                try root.must("PATCH", "/devices/\(device)", #"{"place":"\#(place)"}"#)
            }
            let office = try #require(try findings("/places").first { $0["path"] as? String == "Office" }?["id"])
            try root.must("PATCH", "/places/\(office)", #"{"holidays":[\#(dates.joined(separator: ","))]}"#)
            for device in ["open", "closed"] {
                try send(
                    device, "power",
                    readings(closed - 28..<closed + 2, every: 900) { day, second in
                        day != closed && (7..<17).contains(second / Self.hour) ? 15 : 2
                    })
            }
            #expect(try !kinds(of: "open", from: closed - 2).isEmpty && kinds(of: "closed", from: closed - 2).isEmpty)
        }

        @Test func trainingTeachesTheForestTheCyclesOfAllFreezers() throws {
            func compressor(run: Int, rest: Int) -> (Int, Int) -> Double {
                { (($0 + 100) * Self.day + $1) / 60 % (run + rest) < run ? 900 : 40 }
            }
            for index in 0..<6 {
                try send(
                    "old-\(index)", "power",
                    readings(-12..<0, every: 120, compressor(run: 13 + 2 * index, rest: 41 - 3 * index)))
            }
            try node.expect("a model with the forest") {
                let version = try root.must("POST", "/models/power/train")["model"] as? String
                try root.must(
                    "POST", "/models/power/activate", #"{"version":\#(version?.split(separator: "@").last ?? "")}"#)
                return try root.ask("GET", "/models/power").text.contains(#""cycles""#)
            }
            try node.expect("the owner has it") {
                try send("probe", "power", [(Int(Date().timeIntervalSince1970), 40)])
                return try root.ask("GET", "/latest?device_id=probe").text.contains(/"model":"power@(?!1")/)
            }
            try send("new", "power", readings(-6 ..< -3, every: 120, compressor(run: 20, rest: 35)))
            try send("new", "power", readings(-3..<0, every: 120, compressor(run: 25, rest: 35)))
            #expect(try kinds(of: "new") == ["run_length"])
        }
    }
}
