package import Telemetry

/// Forecasts the next value of a series and measures the residual.
///
/// Three predictors run in parallel, each with its own error variance. Two are short-term ("quick"), and the one with
/// the smaller error is used: an exponentially weighted level with a damped trend (Roberts 1959; Holt 1957) for noise
/// around a level, and the last value for random walks. The third is a slow level over hundreds of readings, which
/// reveals drift.
///
/// Errors are clipped before each update (Gelper, Fried, Croux, "Robust forecasting with exponential and Holt–Winters
/// smoothing", 2010), so a burst of anomalies cannot drag a level or inflate a variance and mask the next one. After
/// `relevelCount` consecutive outliers, or persistently frequent ones, the state restarts at the new level.
///
/// The state takes 60 bytes and O(1) time per reading, with no clock or history.
package struct EWMAResidual: Hashable, Sendable {
    /// Gain of the level: it averages about 2/gain − 1 = 12 readings.
    static let levelGain = 0.15
    /// Gain of the trend, and its damping factor per reading.
    static let trendGain = 0.015
    static let trendDamping = 0.98
    /// Variance gain of both quick predictors. It spans about 200 readings, far more than the level, to keep the
    /// threshold stable.
    static let varianceGain = 0.01
    /// Variance gain for outliers: a single alarm has little effect, but a lasting change is learned.
    static let varianceGainOutlying = 0.005
    /// Gains of the slow level and its variance: about 200 and 1000 readings.
    static let slowGain = 0.01
    static let slowVarianceGain = 0.002
    /// Errors are clipped to this many deviations before updating levels and variances.
    static let clip = 3.0
    /// Outlier threshold in deviations, after the `smallSample` correction. 27 in a million Gaussian values exceed it.
    static let outlyingFrom = 4.2
    /// Number of consecutive outliers after which the forecast restarts at the new level.
    package static let relevelCount: UInt8 = 10
    /// Number of normal readings that cancel one outlier. The count is not simply reset, because after a shift to just
    /// past the threshold only half the readings are outliers, and the forecast must still restart.
    static let outlyingWeight: UInt8 = 3
    static let burdenMax = relevelCount * outlyingWeight
    /// Readings required before the quick and the slow residual are available.
    package static let warmUpCount: UInt16 = 8
    static let slowWarmUpCount: UInt16 = 200
    /// Deviations are multiplied by 1 + this/readings, because a small sample gives an uncertain deviation and
    /// Student's t tails. This keeps the false alarm rate about equal from the 8th reading to the 1000th.
    static let smallSample = 8.0
    /// Effective sample size of the quick variances and of the slow one. Reading counts are capped there.
    static let memory = 200.0
    static let readingsCountMax: UInt16 = 1000
    /// Maximum residual, in deviations.
    package static let deviationsMax = 1000.0
    /// Gap bounds in usual intervals: shorter pauses are jitter, and longer ones widen the forecast no further.
    static let gapFrom = 3.0
    static let gapMax = 64.0
    /// Gain of the usual interval.
    static let intervalGain: Float = 0.1
    /// Floors on the deviation, as fractions of the metric's typical deviation and the series' slow deviation.
    static let quietMinOfTypical = 0.1
    static let quietMinOfSlow = 0.03
    /// Relative differences below this are treated as rounding error.
    static let relativeMin = 1e-9
    /// Values are kept within ±this: nothing physical is beyond, and deviations fit in a float32.
    static let magnitudeMax = 1e36

    private(set) var level = 0.0
    /// The last value, outliers clipped.
    private(set) var last = 0.0
    private(set) var slowLevel = 0.0
    private(set) var lastTime = Instant.epoch
    /// Change of the level from one reading to the next.
    private(set) var trend: Float = 0
    /// Root of the weighted mean square of each forecast's errors.
    private(set) var levelDeviation: Float = 0
    private(set) var stepDeviation: Float = 0
    private(set) var slowDeviation: Float = 0
    /// The usual time between two readings in microseconds; 0 while unknown.
    private(set) var interval: Float = 0
    /// The quick residual of the last reading, within ±`outlyingFrom`.
    private(set) var before: Float = 0
    /// Readings taken in since the last start, up to `readingsCountMax`.
    private(set) var readings: UInt16 = 0
    /// Outlier counter since the last restart: plus `outlyingWeight` per outlier, minus one per other reading.
    private(set) var burden: UInt8 = 0
    private(set) var resolution = Resolution.coarsest

    package init() {}

    /// Whether enough readings were taken in for a residual.
    package var isWarm: Bool { readings >= Self.warmUpCount }

    /// How far a value is from what was expected. Never NaN; all zero while the series is not warm.
    package struct Residual: Hashable, Sendable {
        /// Signed error of the quick forecast, in its deviations.
        package let deviations: Double
        /// Signed step from the last value, in the same deviations.
        package let steps: Double
        /// The quick residual of the reading before, within ±`outlyingFrom`.
        package let before: Double
        /// Signed distance from the slow level, in its deviations; 0 while that is not warm.
        package let slow: Double

        static let none = Residual(deviations: 0, steps: 0, before: 0, slow: 0)

        /// The magnitude of the quick residual in deviations, combined with the previous one if both are large and have
        /// the same sign.
        ///
        /// Two readings reveal a level shift that noise hides in one. The sum of two errors has √2 times the deviation.
        package var quick: Double {
            let alone = abs(deviations)
            guard alone >= Self.pairFrom, deviations * before > 0 else { return alone }
            return max(alone, (alone + abs(before)) / 2.0.squareRoot())
        }

        /// The inverse of `quick`: the largest error for which it is at most `line`.
        ///
        /// - Parameters:
        ///   - line: The threshold, at least `pairFrom`.
        ///   - before: The size of the previous residual if it had the same sign, otherwise 0.
        static func largest(within line: Double, before: Double) -> Double {
            before > 0 ? min(line, max(pairFrom, line * 2.0.squareRoot() - before)) : line
        }

        private static let pairFrom = 3.0
    }

    /// - Parameters:
    ///   - time: when the value was measured; a forecast ages in a gap. Earlier than the last reading is no gap.
    ///   - typical: the deviation that is usual in series of this kind, in the unit of the value; 0 if unknown.
    package func residual(of value: Double, at time: Instant, typical: Double) -> Residual {
        isWarm ? residual(of: Self.bounded(value), from: forecast(at: time, typical: typical)) : .none
    }

    /// Updates the forecast with a reading. Non-finite values are ignored.
    ///
    /// - Parameters:
    ///   - typical: As in `residual`.
    ///   - isForeign: Whether the value is far outside the metric's range. During warm-up it then counts as an outlier.
    package mutating func update(with value: Double, at time: Instant, typical: Double, isForeign: Bool = false) {
        _ = take(value, at: time, typical: typical, isForeign: isForeign)
    }

    /// Returns the reading's residual and updates the forecast, combining `residual` and `update`.
    package mutating func take(_ value: Double, at time: Instant, typical: Double, isForeign: Bool = false) -> Residual
    {
        guard value.isFinite else { return .none }
        let value = Self.bounded(value)
        let forecast = forecast(at: time, typical: typical)
        let residual = residual(of: value, from: forecast)
        let found = isWarm ? residual : .none
        update(with: value, at: time, residual, from: forecast, isForeign: isForeign)
        return found
    }

    private mutating func update(
        with value: Double, at time: Instant, _ residual: Residual, from forecast: Forecast, isForeign: Bool
    ) {
        advance(to: time)
        let isRefused = isForeign && !isWarm
        let isOutlying = isRefused || max(abs(residual.deviations), abs(residual.slow)) > Self.outlyingFrom
        burden = isOutlying ? burden + Self.outlyingWeight : burden - min(1, burden)
        guard burden < Self.burdenMax else { return start(at: value) }
        guard !isRefused else { return }
        guard readings > 0 else { return start(at: value) }
        before = isWarm ? Float(Self.clipped(residual.deviations, to: Self.outlyingFrom)) : 0
        learn(value, from: forecast, isOutlying: isOutlying)
    }

    private mutating func start(at value: Double) {
        (level, last, slowLevel) = (value, value, value)
        (trend, levelDeviation, stepDeviation, slowDeviation, before) = (0, 0, 0, 0, 0)
        (readings, burden) = (1, 0)
        resolution.refine(with: value)
    }

    private mutating func learn(_ value: Double, from forecast: Forecast, isOutlying: Bool) {
        let count = Double(readings)
        let levelError = Self.clipped(value - forecast.level, to: Self.clip * forecast.levelDeviation)
        let stepError = Self.clipped(value - last, to: Self.clip * forecast.stepDeviation)
        let slowError = Self.clipped(value - slowLevel, to: Self.clip * forecast.slowDeviation)
        trend = isWarm ? Float(Self.trendDamping * Double(trend) + Self.trendGain * levelError) : 0
        level = Self.bounded(forecast.level + max(Self.levelGain, 1 / (count + 1)) * levelError)
        last = Self.bounded(last + stepError)
        slowLevel = Self.bounded(slowLevel + max(Self.slowGain, 1 / (count + 1)) * slowError)
        let gain = max(isOutlying ? Self.varianceGainOutlying : Self.varianceGain, 1 / count)
        levelDeviation = Self.moved(levelDeviation, by: gain, of: levelError)
        stepDeviation = Self.moved(stepDeviation, by: gain, of: stepError)
        slowDeviation = Self.moved(slowDeviation, by: max(Self.slowVarianceGain, 1 / count), of: slowError)
        readings = min(readings + 1, Self.readingsCountMax)
        resolution.refine(with: value)
    }

    /// Advances the time and updates the usual interval.
    private mutating func advance(to time: Instant) {
        if readings > 0, time > lastTime {
            let gap = Float(time.microseconds(since: lastTime))
            interval += interval == 0 ? gap : Self.intervalGain * (min(gap, 4 * interval) - interval)
        }
        lastTime = readings > 0 ? max(lastTime, time) : time
    }

    /// A deviation after one more error.
    private static func moved(_ deviation: Float, by gain: Double, of error: Double) -> Float {
        let variance = Double(deviation) * Double(deviation)
        return Float((variance + gain * (error * error - variance)).squareRoot())
    }

    static func clipped(_ error: Double, to bound: Double) -> Double {
        min(max(error, -bound), bound)
    }

    static func bounded(_ value: Double) -> Double {
        min(max(value, -magnitudeMax), magnitudeMax)
    }
}

extension EWMAResidual {
    /// Creates a state from decoded fields.
    /// - Returns: nil if a field is non-finite or out of bounds, or a deviation is negative.
    init?(
        levels: (level: Double, last: Double, slow: Double), lastTime: Instant, trend: Float,
        deviations: (level: Float, step: Float, slow: Float), interval: Float, before: Float, readings: UInt16,
        burden: UInt8, resolution: UInt8
    ) {
        let values = [levels.level, levels.last, levels.slow, Double(trend)]
        let sizes = [deviations.level, deviations.step, deviations.slow, interval]
        guard
            values.allSatisfy({ abs($0) <= Self.magnitudeMax }), sizes.allSatisfy({ $0 >= 0 && $0.isFinite }),
            abs(before) <= Float(Self.outlyingFrom), readings <= Self.readingsCountMax,
            burden < Self.burdenMax, let resolution = Resolution(decoding: resolution)
        else { return nil }
        (level, last, slowLevel) = levels
        (levelDeviation, stepDeviation, slowDeviation) = deviations
        (self.lastTime, self.trend, self.interval, self.before) = (lastTime, trend, interval, before)
        (self.readings, self.burden, self.resolution) = (readings, burden, resolution)
    }
}
