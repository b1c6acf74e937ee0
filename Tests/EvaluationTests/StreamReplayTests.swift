import Evaluation
import Telemetry
import Testing

/// The replay of one series through the detector.
@Suite struct StreamReplayTests {
    @Test func aReplayIsTheSameEachTime() throws {
        var generator = SeededGenerator(seed: 4)
        let values = (0..<600).map { _ in generator.drawUnit() }
        let series = try LabelledSeries(
            name: "s", times: (0..<600).map { Instant(microseconds: 60_000_000 * ($0 == 400 ? 300 : $0)) },
            values: values, windows: [])
        let replay = StreamReplay(series, seed: 3)
        #expect(replay == StreamReplay(series, seed: 3))
        #expect(replay.scores.count == 600)
        #expect(replay.scores.prefix(256).allSatisfy { $0 == 0 })
    }
}
