import Foundation
import Harness
import Testing

extension ProgramTests {
    /// Devices with many metrics.
    @Suite(.timeLimit(.minutes(10))) struct MachineTests {
        private static let data = ProcessInfo.processInfo.environment["STARLING_DATA"]

        @Test(.enabled(if: data != nil, "SKIPPED: set STARLING_DATA to a folder with machines"))
        func recordedMachinesMeetTheAims() throws {
            let arguments = ["evaluate", "--family", "machines", "--json", "--list", "--data", try #require(Self.data)]
            let output = try ChildProcess.run(Programs.starling(), arguments, limit: .seconds(500)).output
            let report = try JSONSerialization.jsonObject(with: Data(output.utf8)) as? [String: [String: [String: Any]]]
            let sets = try #require(report?["machines"])
            func figure(_ set: String, _ name: String) -> Double {
                (sets[set]?[name] as? NSNumber)?.doubleValue ?? .nan
            }
            func sum(_ part: (String) -> Double) -> Double {
                ["servers-asd", "servers-smd", "water-net"].map(part).reduce(0, +)
            }
            let falseOnes = sum { figure($0, "false_per_device_week") * figure($0, "device_weeks") }
            #expect(sum { figure($0, "found") } >= 52)
            #expect(falseOnes / sum { figure($0, "device_weeks") } <= 1.8)
            #expect(figure("ev-packs", "alerts_per_device_week") <= 0.6)
            let cell = (sets["ev-packs"]?["list"] as? [[String: Any]])?.first {
                $0["metric"] as? String == "voltage[82]"
            }
            #expect(cell?["start"] as? String ?? "never" < "2019-07-21", "14 days before the record ends")
        }

        @Test func anOwnerTellsMoreForecastsThanFitInOneAnswer() throws {
            let node = try NodeProcess.ready(at: ProgramTests.place(in: TemporaryFolder()))
            let (client, now) = (SetupClient(port: node.port), Int(Date().timeIntervalSince1970))
            try client.must("PUT", "/limits/full", #"{"type":"disk","high":90}"#)
            for step in (0..<20).reversed() {
                let metrics = (0..<5_010).map { #"{"type":"disk[\#($0)]","value":\#(80 - step)}"# }.joined(
                    separator: ",")
                for device in ["a", "b"] {
                    let message =
                        #"{"device_id":"\#(device)","timestamp":\#(now - step * 21_600),"metrics":[\#(metrics)]}"#
                    try client.must("POST", "/data", message)
                }
            }
            try node.expect("an alarm for each", within: .seconds(180)) {
                try ["a", "b"].allSatisfy {
                    try node.get("/alarms?device_id=\($0)&format=csv").text.components(separatedBy: ",forecast,").count
                        == 5_011
                }
            }
        }
    }
}
