/// The level that a regulated series keeps to, such as a freezer's air. Unlike the usual range, it leaves out the defrosts.
struct Level: Hashable, Sendable {
    private var median: Float = 0
    /// How far the peak of an ordinary hour is from the level.
    private var reach: Float = 0
    private var hours: UInt8 = 0
    /// For how many hours in a row the series has been far from the level, and the mean of the last without a defrost.
    private var away: UInt8 = 0
    private var last: Float = 0

    /// An hour is far away by this multiple of the reach, and this part of W.
    private static let times = 2.0
    static let part = 0.2
    private static let awayMin: UInt8 = 2
    private static let hoursMin: UInt8 = 24
    private static let gain = 0.02

    /// Set while the series has been far away for hours.
    var shift: (value: Double, usual: Double)? { away >= Self.awayMin ? (Double(last), Double(median)) : nil }

    mutating func take(_ hour: (mean: Double, peak: Double)?, isAlarmed: Bool, _ picture: borrowing SeriesPicture) {
        guard let hour, picture.memory.age >= .day else { return away = 0 }
        // It begins at the mean of a day, because any one hour may be that of a defrost.
        let (level, usual, width) = (hours == 0 ? picture.mean : Double(median), Double(reach), picture.width)
        let isAway = hours >= Self.hoursMin && abs(hour.mean - level) > max(Self.times * usual, Self.part * width)
        if away == 0 || hour.peak - hour.mean <= Self.times * usual { last = Float(bounded: hour.mean) }
        away = isAway ? min(away, Self.awayMin) + 1 : 0
        guard !isAlarmed else { return }
        // Steps that do not grow with the distance lead to the medians.
        let (gain, step) = (max(Self.gain, 1 / Double(hours + 1)), max(usual, Self.gain * width))
        median = Float(bounded: level + gain * EWMAResidual.clipped(hour.mean - level, to: step))
        reach = Float(bounded: usual + gain * EWMAResidual.clipped(abs(hour.peak - level) - usual, to: step / 2))
        hours = min(hours, Self.hoursMin) + 1
    }

    mutating func code(with coder: inout some StateCoder) {
        coder.code(&median)
        coder.code(&reach)
        coder.code(&hours)
        coder.code(&away)
        coder.code(&last)
        hours = min(hours, Self.hoursMin + 1)
    }
}
