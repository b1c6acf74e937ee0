/// A straight line through recent readings, by least squares with weights that fade exponentially. Times are in days.
struct TrendLine: Hashable, Sendable {
    /// The weighted mean of the readings' times, counted from the newest reading, and of their values.
    private var (time, value) = (0.0, 0.0)
    /// The weighted variances of times and values, and their covariance.
    private var (timeVariance, valueVariance, covariance) = (0.0, 0.0, 0.0)

    /// - Parameters:
    ///   - pause: The time since the reading before.
    ///   - count: The number of readings, with this one. The first ones all weigh the same.
    mutating func take(_ new: Double, after pause: Double, memory: Double, count: UInt32) {
        // Close to 1 - exp(-part), and much cheaper.
        let part = pause / memory
        let weight = max(1 / Double(count), min(1, part / (1 + part / 2)))
        let (later, higher) = (pause - time, new - value)
        time += weight * later - pause
        value += weight * higher
        timeVariance = (1 - weight) * (timeVariance + weight * later * later)
        valueVariance = (1 - weight) * (valueVariance + weight * higher * higher)
        covariance = (1 - weight) * (covariance + weight * later * higher)
    }

    /// The rise in a day.
    var slope: Double { timeVariance > 0 ? covariance / timeVariance : 0 }
    /// The line's value at the newest reading.
    var level: Double { value - slope * time }
    /// The variance of the readings around the line.
    var scatter: Double { max(0, valueVariance - slope * covariance) }

    /// Whether the line explains more than this share of the readings' variance.
    func explains(_ share: Double) -> Bool { slope * covariance > share * valueVariance }

    mutating func code(with coder: inout some StateCoder) {
        coder.code(&time)
        coder.code(&value)
        coder.code(&timeVariance)
        coder.code(&valueVariance)
        coder.code(&covariance)
    }
}
