import Foundation
import Harness
import Testing

@testable import ProgramKit

extension Serial {
    /// The detector's accuracy on recordings of machines with many metrics.
    @Suite(.timeLimit(.minutes(10))) struct RecordedMachineTests {
        @Test(.needs(.data("machines")))
        func recordedMachinesMeetTheAims() throws {
            let arguments = ["evaluate", "--family", "machines", "--json", "--list", "--data", Inputs.data]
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
    }
}
