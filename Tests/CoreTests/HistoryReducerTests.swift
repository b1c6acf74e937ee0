import Ports
import Telemetry
import Testing

@Suite struct HistoryReducerTests {
    private static func series(seed: UInt64, count: Int, anomalyShare: Double) -> [HistoryPoint] {
        var generator = SeededGenerator(seed: seed)
        var time = Instant(microseconds: 1_795_359_845_000_000)
        return (0..<count).map { _ in
            time = time.advanced(byMicroseconds: Int64(1 + generator.draw(below: 5_000_000)))
            let isAnomaly = generator.drawUnit() < anomalyShare
            return HistoryPoint(
                time: time, value: generator.drawUnit() * 100 - 50, score: generator.drawUnit(),
                result: isAnomaly ? .anomaly : .normal)
        }
    }

    @Test(arguments: [1, 2, 3, 10, 100, 1000], [0.0, 0.001, 0.2, 1.0])
    func itKeepsTheShapeWithinTheLimit(limit: Int, share: Double) {
        let all = Self.series(seed: UInt64(limit) &+ UInt64(share * 1000), count: 4_000, anomalyShare: share)
        var reducer = HistoryReducer(pointsMax: limit)
        for point in all { reducer.add(point) }
        let kept = reducer.finish()

        #expect(kept.count <= limit)
        #expect(kept.count >= max(1, limit / 2) - 1)
        #expect(kept.map(\.time) == kept.map(\.time).sorted())
        #expect(Set(kept).isSubset(of: Set(all)))
        #expect(Set(kept).count == kept.count)
        let anomalies = all.filter { $0.result == .anomaly }
        let keptAnomalies = kept.filter { $0.result == .anomaly }
        if anomalies.count <= limit / 3 { #expect(keptAnomalies == anomalies) }
        if limit >= 2 { Self.expectShape(of: all, in: kept, limit: limit) }
    }

    /// Checks the extremes and the worst anomaly of the finest buckets for which three points each are enough.
    private static func expectShape(of all: [HistoryPoint], in kept: [HistoryPoint], limit: Int) {
        let (first, last) = (all[0].time.microseconds, all[all.count - 1].time.microseconds)
        let shift = (0..<63).first { (last >> $0) - (first >> $0) < max(1, limit / 3) } ?? 63
        func shape(_ points: [HistoryPoint]) -> [Int64: [Double?]] {
            Dictionary(grouping: points) { $0.time.microseconds >> shift }.mapValues { bucket in
                let (values, scores) = (bucket.map(\.value), bucket.filter { $0.result == .anomaly }.map(\.score))
                return [values.min(), values.max(), limit >= 3 ? scores.max() : nil]
            }
        }
        #expect(shape(kept) == shape(all))
    }

    private static func reduced(_ points: some Sequence<HistoryPoint>, to limit: Int) -> [HistoryPoint] {
        var reducer = HistoryReducer(pointsMax: limit)
        for point in points { reducer.add(point) }
        return reducer.finish()
    }

    /// The parts of a replaced sensor's history are reduced twice.
    @Test(arguments: [40, 119, 120, 121, 700]) func aLongAlarmHidesNothing(length: Int) {
        let all = Self.series(seed: 8, count: 1_000, anomalyShare: 0.005).enumerated().map { index, point in
            (250..<250 + length).contains(index)
                ? HistoryPoint(time: point.time, value: point.value + 500, score: 1, result: .anomaly) : point
        }
        for points in [all, Self.reduced(all[..<300], to: 120) + Self.reduced(all[300...], to: 120)] {
            let kept = Self.reduced(points, to: 120)
            #expect(kept.count <= 120)
            Self.expectShape(of: all, in: kept, limit: 120)
        }
    }

    @Test func fewPointsAreAllKept() {
        let all = Self.series(seed: 5, count: 100, anomalyShare: 0.5)
        var reducer = HistoryReducer(pointsMax: 100)
        for point in all { reducer.add(point) }
        #expect(reducer.finish() == all)
    }

    @Test func timesAtBothEndsOfTimeDoNotTrap() {
        var reducer = HistoryReducer(pointsMax: 2)
        for time in [Int64.min, Int64.min + 1, -1, 0, 1, Int64.max - 1, Int64.max] {
            reducer.add(
                HistoryPoint(time: Instant(microseconds: time), value: Double(time), score: 0, result: .normal))
        }
        #expect(reducer.finish().count <= 2)
    }
}
