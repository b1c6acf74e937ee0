import Foundation
import Harness
import Testing

@testable import ProgramKit

extension Serial {
    /// The detector's accuracy on recordings of single devices.
    @Suite(.tags(.waits), .timeLimit(.minutes(15))) struct RecordedDeviceTests {
        @Test(.needs(.data("recordings")))
        func recordedDevicesMeetTheAims() throws {
            let arguments = ["evaluate", "--family", "recordings", "--json", "--data", Inputs.data]
            let output = try ChildProcess.run(Programs.starling(), arguments, limit: .seconds(840)).output
            let report = try JSONSerialization.jsonObject(with: Data(output.utf8))
            func figure(_ path: String...) throws -> Double {
                let found = (["recordings"] + path).reduce(report as Any?) { ($0 as? [String: Any])?[$1] }
                return try #require((found as? NSNumber)?.doubleValue, "\(path) in \(output)")
            }
            #expect(try figure("false_alarms", "mean") <= 1)
            #expect(try figure("false_alarms", "median") <= 0.5)
            #expect(try figure("false_alarms_grave", "mean") <= 0.1)
            #expect(try figure("false_alarms_minute", "mean") <= 1.7)
            #expect(try figure("time_in_alarm") <= 0.03)
            #expect(try figure("false_silences", "mean") <= 0.9)
            #expect(try figure("events", "found") / figure("events", "known") >= 0.65)
            #expect(try figure("faults", "found") / figure("faults", "inserted") >= 0.73)
            #expect(try figure("faults", "open_at_end") / figure("faults", "lasting_found") >= 0.95)
            #expect(try figure("faults", "over_soon") / figure("faults", "open_at_end") >= 0.9)
            #expect(try figure("unattended", "false_alarms", "mean") <= 0.6)
            #expect(try figure("unattended", "false_alarms_minute", "mean") <= 1)
            #expect(try figure("unattended", "time_in_alarm") <= 0.02)
            #expect(try figure("unattended", "worst_time_in_alarm") <= 0.15)
            #expect(try figure("unattended", "faults", "found") / figure("unattended", "faults", "inserted") >= 0.8)
            let events = try figure("unattended", "events", "found")
            #expect(try events >= 7 && events > figure("baselines", "outside_everything", "events", "found"))
        }
    }
}
