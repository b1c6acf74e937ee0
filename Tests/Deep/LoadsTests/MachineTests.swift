import Foundation
import Harness
import Testing

@testable import ProgramKit

extension Serial {
    /// Devices with many metrics.
    @Suite(.timeLimit(.minutes(10))) struct MachineTests {
        @Test func anOwnerTellsMoreForecastsThanFitInOneAnswer() throws {
            let node = try NodeProcess.ready(at: Nodes.place(in: TemporaryFolder()))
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
