import Telemetry

/// One metric in a `ContextModel`.
struct ContextColumn: Hashable, Sendable {
    let metric: Metric
    /// The newest value, which holds until the next.
    var value = 0.0
    var mean = 0.0
    var hasValue = false
    /// Whether the value belongs to the row that is being collected.
    var isFresh = false
    /// The model's age at its last reading.
    var heardAge: Seconds = 0
    /// The standard deviation, and the share of the variance that the other metrics explain.
    var deviation = 0.0
    var explained = 0.0
    /// The residual of the last quarter of an hour. What a reading adds to it is its error.
    var level = 0.0
    /// The residual of the last days. How far `level` is from it is the drift, which shows a relation that breaks slowly.
    var base = 0.0
    private var drifts = DailyWorst()
    /// Whether the last error was above the line.
    var wasOut = false
    private var errors = DailyWorst()
    /// The largest error of about the last week.
    private var peak = 0.0

    /// The first day has no weights yet, and two more give the scale.
    private static let daysMin: UInt8 = 3
    /// The scale is at least this part of `peak`.
    private static let peakPart = 0.3
    private static let peakMemory: Seconds = .week
    private static let baseMemory: Seconds = 2 * .day

    init(_ metric: Metric) { self.metric = metric }

    /// The size of an error that is common; 0 while that is unknown, and for a metric that never moves.
    func scale(atLeast deviationPart: Double) -> Double {
        guard errors.daysCount >= Self.daysMin, deviation > 0 else { return 0 }
        return max(errors.usual, deviationPart * deviation, Self.peakPart * peak)
    }

    /// The same for the drift. No past fault raises it.
    func driftScale(atLeast deviationPart: Double) -> Double {
        drifts.daysCount >= Self.daysMin && deviation > 0 ? max(drifts.usual, deviationPart * deviation) : 0
    }

    /// - Returns: The value's distance from the mean.
    mutating func take(_ new: Double) -> Double {
        if !hasValue { mean = new }
        (value, hasValue, isFresh) = (new, true, true)
        return new - mean
    }

    /// An error that could start an alarm stays out of `level`, so that a fault goes on showing. In a partial row, it
    /// raises the scale only once it has had its second chance.
    mutating func follow(_ error: Double, isOut: Bool, isWhole: Bool, gain: Double) {
        defer { (wasOut, isFresh) = (isOut, false) }
        guard !isOut || wasOut || isWhole else { return }
        if !isOut { level += gain * error }
        errors.take(abs(error))
        if errors.daysCount > 0 { peak = max(peak, abs(error)) }
    }

    mutating func followLevel(after pause: Seconds) {
        drifts.take(abs(level - base))
        base += min(1, pause / Self.baseMemory) * (level - base)
    }

    /// Moves both residuals, which keeps the drift.
    mutating func shift(by distance: Double) {
        (level, base) = (EWMAResidual.bounded(level + distance), EWMAResidual.bounded(base + distance))
    }

    mutating func fade(after pause: Seconds) { peak *= max(0, 1 - pause / Self.peakMemory) }

    mutating func closeDay() {
        errors.closeDay()
        drifts.closeDay()
    }

    mutating func code(with coder: inout some StateCoder) {
        coder.code(&value)
        coder.code(&mean)
        coder.code(&level)
        coder.code(&base)
        coder.code(&peak)
        errors.code(with: &coder)
        drifts.code(with: &coder)
        (hasValue, wasOut, _, _) = coder.code(flags: hasValue, wasOut, false, false)
    }
}
