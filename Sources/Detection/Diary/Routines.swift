/// Finds that a peak which comes every day at one time, such as a wash, is missing or too low.
///
/// Each hour has the peak of the three hours that end with it, so a routine may come an hour early or late. Working days
/// teach the peaks. A weekend is judged by those that it has shown too.
struct Routines: Hashable, Sendable {
    private var peaks = Row<24, Float>()
    /// On how many working days in a row each of these peaks came, and then on how many days of weekends.
    private var kept = InlineArray<48, UInt8>(repeating: 0)
    /// The peaks of the last two hours, the newer first.
    private var recent = Row<2, Float>()
    /// How far the peaks of routines usually are from their usual ones, as a part of their height.
    private var scatter: Float = 0
    private var hasMissed = false

    /// The days in a row that make a routine, for working days and weekends.
    private static let daysMin: [UInt8] = [10, 4]
    private static let daysMax: UInt8 = 20
    /// A peak has come within the first part of its height, and is missed by the second.
    private static let keptPart = 0.12
    private static let missedPart = 0.3
    /// It must also be missed by this multiple of the scatter.
    private static let scatterTimes = 6.0
    private static let scatterGain = 0.03
    /// A routine stands out of so many hours before and after it, by this part of the series' whole range.
    private static let reach = 4
    private static let heightPart = 0.4
    private static let gain = 0.2

    /// - Parameters:
    ///   - peak: nil for an hour that must not be judged.
    ///   - range: The width of all that the series shows.
    /// - Returns: The peak and the usual one, if two hours in a row have missed it. A routine that moves by an hour
    ///   misses one.
    mutating func take(_ peak: Double?, hour: Int, kind: Int, range: Double) -> (value: Double, usual: Double)? {
        let (hadMissed, last, first) = (exchange(&hasMissed, with: false), recent[0], recent[1])
        (recent[0], recent[1]) = (peak, last)
        guard let peak, let last, let first else { return nil }
        let (highest, slot) = (max(peak, last, first), 24 * kind + hour)
        let usual = peaks[hour] ?? highest
        let height = min(
            drop(from: usual, hour - Self.reach..<hour), drop(from: usual, hour + 1..<hour + 1 + Self.reach))
        let isRoutine =
            kept[slot] >= Self.daysMin[kind] && kept[hour] >= Self.daysMin[0] && height > Self.heightPart * range
        if isRoutine, usual - highest > max(Self.missedPart, Self.scatterTimes * Double(scatter)) * height {
            hasMissed = true
            kept[slot] -= 1
            return hadMissed ? (highest, usual) : nil
        }
        if kept[slot] > 1, height > Self.heightPart * range {
            let off = min(abs(highest - usual) / height, Self.missedPart)
            scatter = Float(bounded: Double(scatter) + Self.scatterGain * (off - Double(scatter)))
        }
        kept[slot] = abs(highest - usual) <= Self.keptPart * height ? min(kept[slot], Self.daysMax) + 1 : kept[slot] / 2
        if kind == 0 { peaks[hour] = usual + (kept[slot] > 1 ? Self.gain : 1) * (highest - usual) }
        return nil
    }

    /// How far the peaks of some hours fall below a value.
    @inline(__always) private func drop(from value: Double, _ hours: Range<Int>) -> Double {
        var drop = 0.0
        for hour in hours { drop = max(drop, value - (peaks[(hour + 24) % 24] ?? value)) }
        return drop
    }

    static func == (one: Self, other: Self) -> Bool {
        (one.peaks, one.recent, one.scatter, one.hasMissed) == (
            other.peaks, other.recent, other.scatter, other.hasMissed
        )
            && one.kept.indices.allSatisfy { one.kept[$0] == other.kept[$0] }
    }

    func hash(into hasher: inout Hasher) { hasher.combine(peaks) }

    mutating func code(with coder: inout some StateCoder) {
        peaks.code(with: &coder)
        withUnsafeMutableBytes(of: &kept) { coder.code(bytes: $0) }
        recent.code(with: &coder)
        coder.code(&scatter)
        coder.code(&hasMissed)
    }
}
