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
    /// Whether the last error was above the line.
    var wasOut = false
    /// The largest error of today and of the last days, newest first, and their median.
    private var today = 0.0
    private var worsts = SIMD8<Float>.zero
    private var daysCount: UInt8 = 0
    private var usual = 0.0
    /// The largest error of about the last week.
    private var peak = 0.0

    /// The first day has no weights yet, and two more give the scale.
    private static let daysMin: UInt8 = 3
    /// The scale is at least this part of `peak`.
    private static let peakPart = 0.3
    private static let peakMemory: Seconds = .week

    init(_ metric: Metric) { self.metric = metric }

    /// The size of an error that is common; 0 while that is unknown, and for a metric that never moves.
    func scale(atLeast deviationPart: Double) -> Double {
        guard daysCount >= Self.daysMin, deviation > 0 else { return 0 }
        return max(usual, deviationPart * deviation, Self.peakPart * peak)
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
        today = max(today, abs(error))
        if daysCount > 0 { peak = max(peak, abs(error)) }
    }

    mutating func fade(after pause: Seconds) { peak *= max(0, 1 - pause / Self.peakMemory) }

    /// A day without an error, such as one without readings, teaches nothing.
    mutating func closeDay() {
        guard today > 0 else { return }
        for day in (1..<worsts.scalarCount).reversed() { worsts[day] = worsts[day - 1] }
        (worsts[0], today) = (Float(min(today, 1e36)), 0)
        daysCount = min(daysCount, UInt8(worsts.scalarCount)) + 1
        measure()
    }

    private mutating func measure() {
        let known = (0..<min(max(0, Int(daysCount) - 1), worsts.scalarCount)).map { worsts[$0] }.sorted()
        usual = known.isEmpty ? 0 : Double(known[known.count / 2])
    }

    mutating func code(with coder: inout some StateCoder) {
        coder.code(&value)
        coder.code(&mean)
        coder.code(&level)
        coder.code(&today)
        coder.code(&peak)
        for day in worsts.indices { coder.code(&worsts[day]) }
        coder.code(&daysCount)
        (hasValue, wasOut, _, _) = coder.code(flags: hasValue, wasOut, false, false)
        measure()
    }
}
