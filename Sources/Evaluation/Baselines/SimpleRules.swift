package import Telemetry

/// Flags a reading more than three standard deviations from the mean of about the last day.
package struct RollingSigma: SimpleRule {
    private var mean = 0.0
    private var variance = 0.0
    private var count = 0.0
    private var last = Instant.epoch

    private static let deviations = 3.0
    /// The age of the average reading in the mean, in microseconds: half a day.
    private static let memory = 43.2e9
    /// Limits the weight of the reading after a gap.
    private static let gainMax = 0.1

    package init() {}

    package mutating func isAnomaly(_ value: Double, at time: Instant) -> Bool {
        let error = value - mean
        let isAnomaly = count > 0 && abs(error) > Self.deviations * variance.squareRoot()
        count += 1
        let gain = max(1 / count, min(Self.gainMax, Double(time.microseconds(since: last)) / Self.memory))
        mean += gain * error
        variance = (1 - gain) * (variance + gain * error * error)
        last = time
        return isAnomaly
    }
}

/// Flags a reading far from the median of its hour of the day, measured in median absolute deviations (Iglewicz and
/// Hoaglin, "How to detect and handle outliers", 1993).
package struct SeasonalMAD: SimpleRule {
    private var samples = [[Double]](repeating: [], count: 24)
    private var sampledAt = Instant.distantPast
    private var hour: Int64?
    private var usual: ClosedRange<Double>?

    /// 3.5 standard deviations of Gaussian noise.
    private static let deviations = 3.5 * 1.4826
    /// One sample in 15 minutes, and two weeks of those.
    private static let sampleEvery: Int64 = 900_000_000
    private static let samplesMax = 56
    private static let samplesMin = 7

    package init() {}

    package mutating func isAnomaly(_ value: Double, at time: Instant) -> Bool {
        let now = time.microseconds / 3_600_000_000
        let bin = Int((now % 24 + 24) % 24)
        if hour != now { (hour, usual) = (now, Self.range(of: samples[bin])) }
        if time >= sampledAt.advanced(byMicroseconds: Self.sampleEvery) {
            samples[bin] = samples[bin].suffix(Self.samplesMax - 1) + [value]
            sampledAt = time
        }
        return usual.map { !$0.contains(value) } ?? false
    }

    private static func range(of samples: [Double]) -> ClosedRange<Double>? {
        guard samples.count >= samplesMin, let median = Quantile.median(of: samples.sorted()),
            let spread = Quantile.median(of: samples.map { abs($0 - median) }.sorted()), spread.isFinite
        else { return nil }
        return (median - deviations * spread)...(median + deviations * spread)
    }
}

/// Flags a reading that lies outside everything seen by a tenth of that range.
package struct OutsideEverything: SimpleRule {
    private var seen: ClosedRange<Double>?

    private static let part = 0.1

    package init() {}

    package mutating func isAnomaly(_ value: Double, at time: Instant) -> Bool {
        let (low, high) = (seen?.lowerBound ?? value, seen?.upperBound ?? value)
        seen = min(low, value)...max(high, value)
        return max(value - high, low - value) > Self.part * (high - low)
    }
}
