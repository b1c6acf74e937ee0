import Foundation
import Harness
import Telemetry
import Testing

@testable import ProgramKit

extension Serial {
    /// Recordings sent by `starling simulate --replay`.
    @Suite(.tags(.alone), .timeLimit(.minutes(2))) struct ReplayTests {
        private func replay(
            _ file: String, device: String, type: String, to node: NodeProcess
        ) throws -> ChildProcess.Result {
            try ChildProcess.run(
                try Programs.starling(),
                [
                    "simulate", "--replay", file, "--device", device, "--type", type, "--server",
                    "http://127.0.0.1:\(node.port)",
                ])
        }

        @Test func everyDistinctRowIsStored() throws {
            let folder = try TemporaryFolder()
            let place = try Nodes.place(in: folder)
            var lines = ["timestamp,value"]
            var expected = KeySum()
            for row in 0..<5_000 {
                // Every tenth row is duplicated. Every seventh has a second value at the same timestamp.
                let time = Instant(microseconds: 1_577_836_800_000_000 + Int64(row) * 60_000_000)
                let values = row % 7 == 0 ? [Double(row), Double(row) + 0.5] : [Double(row)]
                for value in values {
                    let line = "\(time),\(value)"
                    lines += row % 10 == 0 ? [line, line] : [line]
                    expected.add(device: "greenhouse", metric: "lux", time: time.microseconds, value: value)
                }
            }
            let file = try folder.write(lines.joined(separator: "\n") + "\n", to: "rows.csv")
            let node = try NodeProcess.ready(at: place)
            let result = try replay(file, device: "greenhouse", type: "lux", to: node)
            #expect(result.exit == .code(0), "\(result.errors)")
            let ledger = try node.waitForLedger { $0.pending == 0 }
            #expect(ledger.accepted == lines.count - 1)
            #expect(ledger.stored == expected.count)
            #expect(ledger.duplicates == lines.count - 1 - expected.count)
            try Nodes.stop(node)
            #expect(try Database(place.database).keys() == expected)
        }

        private struct Episode: Decodable {
            let start: String
            let peak: String
        }

        @Test(.needs(.data("nab")))
        func aRecordedFailureRaisesAnAlarmWhereItsLabelsSay() throws {
            let data = Inputs.data
            let name = "realKnownCause/ambient_temperature_system_failure.csv"
            let folder = try TemporaryFolder()
            let place = try Nodes.place(in: folder)
            let node = try NodeProcess.ready(at: place)
            let rows = try String(contentsOfFile: "\(data)/nab/data/\(name)", encoding: .utf8).split(separator: "\n")
            let result = try replay("\(data)/nab/data/\(name)", device: "office", type: "temperature", to: node)
            #expect(result.exit == .code(0), "\(result.errors)")
            let ledger = try node.waitForLedger { $0.pending == 0 }
            #expect(ledger.stored == Set(rows.dropFirst()).count)

            let labels = try Data(contentsOf: URL(filePath: "\(data)/nab/labels/combined_windows.json"))
            let windows = try #require(JSONDecoder().decode([String: [[String]]].self, from: labels)[name])
            try #require(!windows.isEmpty)
            let answer = try node.get("/anomalies?from=2013-01-01T00:00:00Z&to=2015-01-01T00:00:00Z&limit=1000")
            let episodes = try JSONDecoder().decode([Episode].self, from: Data(answer.body))
            // Both are UTC ISO 8601 timestamps to the second, so string order is time order.
            let alarms = episodes.flatMap { [$0.start, $0.peak] }.map { String($0.prefix(19)) }
            let caught = windows.filter { window in
                let bounds = window.map { $0.replacing(" ", with: "T").prefix(19) }
                return alarms.contains { bounds[0] <= $0 && $0 <= bounds[1] }
            }
            #expect(!caught.isEmpty, "\(episodes.count) episodes, none within \(windows)")
            try Nodes.stop(node)
        }
    }
}
