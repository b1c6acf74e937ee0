import Core
import Detection
import Foundation
import Ports
import Telemetry
import Testing

@Suite struct BaselineTests {
    private static let day = 86_400
    private static let india = LocalClock(first: 19_800_000_000)

    private static func time(_ second: Int) -> Instant {
        Instant(microseconds: Int64(20_000 * day + second) * 1_000_000)
    }

    /// Learns a series with noise of ±0.3.
    /// - Returns: its spans, and the share of its readings inside them.
    private func learn(
        for length: Int, every step: Int = 300, _ shape: (Int) -> Double
    ) -> (spans: [UsualSpan], inside: Double) {
        var random = SeededGenerator(seed: 1)
        var state = DetectorState()
        state.use(Self.india.offset(at: .epoch))
        let readings = stride(from: 0, to: length, by: step).map { second in
            (time: Self.time(second), value: shape(second) + 0.3 * (random.drawUnit() - random.drawUnit()))
        }
        for reading in readings { state.learn(reading.value, at: reading.time) }
        let baseline = Baseline(state: state.encoded(), clock: Self.india)
        #expect(baseline.spans(from: .distantPast, to: .distantFuture).count <= 1)
        let spans = baseline.spans(from: Self.time(0), to: Self.time(length))
        #expect(spans.dropFirst().map(\.from) == spans.dropLast().map(\.to))
        var rest = spans[...]
        let inside = readings.count { one in
            rest = rest.drop { $0.to <= one.time }
            return rest.first?.values.contains(one.value) == true
        }
        return (spans, Double(inside) / Double(readings.count))
    }

    private func meanWidth(_ spans: [UsualSpan]) -> Double {
        spans.map { $0.values.upperBound - $0.values.lowerBound }.reduce(0, +) / Double(spans.count)
    }

    @Test func theBandFollowsADailyPatternInLocalTime() {
        let turn = 2 * Double.pi / Double(Self.day)
        let found = learn(for: 7 * Self.day) { 20 + 5 * sin(turn * Double($0)) }
        #expect(found.inside > 0.99)
        #expect(meanWidth(found.spans) < 5.5, "the whole range is 10.6 wide")
    }

    @Test(arguments: [7, 12, 21, 24]) func shiftsAndWeekendsAreInsideTheBand(days: Int) {
        let found = learn(for: days * Self.day) { second in
            let (weekday, hour) = (second / Self.day % 7, second % Self.day / 3_600)
            return weekday < 5 && (8..<17).contains(hour) ? 30 : 10
        }
        #expect(found.inside > 0.98)
    }

    @Test func aSeriesWithoutAPatternHasOneRange() {
        var random = SeededGenerator(seed: 2)
        var level = 0.0
        let walk = learn(for: 7 * Self.day) { _ in
            level += random.drawUnit() - 0.5
            return level
        }
        let flat = learn(for: 7 * Self.day) { _ in 4 }
        for found in [flat, walk] { #expect(found.spans.count == 1 && found.inside > 0.99) }
    }

    @Test(arguments: [180, 20_000]) func aNewSeriesHasABandWithoutItsSpike(seconds: Int) {
        let found = learn(for: seconds, every: 1) { $0 == 100 ? 24 : 4 }
        #expect(found.inside > 0.98)
        #expect(meanWidth(found.spans) < 1.5)
    }

    @Test func aNewSeriesThatSwingsSlowlyStaysInItsBand() {
        #expect(learn(for: 3_000, every: 1) { 5 * sin(Double($0) / 600) }.inside > 0.98)
    }

    @Test func countersAndUnknownSeriesHaveNoBand() {
        #expect(learn(for: 600, every: 1) { Double($0) }.spans.isEmpty)
        #expect(learn(for: 4 * Self.day) { Double($0) }.spans.isEmpty)
        #expect(learn(for: 3, every: 1) { _ in 4 }.spans.isEmpty)
        #expect(Baseline(state: [9, 9], clock: .utc).spans(from: Self.time(0), to: Self.time(9)).isEmpty)
    }
}
