import Telemetry

/// Downsamples a series to `pointsMax` points while preserving its shape on a chart: anomalies first, then the minimum
/// and maximum of each time bucket.
///
/// It works in one pass with bounded memory. Up to `pointsMax` points are all kept. Beyond that, time is split into
/// buckets of a power of two microseconds, whose width doubles whenever there are too many.
package struct HistoryReducer {
    private let pointsMax: Int
    private var all: [HistoryPoint] = []
    private var isComplete = true
    private var anomalies: TimeBuckets
    private var others: TimeBuckets

    package init(pointsMax: Int) {
        self.pointsMax = max(1, pointsMax)
        anomalies = TimeBuckets(keeping: .highestScore, countMax: self.pointsMax)
        others = TimeBuckets(keeping: .extremeValues, countMax: self.pointsMax)
    }

    /// Adds a point. Callers add points oldest first.
    package mutating func add(_ point: HistoryPoint) {
        if isComplete, all.count < pointsMax {
            all.append(point)
            return
        }
        if isComplete {
            isComplete = false
            for point in all { sort(point) }
            all = []
        }
        sort(point)
    }

    private mutating func sort(_ point: HistoryPoint) {
        if point.result == .anomaly { anomalies.add(point) } else { others.add(point) }
    }

    /// - Returns: at most `pointsMax` points, oldest first.
    package func finish() -> [HistoryPoint] {
        if isComplete { return all }
        let kept = anomalies.points
        let room = pointsMax - kept.count
        guard room > 0 else { return kept }
        var rest = others
        rest.shrink(toCount: max(1, room / 2))
        return (kept + rest.points.prefix(room)).sorted { $0.time < $1.time }
    }
}

/// Time buckets of equal width, each with its representative points.
struct TimeBuckets {
    enum Keeping { case highestScore, extremeValues }

    private struct Stretch {
        var index: Int64
        var low: HistoryPoint
        var high: HistoryPoint
    }

    private let keeping: Keeping
    private let countMax: Int
    /// A bucket is 2^shift microseconds wide.
    private var shift: Int64 = 0
    private var stretches: [Stretch] = []

    init(keeping: Keeping, countMax: Int) {
        self.keeping = keeping
        self.countMax = countMax
    }

    mutating func add(_ point: HistoryPoint) {
        append(Stretch(index: point.time.microseconds >> shift, low: point, high: point))
        shrink(toCount: countMax)
    }

    /// Doubles the bucket width until at most `count` buckets remain.
    mutating func shrink(toCount count: Int) {
        while stretches.count > max(1, count), shift < 63 {
            shift += 1
            let finer = stretches
            stretches.removeAll(keepingCapacity: true)
            for var stretch in finer {
                stretch.index >>= 1
                append(stretch)
            }
        }
    }

    /// Appends a bucket, or merges it into the last one if it is not later. A store should never return an earlier one.
    private mutating func append(_ stretch: Stretch) {
        guard let last = stretches.indices.last, stretch.index <= stretches[last].index else {
            return stretches.append(stretch)
        }
        if measure(stretch.low) < measure(stretches[last].low) { stretches[last].low = stretch.low }
        if measure(stretch.high) > measure(stretches[last].high) { stretches[last].high = stretch.high }
    }

    private func measure(_ point: HistoryPoint) -> Double {
        keeping == .highestScore ? point.score : point.value
    }

    var points: [HistoryPoint] {
        stretches.flatMap { stretch -> [HistoryPoint] in
            if keeping == .highestScore || stretch.low == stretch.high { return [stretch.high] }
            return stretch.low.time <= stretch.high.time ? [stretch.low, stretch.high] : [stretch.high, stretch.low]
        }
    }
}
