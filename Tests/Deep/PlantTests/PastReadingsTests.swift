import Foundation
import Harness
import Testing

@testable import ProgramKit

extension Serial {
    @Suite(.tags(.alone), .timeLimit(.minutes(3))) struct PastReadingsTests {
        @Test func historyTeachesAndShowsItsFaultsWithoutAlarms() async throws {
            let plant = try await Plant(isLive: true)
            let now = Int(Date.now.timeIntervalSince1970)
            func write(_ device: String, _ rows: some Sequence<(time: Int, value: Double)>) throws {
                let lines = rows.map { "t,host=\(device),sensor=inlet value=\($0.value) \($0.time)\n" }
                try #require(try plant.ask("POST", "/write", lines.joined()) == 204)
            }
            // The second fault lies within the hour that a restarted alert sender reads from the store.
            let faults = [-90_000 ..< -86_400, -3_300 ..< -2_400]
            let rows = stride(from: -6 * Plant.day, to: -1_000, by: 300).map { second in
                (time: now + second, value: (faults.contains { $0.contains(second) } ? 24 : 4) + 0.4 * plant.noise())
            }
            try write("lines", rows.prefix(256))
            try plant.wait("the family's model") { try plant.node.get("/models/t").status == 200 }
            try write("lines", rows.dropFirst(256))
            let folder = try TemporaryFolder()
            let file = try folder.write(rows.reversed().map { "\($0.time),\($0.value)\n" }.joined(), to: "file.csv")
            let result = try ChildProcess.run(
                try Programs.starling(),
                ["import", "--url", "127.0.0.1:\(plant.node.port)", "--type", "t[inlet]", file])
            try #require(result.exit == .code(0), "\(result.errors)")
            _ = try plant.node.waitForLedger { $0.pending == 0 }
            try plant.restart()
            for device in ["lines", "file"] {
                #expect(try plant.episodes(of: device).map(\.model) == ["t@1", "t@1"])
                try write(device, [(now, -3)])
                try plant.wait("the live fault") { plant.messages(of: device) == ["start"] }
                let alarm = try plant.onlyAlarm(of: device) { $0.end == nil }
                #expect(alarm.value == -3 && alarm.times == 1 && alarm.usual.count == 1)
            }
            await plant.receiver.close()
        }
    }
}
