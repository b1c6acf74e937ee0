import Ports
package import Telemetry

/// The reporting pattern of a series, which sets its silence timeout. It is learned from the pauses between receive
/// times.
///
/// A device may report every second, on change, or once a day. It therefore counts as silent after three usual
/// intervals or twice its longest usual pause, whichever is longer. A silence becomes a usual pause only after it
/// occurs on three days at about the same hour, as with a machine that is switched off at night.
package struct Rhythm: Hashable, Sendable {
    /// Exponentially weighted mean time between readings, in microseconds. 0 before the second reading.
    private(set) var interval: Int64 = 0
    /// The longest usual pause in microseconds. It decays with elapsed time, not with the number of readings.
    private(set) var longest: Int64 = 0
    /// Number of pauses seen, capped at `pausesMin`, and their total length, capped at `learnedFor`.
    private(set) var pausesCount: UInt8 = 0
    private(set) var pausesLength: Int64 = 0
    /// Past silences that may turn out to recur, oldest first.
    private(set) var absences: [Absence] = []
    /// The usual interval of imported history, which counts until live readings have shown the rhythm. 0 without one.
    private(set) var imported: Int64 = 0
    /// How long owners have listened in vain since the last reading, in microseconds. It outlasts restarts.
    var unheardFor: Int64 = 0
    /// What a person has set. It wins over all that was learned, and comes from the plant instead of the saved state.
    var holding: Holding?

    /// A silence that is over.
    struct Absence: Hashable, Sendable {
        /// Start of the latest silence at this time of day.
        var start: Instant
        /// The longest length seen, capped at `lengthsMax` times a shorter one so that one outage cannot dominate.
        var length: Int64
        /// Number of days on which the silence occurred.
        var count: UInt8
    }

    /// Number of pauses required before the rhythm is known.
    package static let pausesMin: UInt8 = 5
    /// Minimum total length of those pauses, a third of the shortest timeout. A device may send five readings in its
    /// first second and then report once an hour.
    static let learnedFor = SilenceTimeout.shortest / 3
    /// The weight of the newest interval, as a divisor.
    private static let intervalWeight: Int64 = 8
    /// Caps a learned interval at this multiple of the timeout. A device that was offline for an hour keeps its rhythm,
    /// while a permanently slower rhythm is learned within a few readings.
    private static let silencesMax: Int64 = 3
    /// Decay constant of `longest`, in microseconds: it loses a third in 12 days, so a weekly pause is retained.
    private static let memory = 2_592_000_000_000.0
    /// Maximum number of absences kept. The oldest is dropped first.
    static let absencesMax = 4
    private static let lengthsMax: Int64 = 4
    /// Number of days on which an absence must occur at about the same hour to become usual.
    private static let habitDays: UInt8 = 3
    /// Tolerance for two absences to count as starting at the same time of day, in microseconds.
    private static let habitHours: Int64 = 7_200_000_000
    private static let day: Int64 = 86_400_000_000

    package init() {}

    /// Creates a rhythm from the interval alone.
    /// - Parameter usualInterval: 0 if unknown.
    init(usualInterval: Int64) {
        interval = min(max(0, usualInterval), SilenceTimeout.longest)  // stored values may be corrupt
        pausesCount = interval > 0 ? Self.pausesMin : 0
    }

    package var isKnown: Bool { isShown || holding != nil }
    private var isShown: Bool { isLearned || imported > 0 }
    private var isLearned: Bool { pausesCount >= Self.pausesMin }

    /// A third of the unclamped silence timeout: the mean interval, or two thirds of the longest pause if larger.
    package var usualInterval: Int64 { max(interval, longest / 3 * 2, imported) }

    /// Whether the series reports at a steady pace, and not on change.
    var isRegular: Bool { isShown && longest <= 2 * interval && holding != .untilChange }

    /// The silence timeout in microseconds. Until the rhythm is known this is `SilenceTimeout.longest`, after which any series
    /// counts as missing.
    package var silentAfter: Int64 {
        if case .span(let length) = holding { return length }
        return isShown && holding == nil ? SilenceTimeout.of(usualInterval: usualInterval) : SilenceTimeout.longest
    }

    func isOverdue(_ pause: Int64) -> Bool { pause > silentAfter && holding != .untilChange }

    /// Whether the series can fall silent while its device goes on.
    /// - Parameter isHistory: Its newest reading was imported.
    func isAwaited(isHistory: Bool) -> Bool { holding != .untilChange && (isKnown || !isHistory) }

    // MARK: Learning

    /// A live device may repeat this many of its past readings in each message.
    private static let repeatedMax: Int64 = 100

    /// Whether a reading belongs to an upload of history, whose pace is not the device's reporting interval. Timestamps
    /// then advance much faster than receive times, or lie far back and arrive in quick succession.
    /// - Parameter step: The reading's timestamp minus the newest one, in microseconds.
    static func isUpload(step: Int64, pause: Int64) -> Bool {
        step / 2 > pause || (pause < learnedFor && step / repeatedMax < -pause)
    }

    /// - Parameter start: Receive time of the reading before the pause.
    package mutating func take(_ pause: Int64, from start: Instant) {
        guard pause > 0, pause <= SilenceTimeout.longest else { return }
        let limit = isLearned ? silentAfter : SilenceTimeout.longest
        longest -= Int64(Double(longest) * Double(pause) / Self.memory)
        if pause <= limit {
            longest = max(longest, pause)
        } else {
            note(Absence(start: start, length: pause, count: 1))
        }
        interval += interval == 0 ? pause : (min(pause, Self.silencesMax * limit) - interval) / Self.intervalWeight
        guard !isLearned else { return }
        pausesLength = min(pausesLength + pause, Self.learnedFor)
        if pausesCount + 1 < Self.pausesMin || pausesLength >= Self.learnedFor { pausesCount += 1 }
        if isLearned { imported = 0 }
    }

    /// - Parameter history: The rhythm of the timestamps in an import.
    mutating func learn(from history: Rhythm) {
        if !isLearned, history.isKnown { imported = history.usualInterval }
    }

    private mutating func note(_ absence: Absence) {
        guard let same = absences.firstIndex(where: { Self.isSameHour($0.start, absence.start) }) else {
            absences.append(absence)
            if absences.count > Self.absencesMax { absences.removeFirst() }
            return
        }
        var habit = absences[same]
        // Repeated absences within one day are a fault, not a daily pattern.
        guard absence.start.microseconds(since: habit.start) > Self.day / 2 else { return }
        absences.remove(at: same)
        let (shorter, longer) = (min(habit.length, absence.length), max(habit.length, absence.length))
        habit = Absence(
            start: absence.start, length: min(longer, Self.lengthsMax * shorter), count: min(habit.count, .max - 1) + 1)
        if habit.count < Self.habitDays { absences.append(habit) } else { longest = max(longest, habit.length) }
    }

    private static func isSameHour(_ one: Instant, _ other: Instant) -> Bool {
        let apart = abs(other.microseconds(since: one) % day)
        return min(apart, day - apart) <= habitHours
    }
}

