/// Compares each day's mean with a slow reference, which keeps up with the seasons but not with a drift.
struct DayMean: Hashable, Sendable {
    /// The time that the present day covers so far, and the integral of its values.
    private var length: Seconds = 0
    private var sum = 0.0
    private var reference = 0.0
    private var last = 0.0
    private var hasLast = false
    private(set) var days = 0.0

    /// Number of days averaged for the first reference.
    private static let firstDays = 4.0
    /// Daily gain of the reference, and its largest step as a part of the usual range.
    private static let gain = 0.2
    private static let stepMax = 0.025

    init(level: Double = 0, days: Double = 0) { (reference, self.days) = (level, days) }

    var hasReference: Bool { days >= Self.firstDays }

    /// - Returns: At the end of a day, how far its mean is from the day before and from the reference.
    mutating func take(_ value: Double, after pause: Seconds) -> (step: Double, drift: Double)? {
        sum += value * pause
        length += pause
        guard length >= .day else { return nil }
        let mean = EWMAResidual.bounded(sum / length)
        defer { (sum, length, last, hasLast) = (0, 0, mean, true) }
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

    /// Begins the day anew, because the part of a day before a gap or an alarm says little about a whole one.
    mutating func restart() { (sum, length, hasLast) = (0, 0, false) }

    mutating func code(with coder: inout some StateCoder) {
        coder.code(&length)
        coder.code(&sum)
        coder.code(&reference)
        coder.code(&last)
        coder.code(&hasLast)
        coder.code(&days)
    }
}
