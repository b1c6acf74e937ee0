import Campaign
import Simulation
import Telemetry
import Testing

@Suite struct PausesTests {
    @Test(arguments: [
        ("hide", "idle", 16, true), ("hide", "idle", 45, false), ("delete", "idle", 16, false),
        ("hide", "unanswered", 16, false), ("hide", "unanswered", 25, false), ("hide", "unanswered", 36, true),
    ])
    func onlyADeviceThatDidNotTryMayBeHidden(decision: String, device: String, second: Int, isExcused: Bool) {
        let lines = [
            ("accepted", "idle", 0), ("accepted", "unanswered", 0), ("sent", "unanswered", 2), ("sent", "idle", 20),
            ("accepted", "unanswered", 2),
        ]
        let record = lines.map { "\($0)\t\($1)\tt\t\($2)000000\t1\n" }.joined()
        let row = Checks.AuditRow(
            decision: decision, device: DeviceID(device), token: 1, time: "1970-01-01T00:00:\(second).5+00:00")
        #expect((Pauses(record).excusing(row).device == nil) == isExcused)
    }
}
