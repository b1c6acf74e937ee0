import Evaluation
import Telemetry
import Testing

/// The simple rules, the glitches and the gaps, which make the detector's figures comparable.
@Suite struct BaselineRuleTests {
    private static let event = NodeReplayTests.time(29_990)...NodeReplayTests.time(30_800)

    private static func device(events: [ClosedRange<Instant>]) throws -> RecordedDevice {
        RecordedDevice.devices(of: [try DeviceTrialTests.recording(events: events)])[0]
    }

    @Test(arguments: SimpleBaseline.allCases) func eachRuleFindsAGrossEvent(baseline: SimpleBaseline) throws {
        let device = try Self.device(events: [Self.event])
        let figures = RecordingFigures([DeviceTrial.run(device, on: baseline.replay(of: device), seed: 1)], seed: 1)
        #expect(figures.events.found == 1 && figures.timeInAlarm < 0.1)
    }

    @Test func glitchesAddCodesAWarmStartAndGaps() throws {
        let clean = try Self.device(events: [])
        let device = Glitches.added(to: clean, seed: 1)
        let (before, after) = (clean.recordings[0], device.recordings[0])
        #expect(device == Glitches.added(to: clean, seed: 1) && after.usual == before.usual)
        #expect(after.values.count { [-127, 85, 65_535, -999].contains($0) } >= 5)
        #expect(after.values[0] > before.values[0] + 4 * before.usual.width)
        #expect(after.times.count < before.times.count && after.quiet.length < before.quiet.length)
    }

    @Test func aGapIsNoQuietTime() throws {
        let rows = Array(0...100) + Array(400...500)
        let recording = try Recording(
            name: "gap", times: rows.map(NodeReplayTests.time), values: NodeReplayTests.values(rows.count), events: [])
        #expect(recording.quiet.length == 200 * NodeReplayTests.minute)
    }
}
