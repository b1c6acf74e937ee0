/// Compares each day's mean with a slow reference, which keeps up with the seasons but not with a drift.
struct DayMean: Hashable, Sendable {
    /// The age of the present day, the time that its readings cover, and the integral of their values.
    private var length: Seconds = 0
    private var covered: Seconds = 0
    private var sum = 0.0
    /// The most that recent days have covered.
    private var usualCovered: Seconds = 0
    private var reference = 0.0
    private var last = 0.0
    private var hasLast = false
    private(set) var days = 0.0

    /// Number of days averaged for the first reference.
    private static let firstDays = 4.0
    /// Daily gain of the reference, and its largest step as a part of the usual range.
    private static let gain = 0.2
    private static let stepMax = 0.025
    /// A day counts if it covers this part of the usual time. That time shrinks as fast when the days cover less.
    private static let wholePart = 0.8

    init(level: Double = 0, days: Double = 0) { (reference, self.days) = (level, days) }

    var hasReference: Bool { days >= Self.firstDays }

    /// - Parameter isGap: The pause lacks readings.
    /// - Returns: At the end of a day, how far its mean is from the day before and from the reference.
    mutating func take(_ value: Double, after pause: Seconds, isGap: Bool) -> (step: Double, drift: Double)? {
        if !isGap { (sum, covered) = (sum + value * pause, covered + pause) }
        length += pause
        guard length >= .day else { return nil }
        usualCovered = max(min(covered, .day), Self.wholePart * usualCovered)
        guard covered >= usualCovered, covered > 0 else {
            restart()
            return nil
        }
        let mean = EWMAResidual.bounded(sum / covered)
        defer { (sum, length, covered, last, hasLast) = (0, 0, 0, mean, true) }
        return (hasLast ? mean - last : 0, mean - reference)
    }

    /// Moves the reference towards a day without an alarm.
    /// - Parameter width: Of the usual range.
    mutating func learn(_ drift: Double, width: Double) {
        let step = EWMAResidual.clipped(drift * Self.gain, to: Self.stepMax * width)
        reference += hasReference ? step : drift / max(1, days + 1)
        days += 1
    }

    /// Takes the last day as the reference.
    mutating func adoptLast() { reference = last }

    /// Begins the day anew, because the part of a day before an alarm says little about a whole one.
    mutating func restart() { (sum, length, covered, hasLast) = (0, 0, 0, false) }

    mutating func code(with coder: inout some StateCoder) {
        coder.code(&length)
        coder.code(&covered)
        coder.code(&usualCovered)
        coder.code(&sum)
        coder.code(&reference)
        coder.code(&last)
        coder.code(&hasLast)
        coder.code(&days)
    }
}
