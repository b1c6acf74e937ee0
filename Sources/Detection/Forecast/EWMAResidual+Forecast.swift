import Telemetry

extension EWMAResidual {
    /// The predicted next value and the deviation of each predictor.
    struct Forecast {
        var level: Double
        var levelDeviation: Double
        var stepDeviation: Double
        var slowDeviation: Double
    }

    /// Widens the forecast after a gap. A random walk's uncertainty grows with the square root of the missed readings,
    /// and the level's grows like that of the walk for which its gain is optimal.
    @inline(__always) func forecast(at time: Instant, typical: Double) -> Forecast {
        var missed = 0.0
        if interval > 0, time > lastTime {
            let intervals = Double(time.microseconds(since: lastTime)) / Double(interval)
            missed = intervals < Self.gapFrom ? 0 : min(intervals, Self.gapMax)
        }
        var deviations = SIMD3(Double(levelDeviation), Double(stepDeviation), Double(slowDeviation))
        if missed > 0 {
            deviations.x *= (1 + Self.levelGain * Self.levelGain * missed).squareRoot()
            deviations.y *= (1 + missed).squareRoot()
        }
        // With only one reading, the metric's typical deviation is all that is known.
        if readings < 2 { deviations = .zero }
        let least = readings >= 2 ? deviationMin(typical: typical) : typical > 0 ? 2 * typical : .infinity
        return Forecast(
            level: level + Double(trend), levelDeviation: max(deviations.x, least),
            stepDeviation: max(deviations.y, least), slowDeviation: max(deviations.z, least))
    }

    @inline(__always) func residual(of value: Double, from forecast: Forecast) -> Residual {
        guard readings > 0 else { return .none }
        let (center, deviation) = quick(forecast)
        let slowDeviation = forecast.slowDeviation * (1 + Self.smallSample / Double(readings))
        return Residual(
            deviations: Self.ratio(value - center, deviation), steps: Self.ratio(value - last, deviation),
            before: Double(before),
            slow: readings < Self.slowWarmUpCount ? 0 : Self.ratio(value - slowLevel, slowDeviation))
    }

    /// The values whose quick residual is at most `line` if they come next, at the usual interval.
    ///
    /// - Parameters:
    ///   - line: in deviations, not below `outlyingFrom`.
    ///   - typical: as in `residual`.
    /// - Returns: nil while the series is not warm, and if no value is beyond the line.
    func expected(within line: Double, typical: Double) -> ClosedRange<Double>? {
        guard isWarm, line < Self.deviationsMax else { return nil }
        let (center, deviation) = quick(forecast(at: lastTime, typical: typical))
        let before = Double(before)
        let lower = center - Residual.largest(within: line, before: -before) * deviation * Self.edge
        let upper = center + Residual.largest(within: line, before: before) * deviation * Self.edge
        guard lower.isFinite, upper.isFinite, lower <= upper else { return nil }
        return lower...upper
    }

    /// Slightly below 1, so that rounding cannot push a bound over the threshold even for values as large as a billion
    /// deviations (`relativeMin`).
    private static let edge = 1 - 1e-6

    /// The prediction and deviation of the short-term predictor with the smaller error so far.
    private func quick(_ forecast: Forecast) -> (center: Double, deviation: Double) {
        let usesLevel = levelDeviation <= stepDeviation
        let deviation = usesLevel ? forecast.levelDeviation : forecast.stepDeviation
        return (
            usesLevel ? forecast.level : last, deviation * (1 + Self.smallSample / min(Double(readings), Self.memory))
        )
    }

    /// The floor of all deviations, from the sensor's resolution and plausible noise. `max` of four would make an array.
    private func deviationMin(typical: Double) -> Double {
        max(
            max(resolution.step / 2, typical * Self.quietMinOfTypical),
            max(Double(slowDeviation) * Self.quietMinOfSlow, abs(last) * Self.relativeMin))
    }

    /// `error / deviation` within ±`deviationsMax`; 0/0 is 0: nothing moved, and nothing was expected to.
    private static func ratio(_ error: Double, _ deviation: Double) -> Double {
        error == 0 ? 0 : min(max(error / deviation, -deviationsMax), deviationsMax)
    }
}
