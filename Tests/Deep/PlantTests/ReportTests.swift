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
                #expect(abs(day.mean - values.reduce(0, +) / Double(values.count)) < 1e-9, "\(day)")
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
