import Foundation
import Harness
import Telemetry
import Testing

@testable import ProgramKit

extension Serial {
    /// Compares a month's log with figures that Foundation computes from the exported readings.
    @Suite(.timeLimit(.minutes(5))) struct ReportTests {
        private struct Day: Decodable {
            let date: String
            let count: Int
            let min, mean, max, secondsBeyondLimit, secondsInGaps: Double
        }

        private struct Log: Decodable {
            struct Series: Decodable { let days: [Day] }
            let series: [Series]
        }

        /// 2025-03-01 00:00 in Berlin, where summer time began on the 30th.
        private static let (start, hour, day) = (1_740_783_600, 3_600, 86_400)
        private static let report = "/report?place=Cold%20store&month=2025-03"
        private static let markup = "=1+1 <script>alert(1)</script>"

        @Test func inTheEmbeddedStore() throws { try check(store: nil) }

        @Test(.needs(.postgres))
        func inPostgres() throws {
            let server = try PostgresServer(try #require(PostgresPrograms.found))
            try withExtendedLifetime(server) { try check(store: server.address(try server.database())) }
        }

        @Test func theNotesOfASourcePushNobodyOut() throws {
            let node = try NodeProcess.ready(at: Nodes.place(in: TemporaryFolder(), ["--time-zone", "Europe/Berlin"]))
            let time = (Self.start + Self.day) * 1_000_000
            try Database(node.place.database).execute(
                """
                WITH RECURSIVE n(i) AS (SELECT 0 UNION ALL SELECT i + 1 FROM n WHERE i < 10001)
                INSERT INTO journal (id, kind, start, finish, author, written, words)
                SELECT i, 'note', \(time) + i, \(time) + 2 * i, 'Bo', \(time), iif(i = 0, 'Loose plug', 'doubt') FROM n
                """)
            let isListed = try node.get("/report?month=2025-03&format=html").text.contains("Loose plug")
            let isCut = try node.get("/report?month=2025-03").text.contains(#""incomplete":true"#)
            #expect(isListed && isCut)
        }

        @Test func aSignedMonthStaysAndGetsAddenda() throws {
            let node = try NodeProcess.ready(at: Nodes.place(in: TemporaryFolder(), ["--time-zone", "Europe/Berlin"]))
            let wrong = Self.start + 19 * Self.day + Self.hour
            func log() throws -> [String: Any] {
                try #require(try JSONSerialization.jsonObject(with: Data(node.get(Self.report).body)) as? [String: Any])
            }
            func addenda() throws -> [String] {
                (try log()["addenda"] as? [[String: Any]] ?? []).compactMap { $0["kind"] as? String }
            }
            func figures() throws -> Data {
                try JSONSerialization.data(withJSONObject: log()["series"] ?? [], options: .sortedKeys)
            }
            try upload(to: node, wrong: wrong)
            try ask(node, "PATCH", "/devices/freezer", #"{"place":"Cold store"}"#)
            try ask(node, "PUT", "/limits/frozen", #"{"type":"t","high":-18}"#)
            let before = try figures()
            let signed = try ask(node, "POST", "/report/sign", #"{"place":"Cold store","month":"2025-03","by":"Anna"}"#)
            let (digest, file) = (
                try #require(signed.firstMatch(of: /"digest":"(\w{64})"/)).1,
                try node.get(Self.report + "&format=signed").body
            )
            try ask(node, "PUT", "/limits/frozen", #"{"type":"t","high":0}"#)
            try ask(node, "PATCH", "/devices/freezer", #"{"place":"Yard"}"#)
            #expect(try addenda().filter { $0 != "alarm" } == [])
            try ask(
                node, "POST", "/history/strike",
                #"{"device_id":"freezer","type":"t","from":\#(wrong),"to":\#(wrong),"reason":"Loose plug"}"#)
            #expect(try addenda().filter { $0 != "alarm" } == ["strike", "day"])
            try ask(node, "DELETE", "/devices/freezer", "")
            #expect(try addenda().contains("deletion") && figures() == before)
            let page = try node.get(Self.report + "&format=html").text
            #expect(page.contains(digest) && page.contains("Signed by Anna"))
            #expect(try node.get(Self.report + "&format=signed").body == file)
        }

        @Test func onlyAChangeThatIsDatedBackAltersThePast() throws {
            let node = try NodeProcess.ready(at: Nodes.place(in: TemporaryFolder(), ["--time-zone", "Europe/Berlin"]))
            func isWarm() throws -> Bool { try node.get(Self.report).text.contains(#""seconds_beyond_limit":12600"#) }
            try upload(to: node, wrong: 0)
            try ask(node, "PATCH", "/devices/freezer", #"{"place":"Cold store"}"#)
            try ask(node, "PUT", "/limits/frozen", #"{"type":"t","high":-18}"#)
            try ask(node, "PATCH", "/devices/freezer/metrics/t", #"{"holds_for":"1s","valid":{"high":-15}}"#)
            #expect(try isWarm())
            try ask(node, "PUT", "/limits/frozen?since=\(Self.start)&reason=Typo", #"{"type":"t","high":0}"#)
            #expect(try !isWarm() && node.get(Self.report).text.contains("Typo"))
            let id = try #require(try node.get("/changes").text.firstMatch(of: /"id":"(\d+)"/)).1
            try ask(node, "POST", "/changes/\(id)/undo", "{}")
            #expect(try isWarm())
        }

        @Test func aLimitWatchesADaysUse() throws {
            let now = Int(Date().timeIntervalSince1970)
            // There it is between noon and one.
            let ahead = 12 - now % Self.day / Self.hour
            let zone = "Etc/GMT\(ahead > 0 ? "-" : "+")\(abs(ahead))"
            let node = try NodeProcess.ready(at: Nodes.place(in: TemporaryFolder(), ["--time-zone", zone]))
            let messages = (-48...0).map {
                #"{"device_id":"main","timestamp":\#((now / Self.hour + $0) * Self.hour),"metrics":[{"type":"kwh","value":\#(900 + 2 * $0)}]}"#
            }
            try ask(node, "POST", "/data", "[\(messages.joined(separator: ","))]")
            _ = try node.waitForLedger { $0.pending == 0 }
            try ask(node, "PATCH", "/devices/main/metrics/today", #"{"formula":{"operation":"day_use","of":["kwh"]}}"#)
            try ask(node, "PUT", "/limits/budget", #"{"type":"today","high":20,"for":"0s"}"#)
            try node.expect("the alarm") { try node.get("/alarms").text.contains(#""value":24,"#) }
        }

        @Test func aLateIntervalCountsForTheDaysUse() throws {
            let now = Int(Date().timeIntervalSince1970)
            let ahead = 12 - now % Self.day / Self.hour
            let zone = "Etc/GMT\(ahead > 0 ? "-" : "+")\(abs(ahead))"
            let node = try NodeProcess.ready(at: Nodes.place(in: TemporaryFolder(), ["--time-zone", zone]))
            try ask(node, "POST", "/data", SetupClient.message("main", now - 4 * Self.hour, [("kwh", 0)]))
            _ = try node.waitForLedger { $0.pending == 0 }
            try ask(node, "PATCH", "/devices/main/metrics/kwh", #"{"measures":"interval"}"#)
            try ask(node, "PATCH", "/devices/main/metrics/today", #"{"formula":{"operation":"day_use","of":["kwh"]}}"#)
            for (hours, use) in [([-3, -1], 4), ([-2], 6)] {
                let messages = hours.map { SetupClient.message("main", now + $0 * Self.hour, [("kwh", 2)]) }
                try ask(node, "POST", "/data", "[\(messages.joined(separator: ","))]")
                try node.expect("a use of \(use)") {
                    try node.get("/latest?type=today&all=true").text.contains(#""value":\#(use),"#)
                }
            }
        }

        private func check(store: String?) throws {
            var place = try Nodes.place(in: TemporaryFolder(), ["--time-zone", "Europe/Berlin"])
            if let store { place.store = store }
            let node = try NodeProcess.ready(at: place)
            let wrong = Self.start + 19 * Self.day
            try upload(to: node, wrong: wrong)
            try ask(node, "PATCH", "/devices/freezer", #"{"name":"\#(Self.markup)","place":"Cold store/North"}"#)
            try ask(node, "PUT", "/limits/frozen", #"{"type":"t","high":-18}"#)
            try ask(node, "POST", "/notes", #"{"device_id":"freezer","at":\#(wrong),"text":"\#(Self.markup)"}"#)
            let strike = try ask(
                node, "POST", "/history/strike",
                #"{"device_id":"freezer","type":"t","from":\#(wrong),"to":\#(wrong),"reason":"Loose plug"}"#)
            let days = try compare(node)
            #expect(days.map(\.count).suffix(3) == [1_440, 1_380, 1_440] && days.allSatisfy { $0.max < 0 })
            #expect(days.map(\.secondsBeyondLimit).suffix(3) == [1_800, 12_600, 0])
            #expect(days.map(\.secondsInGaps).filter { $0 > 0 } == [3_600, 10_800])
            let page = try node.get(Self.report + "&format=html").text
            #expect(page.contains("One reading was struck out: 850") && page.contains("Loose plug"))
            #expect(page.contains("=1+1 &lt;script&gt;") && !page.contains("<script"))
            let sheet = try node.get(Self.report + "&format=csv&locale=de-DE").text
            #expect(sheet.contains(/;2025-03-30;1380;-22;-\d+,\d+;/) && !sheet.contains(/(?m)(^|;)"?=1/))
            let id = try #require(strike.firstMatch(of: /"id":"(\w+)"/)).1
            try ask(node, "DELETE", "/history/strike/\(id)", "")
            #expect(try compare(node).map(\.max).max() == 850)
            #expect(try node.get(Self.report + "&format=html").text.contains("Taken back by"))
            try Nodes.stop(node)
        }

        /// A reading a minute, with a gap over a midnight, a warm night when the clocks change, and a day that comes late.
        private func upload(to node: NodeProcess, wrong: Int) throws {
            var random = SeededGenerator(seed: 1)
            let gap = 10 * Self.day - Self.hour..<10 * Self.day + 3 * Self.hour
            let warm = 29 * Self.day - Self.hour / 2..<29 * Self.day + 7 * Self.hour / 2
            let all = stride(from: -Self.hour, to: 31 * Self.day + Self.hour, by: 60).filter { !gap.contains($0) }
            for seconds in [all.filter { $0 / Self.day != 14 }, all.filter { $0 / Self.day == 14 }] {
                let messages = seconds.map { second in
                    let value = (warm.contains(second) ? -12 : -22) + (100 * random.drawUnit()).rounded() / 100
                    let time = Self.start + second
                    return
                        #"{"device_id":"freezer","timestamp":\#(time),"metrics":[{"type":"t","value":\#(time == wrong ? 850 : value)}]}"#
                }
                try ask(node, "POST", "/data", "[\(messages.joined(separator: ","))]")
            }
            _ = try node.waitForLedger { $0.pending == 0 }
        }

        private func compare(_ node: NodeProcess) throws -> [Day] {
            let decoder = JSONDecoder()
            decoder.keyDecodingStrategy = .convertFromSnakeCase
            let days = try #require(try decoder.decode(Log.self, from: Data(node.get(Self.report).body)).series.first)
                .days
            let export = try node.get("/history?device_id=freezer&type=t&format=csv&from=\(Self.start - Self.day)").text
            let readings = try export.split(whereSeparator: \.isNewline).dropFirst().map { row in
                let cells = row.split(separator: ",").map(String.init)
                return (time: try Date(cells[0], strategy: .iso8601), value: try #require(Double(cells[1])))
            }
            let date = Date.ISO8601FormatStyle(timeZone: try #require(TimeZone(identifier: "Europe/Berlin"))).year()
                .month().day()
            let byDay = Dictionary(grouping: zip(readings, readings.dropFirst())) { $0.0.time.formatted(date) }
            #expect(days.map(\.date) == byDay.keys.filter { $0.hasPrefix("2025-03") }.sorted())
            for day in days {
                let pairs = byDay[day.date] ?? []
                let values = pairs.map(\.0.value)
                let beyond = pairs.filter { $0.0.value > -18 }.map { $1.time.timeIntervalSince($0.time) }.reduce(0, +)
                #expect(day.count == values.count && day.min == values.min() && day.max == values.max(), "\(day)")
                // The reading before a gap holds for one minute.
                let held = pairs.map { $1.time.timeIntervalSince($0.time) }.map { $0 > 300 ? 60 : $0 }
                #expect(abs(day.mean - zip(values, held).map(*).reduce(0, +) / held.reduce(0, +)) < 1e-9, "\(day)")
                #expect(day.secondsBeyondLimit == beyond, "\(day)")
            }
            return days
        }

        @discardableResult
        private func ask(_ node: NodeProcess, _ method: String, _ path: String, _ body: String) throws -> String {
            let answer = try HTTPConnection(port: node.port).ask(
                method, path, headers: [("Content-Type", "application/json")], body: Array(body.utf8))
            try #require(answer.status < 300, "\(path): \(answer.text)")
            return answer.text
        }
    }
}