// MARK: Encoding

extension Rhythm {
    /// Interval, longest pause, count and length of pauses, then start, length and count of each absence.
    private static let headCount = 25
    private static let absenceCount = 17
    static let encodedCountMax = headCount + absencesMax * absenceCount

    /// `imported` and `unheardFor` are written as absences that occurred on no day and have these starts. That keeps
    /// the layout of 0.2.
    private static let importedMark = Instant(microseconds: 0)
    private static let unheardMark = Instant(microseconds: 1)

    package func encoded() -> [UInt8] {
        let marks = [(Self.importedMark, imported), (Self.unheardMark, min(unheardFor, SilenceTimeout.longest))].filter
        { $0.1 > 0 }
        let absences = (absences + marks.map { Absence(start: $0.0, length: $0.1, count: 0) }).suffix(Self.absencesMax)
        var bytes: [UInt8] = []
        bytes.reserveCapacity(Self.headCount + absences.count * Self.absenceCount)
        for number in [interval, longest, pausesLength] { bytes += Self.bytes(number) }
        bytes.append(pausesCount)
        for absence in absences {
            bytes += Self.bytes(absence.start.microseconds) + Self.bytes(absence.length) + [absence.count]
        }
        return bytes
    }

    /// - Returns: nil unless the bytes are what `encoded` wrote.
    package init?(decoding bytes: ArraySlice<UInt8>) {
        guard bytes.count >= Self.headCount, bytes.count <= Self.encodedCountMax,
            (bytes.count - Self.headCount).isMultiple(of: Self.absenceCount)
        else { return nil }
        var rest = bytes
        interval = Self.number(&rest)
        longest = Self.number(&rest)
        pausesLength = Self.number(&rest)
        pausesCount = rest.removeFirst()
        let lengths = 0...SilenceTimeout.longest
        guard lengths.contains(interval), lengths.contains(longest), (0...Self.learnedFor).contains(pausesLength),
            pausesCount <= Self.pausesMin
        else { return nil }
        while !rest.isEmpty {
            let start = Instant(microseconds: Self.number(&rest))
            let absence = Absence(start: start, length: Self.number(&rest), count: rest.removeFirst())
            guard lengths.contains(absence.length) else { return nil }
            switch (absence.count, start) {
            case (0, Self.importedMark): imported = absence.length
            case (0, Self.unheardMark): unheardFor = absence.length
            default: absences.append(absence)
            }
        }
    }

    private static func bytes(_ number: Int64) -> [UInt8] {
        (0..<8).map { UInt8(truncatingIfNeeded: number >> ($0 * 8)) }
    }

    /// - Precondition: eight bytes at least.
    private static func number(_ bytes: inout ArraySlice<UInt8>) -> Int64 {
        defer { bytes = bytes.dropFirst(8) }
        return bytes.prefix(8).reversed().reduce(0) { $0 << 8 | Int64($1) }
    }
}
