package import Telemetry

/// A finding of the diary. It stands until its figure is back, or is learned.
package struct DiaryNote: Hashable, Sendable {
    /// Raw values are stored.
    enum Subject: UInt8, CaseIterable {
        case baseLoad, starts, runLength, timetable, late, routine, creep

        var kind: Finding.Kind {
            switch self {
            case .baseLoad: .baseLoad
            case .starts: .starts
            case .runLength: .runLength
            case .timetable: .timetable
            case .late: .late
            case .routine: .routine
            case .creep: .creep
            }
        }

        var rule: RuleSet.Member {
            switch self {
            case .baseLoad: .baseLoad
            case .starts, .runLength: .cycles
            case .timetable, .late: .timetable
            case .routine: .routines
            case .creep: .slowCreep
            }
        }
    }

    private var value: Float = 0
    private var before: Float = 0
    /// The distance as a multiple of the line.
    private var ratio: Float = 1
    private var firstDay: UInt32 = 0
    /// For how many hours it has stood.
    private(set) var age: UInt16 = 0
    private(set) var subject = Subject.baseLoad
    /// The hour of the day that it is about.
    private(set) var hour: UInt8 = 0
    /// Only a return or a person ends it, because it was reopened.
    var isKept = false
    private var proof = RepairProof.leaking

    /// Below this multiple of its line a note is slight. It is then learned as soon as an alarm inside the range is.
    static let graveFrom = 3.0
    private static let ratioMax = 1e6
    /// A figure is back when this part of its distance is left.
    private static let leftPart = 0.6
    private static let stoppedPart = 0.1
    /// An hour shows the usual base load if it differs by less than this part.
    private static let usualPart = 0.5
    /// A figure is still growing if it is this many times as far off as when it was told.
    private static let growingTimes = 1.2
    /// Later days would overflow a time.
    private static let dayMax: UInt32 = 10_000_000

    init() {}

    /// - Parameter since: The local day on which the figure was first off, counted from the epoch.
    init(_ subject: Subject, _ value: Double, before: Double, ratio: Double = 1, since: Int64, hour: Int = 0) {
        (self.subject, firstDay, self.hour) = (subject, min(UInt32(clamping: since), Self.dayMax), UInt8(hour))
        (self.value, self.before) = (Float(bounded: value), Float(bounded: before))
        self.ratio = max(1, Float(bounded: min(ratio, Self.ratioMax)))
    }

    var since: Int64 { Int64(firstDay) }

    /// From 0 for a figure at its line towards 1.
    var gravity: Double { 1 - 1 / Double(ratio) }

    /// Whether the base load has plainly risen.
    var isLeak: Bool { subject == .baseLoad && Double(ratio) >= Self.graveFrom }

    func isAbout(hour other: Int, within hours: Int) -> Bool { (other - Int(hour) + 24 + hours) % 24 <= 2 * hours }

    /// The note for a figure that is now at least twice as far off. It ranks higher, and stands anew.
    func worsened(to figure: Double) -> DiaryNote? {
        let times = times(of: figure)
        guard times >= 2, times.isFinite else { return nil }
        var worse = DiaryNote(
            subject, figure, before: Double(before), ratio: times * Double(ratio), since: since, hour: Int(hour))
        worse.isKept = isKept
        return worse
    }

    func isBack(at figure: Double) -> Bool { times(of: figure) < Self.leftPart }

    /// Whether an hour has far less than the usual base load. That shows no repair, but that the meter or the supply has stopped.
    func isStop(_ flow: Double) -> Bool { subject == .baseLoad && abs(flow) < Self.stoppedPart * Double(before) }

    /// Whether quiet hours may end it. Most series that are no totals belong to machines, whose rest is their recovery.
    func mayBeMended(isOfTotal: Bool) -> Bool { !isOfTotal || subject != .baseLoad || proof == .complete }

    mutating func take(hour flow: Double) {
        proof.take(
            isQuiet: isBack(at: flow), isUsual: abs(flow - Double(before)) < Self.usualPart * abs(Double(before)))
    }

    mutating func take(day flows: [Double]) { proof.closeDay(quietCount: flows.count(where: isBack), of: flows.count) }

    /// How far a figure is off, as a multiple of the distance that was told.
    private func times(of figure: Double) -> Double { (figure - Double(before)) / (Double(value) - Double(before)) }

    /// - Parameters:
    ///   - patience: After how long an alarm is learned; nil for never.
    ///   - isWeather: The series wanders, so the note is slight in any case.
    ///   - figure: That of the newest day. A note whose figure is still growing is never slight.
    /// - Returns: Whether it is learned now.
    mutating func grow(byHours hours: Int64, patience: Seconds?, isWeather: Bool, figure: Double?) -> Bool {
        age = UInt16(clamping: Int(age) + Int(UInt16(clamping: hours)))
        guard let patience, !isKept else { return false }
        let isGrowing = figure.map { times(of: $0) >= Self.growingTimes } ?? false
        let isSlight = !isGrowing && (isWeather || Double(ratio) < Self.graveFrom)
        return Double(age) * .hour >= (isSlight ? min(patience, DetectorState.learnedInRange) : patience)
    }

    var finding: Finding {
        .ofDiary(
            subject.kind, Double(value), before: Double(before), since: Self.date(of: since),
            hour: subject == .baseLoad || subject == .routine ? Int(hour) : nil)
    }

    package static func isNote(_ finding: Finding) -> Bool { Subject.allCases.contains { $0.kind == finding.kind } }

    static func date(of day: Int64) -> String {
        LocalClock.utc.date(of: Instant(microseconds: min(max(day, 0), Int64(dayMax)) * CalendarUnit.day.length))
    }

    mutating func code(with coder: inout some StateCoder) {
        var raw = subject.rawValue
        coder.code(&raw)
        coder.code(&value)
        coder.code(&before)
        coder.code(&ratio)
        coder.code(&firstDay)
        coder.code(&hour)
        coder.code(&age)
        let flags = coder.code(flags: isKept, proof.flags.0, proof.flags.1, false)
        (isKept, proof.flags) = (flags.0, (flags.1, flags.2))
        (subject, hour, ratio) = (Subject(rawValue: raw) ?? .baseLoad, hour % 24, max(ratio, 1))
    }
}
