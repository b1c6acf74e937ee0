import Telemetry

/// Downsamples a series to `pointsMax` points while preserving its shape on a chart. The lowest and the highest reading of
/// each time bucket come first, whatever their verdicts, and then its highest-scoring anomaly. Other anomalies get the rest.
///
/// It works in one pass with bounded memory. Up to `pointsMax` points are all kept. Beyond that, time is split into
/// buckets of a power of two microseconds, whose width doubles whenever there are too many.
package struct HistoryReducer {
    private let pointsMax: Int
    private var all: [HistoryPoint] = []
    private var isComplete = true
    private var anomalies: TimeBuckets
    private var others: TimeBuckets

    /// A bucket's extremes and its anomaly.
    private static let bucketPointsMax = 3

    package init(pointsMax: Int) {
        self.pointsMax = max(1, pointsMax)
        anomalies = TimeBuckets(countMax: self.pointsMax)
        others = TimeBuckets(countMax: self.pointsMax)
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
        var (anomalies, others) = (anomalies, others)
        let finest = anomalies.peaks
        var shape = TimeBuckets(countMax: max((pointsMax - finest.count) / 2, pointsMax / Self.bucketPointsMax))
        for point in Self.inOrder(anomalies.extremes + others.extremes) { shape.add(point) }
        var kept = Set(shape.extremes.prefix(pointsMax))
        func keepIfAllFit(_ points: [HistoryPoint]) {
            let new = Set(points).subtracting(kept)
            if kept.count + new.count <= pointsMax { kept.formUnion(new) }
        }
        // The anomalies at each width of buckets, the finest first.
        var peaks = [finest]
        while anomalies.shift < shape.shift {
            if anomalies.widen() { peaks.append(anomalies.peaks) }
        }
        while others.shift < shape.shift { others.widen() }
        keepIfAllFit(anomalies.peaks)
        keepIfAllFit(finest)
        // These draw the line where a sensor's errors are the extremes.
        keepIfAllFit(others.extremes)
        for points in peaks.reversed() { keepIfAllFit(points) }
        return Self.inOrder(kept)
    }

    private static func inOrder(_ points: some Sequence<HistoryPoint>) -> [HistoryPoint] {
        points.sorted { ($0.time, $0.value) < ($1.time, $1.value) }
    }
}

/// Time buckets of equal width, each with its representative points.
private struct TimeBuckets {
    private struct Stretch {
        var index: Int64
        var low: HistoryPoint
        var high: HistoryPoint
        var peak: HistoryPoint
    }

    private let countMax: Int
    /// A bucket is 2^shift microseconds wide.
    private(set) var shift: Int64 = 0
    private var stretches: [Stretch] = []

    init(countMax: Int) {
        self.countMax = max(1, countMax)
    }

    mutating func add(_ point: HistoryPoint) {
        append(Stretch(index: point.time.microseconds >> shift, low: point, high: point, peak: point))
        while stretches.count > countMax, shift < 63 { widen() }
    }

    /// Doubles the bucket width.
    /// - Returns: whether that has merged any buckets.
    @discardableResult
    mutating func widen() -> Bool {
        shift += 1
        let finer = stretches
        stretches.removeAll(keepingCapacity: true)
        for var stretch in finer {
            stretch.index >>= 1
            append(stretch)
        }
        return stretches.count < finer.count
    }

    /// Appends a bucket, or merges it into the last one if it is not later. A store should never return an earlier one.
    private mutating func append(_ stretch: Stretch) {
        guard let last = stretches.indices.last, stretch.index <= stretches[last].index else {
            return stretches.append(stretch)
        }
        if stretch.low.value < stretches[last].low.value { stretches[last].low = stretch.low }
        if stretch.high.value > stretches[last].high.value { stretches[last].high = stretch.high }
        if stretch.peak.score > stretches[last].peak.score { stretches[last].peak = stretch.peak }
    }

    /// Each bucket's highest and lowest point, which may be the same.
    var extremes: [HistoryPoint] { stretches.flatMap { [$0.high, $0.low] } }
    /// Each bucket's point with the highest score.
    var peaks: [HistoryPoint] { stretches.map(\.peak) }
}
