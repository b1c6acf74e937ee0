/// The pause that an operand keeps between its readings. A gap does not change it, whereas a mean needs dozens of readings to
/// forget one. The operand would seem rare for that long, and its former value would be paired just before its new one comes.
struct Cadence: Hashable, Sendable {
    /// In microseconds; nil if the operand keeps none.
    private var pause: Int64?
    /// The pauses since the cadence was last shown that differ from it.
    private var lapses = 0
    /// The first of the latest pauses that are alike, and their number.
    private var runPause: Int64 = 0
    private var runCount = 0
    /// The last two pauses; 0 until this owner has seen them.
    private var latest = SIMD2<Int64>.zero

    /// So many like pauses in a row show a cadence. An operand that is sent on change has shorter bursts.
    private static let runMin = 10
    /// A cadence outlasts so many other pauses.
    private static let lapsesMax = 3

    /// Begins with what the saved state shows.
    init(_ rhythm: Rhythm) { pause = rhythm.isRegular && rhythm.interval > 0 ? rhythm.interval : nil }

    static func areAlike(_ one: Int64, _ other: Int64) -> Bool {
        Double(max(one, other)) <= Derivation.rarerTimes * Double(min(one, other))
    }

    /// Whether the operand usually comes again after about this pause.
    func keeps(_ other: Int64) -> Bool { pause.map { Self.areAlike($0, other) } == true }

    /// Whether the operand has twice in a row stayed away for longer than this pause. One gap does not show that.
    func isSlower(than other: Int64) -> Bool { Double(latest.min()) > Derivation.rarerTimes * Double(other) }

    mutating func take(_ new: Int64) {
        latest = SIMD2(latest.y, new)
        (runPause, runCount) = Self.areAlike(runPause, new) ? (runPause, min(runCount + 1, Self.runMin)) : (new, 1)
        if runCount == Self.runMin {
            (pause, lapses) = (runPause, 0)
        } else if pause != nil, !keeps(new) {
            lapses += 1
            if lapses > Self.lapsesMax { pause = nil }
        }
    }
}
