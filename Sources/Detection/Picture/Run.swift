/// How long a condition has held without a break, such as one value or one side of the mean.
struct Run: Hashable, Sendable {
    private(set) var length: Seconds = 0
    private(set) var readings: UInt8 = 1
    /// How many runs have ended. A record counts only after enough of them.
    var ended: UInt8 = 0
    private(set) var beganAfterGap = false

    /// A shorter run never alarms.
    static let shortest: Seconds = 30 * .minute

    /// - Returns: The length of the run that this reading ends, or 0.
    @inline(__always) mutating func take(continues: Bool, after pause: Seconds) -> Seconds {
        length += pause
        readings = min(readings, .max - 1) + 1
        guard !continues else { return 0 }
        defer { restart() }
        ended = min(ended, .max - 1) + 1
        return length
    }

    /// A gap ends a run, unless that has lasted since the gap before, as it can for a device that sends in bursts.
    /// - Returns: The length of the run that the gap ends, or 0.
    mutating func take(continues: Bool, afterGap gap: Seconds) -> Seconds {
        if continues, beganAfterGap { return take(continues: true, after: gap) }
        defer { (length, readings, beganAfterGap) = (0, 1, true) }
        return continues ? length : take(continues: false, after: 0)
    }

    mutating func extend(readings count: UInt8, length least: Seconds) {
        (readings, length) = (max(readings, count), max(length, least))
    }

    mutating func restart() { (length, readings, beganAfterGap) = (0, 1, false) }

    mutating func code(with coder: inout some StateCoder) {
        coder.code(&length)
        coder.code(&readings)
        coder.code(&ended)
        coder.code(&beganAfterGap)
    }
}
