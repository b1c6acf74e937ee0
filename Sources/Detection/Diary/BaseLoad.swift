/// Watches the quietest hour of each day. A leak, or a load that was left on, raises it.
struct BaseLoad: Hashable, Sendable {
    private(set) var days = DailyFigure<Float>()
    private var creep = SlowCreep()
    /// The usual size of a day's mean.
    private var scale: Float = 0
    /// A level has been learned, which left few days. They may be part of a season's slope.
    private var hasAdopted = false
    /// A day's mean has been negative. The series is then no meter, and its mean says little about its size.
    private var isSigned = false

    /// The days that a judgement needs. After a level was learned, fewer than the last number double the line.
    private static let daysMin = (first: 5, again: 3, sure: 8)
    private static let settledDays = 14
    /// The quiet time of a day reaches so many hours from its quietest.
    private static let quietHours = 3
    /// Three days must be off, each by this part of the mean.
    private static let meanPart = 0.09
    /// Less is enough if it is this part of the base load itself, and so many of its deviations.
    private static let small = (meanPart: 0.03, basePart: 0.3, deviations: 4.0)
    /// A flow that only a counter's pauses show must grow by this part, and by one rise in so many hours.
    private static let pause = (part: 0.5, hours: 36.0)
    /// A series that is signed, or wanders, must also be off by this multiple of its day's swing.
    private static let swingTimes = 2.0
    private static let test = FigureTest(deviations: 2, floor: 0, days: 3, total: 11)
    /// Two are enough at this multiple of the line, unless the series is too young to have shown a weekend.
    private static let plainTimes = 6.0
    /// A leak begins with a step of this part of the line, unlike a change of the weather.
    private static let stepPart = 0.8
    /// A step of so many deviations is grave, however small.
    private static let graveDeviations = 15.0
    /// A day is a wave if its swing is at least this part of its range.
    private static let wavePart = 0.18
    private static let scaleGain = 0.07

    /// How far the newest day is from the usual one.
    var distance: Double? {
        days[0].flatMap { value in days.usual(least: Self.daysMin.first).map { value - $0.median } }
    }

    /// - Parameters:
    ///   - passed: The days since the last one.
    ///   - hasCourse: The series keeps a timetable.
    mutating func take(_ day: DiaryDay, after passed: Int, hasCourse: Bool) -> [DiaryNote?] {
        days.add(day.flows.likely.min(), after: passed)
        defer { learnScale(day) }
        return [
            judgeStep(day),
            day.number / 7 > (day.number - Int64(passed)) / 7 ? judgeCreep(day, hasCourse: hasCourse) : nil,
        ]
    }

    private mutating func learnScale(_ day: DiaryDay) {
        guard !day.hours.isEmpty else { return }
        isSigned = isSigned || day.hours.mean < 0
        let (size, usual) = (abs(day.hours.mean), Double(scale))
        scale = Float(bounded: usual > 0 ? usual + Self.scaleGain * (size - usual) : size)
    }

    private mutating func judgeStep(_ day: DiaryDay) -> DiaryNote? {
        guard let usual = days.usual(least: hasAdopted ? Self.daysMin.again : Self.daysMin.first), let value = days[0]
        else {
            _ = days.judge(nil, by: nil)
            return nil
        }
        var test = Self.test
        let swing = isSigned || day.wanders ? Self.swingTimes * day.swing : 0
        let finest =
            day.leastRise.map { min(2 * $0, max(Self.pause.part * usual.median, $0 / Self.pause.hours)) } ?? 2
            * day.quantum
        test.floor = max(Self.meanPart * Double(scale), swing, finest)
        if hasAdopted, days.usual(least: Self.daysMin.sure) == nil {
            (test.floor, test.deviations) = (2 * test.floor, 2 * test.deviations)
        }
        let plain = test
        if isSettled, usual.median > Self.small.meanPart * Double(scale) {
            test.floor = min(plain.floor, max(smallest(above: usual), swing, finest))
        }
        let step = value - ([days[1], days[2]].compactMap(\.self).min() ?? usual.median)
        if value - usual.median > Self.plainTimes * plain.line(usual), days[7] != nil { test.days -= 1 }
        let mayRise = days.run > 0 || usual.isWeekly || step > Self.stepPart * test.line(usual)
        guard let lines = days.judge(usual, by: mayRise ? test : nil) else { return nil }
        let ratio = lines * test.line(usual) / plain.line(usual)
        let certainty =
            DiaryNote.graveFrom * (value - usual.offset - usual.median) / (Self.graveDeviations * usual.deviation)
        // Pauses measure a flow so roughly that its deviation hides how plain a step is.
        let isRough = day.leastRise.map { finest < 2 * $0 } == true
        let size = isRough ? DiaryNote.graveFrom * (value - usual.offset - usual.median) / (2 * plain.floor) : 0
        let level = usual.isWeekly ? value - usual.offset : (0..<days.run).compactMap { days[$0] }.median
        return DiaryNote(
            .baseLoad, level, before: usual.median, ratio: max(ratio, certainty, size), since: day.first(of: days.run),
            hour: day.flows.likely.firstIndex(of: day.flows.likely.min() ?? 0) ?? 0)
    }

    private func smallest(above usual: UsualFigure) -> Double {
        max(
            Self.small.meanPart * Double(scale), Self.small.basePart * usual.median,
            Self.small.deviations * usual.deviation)
    }

    private mutating func judgeCreep(_ day: DiaryDay, hasCourse: Bool) -> DiaryNote? {
        // A defrost or a shift is a course too, but not the wave of the weather.
        let range = (day.hours.max() ?? 0) - (day.hours.min() ?? 0)
        let followsDay = hasCourse && day.swing >= Self.wavePart * range
        return creep.take(days: days.all, scale: Double(scale), quantum: day.quantum, followsDay: followsDay)
            .map {
                DiaryNote(.creep, $0.value, before: $0.before, since: day.first(of: 7 * SlowCreep.weeksCount - 7))
            }
    }

    /// Whether the newest day is plainly off, though too few days are for a note.
    var hasLeapt: Bool {
        guard (1..<Self.test.days).contains(days.run), let distance else { return false }
        return distance > Self.plainTimes * Self.meanPart * Double(scale)
    }

    /// The newest day's base load without what its weekday adds.
    var figure: Double? { days[0].map { $0 - (days.usual(least: 1)?.offset ?? 0) } }

    /// Whether it knows two of each weekday. A younger series may still be showing what is usual for it.
    var isSettled: Bool { (0..<UsualFigure.daysCount).count { days[$0] != nil } >= Self.settledDays }

    /// Whether a day was as quiet as before: in the note's own hours, or for longer than a plumber shuts a valve.
    /// - Parameter wasAlarmed: A few quiet hours may then be those of a meter that hung.
    func isBack(from note: DiaryNote, on day: DiaryDay, wasAlarmed: Bool) -> Bool {
        guard note.mayBeMended(isOfTotal: day.leastRise != nil) else { return false }
        let offset = days.usual(least: 1)?.offset ?? 0
        let flows = day.flows.most
        let quiet = flows.indices.filter { hour in
            flows[hour].map { note.isBack(at: $0 - offset) } == true
                && !flows[max(0, hour - 1)...].prefix(3).contains { $0.map(note.isStop) == true }
        }
        return quiet.count > Self.quietHours
            || quiet.contains {
                note.subject == .creep || (!wasAlarmed && note.isAbout(hour: $0, within: Self.quietHours))
            }
    }

    /// Whether two of the note's hours in a row are as quiet as before. A base load that follows the week is judged by whole days.
    /// - Parameter leastRise: A counter may have been about to rise by this much.
    func isMended(_ note: DiaryNote, by means: [Double], untilHour hour: Int, leastRise: Double?) -> Bool {
        note.isAbout(hour: hour, within: Self.quietHours) && note.mayBeMended(isOfTotal: leastRise != nil)
            && means.map { $0 + (leastRise ?? 0) }.allSatisfy { note.isBack(at: $0) && !note.isStop($0) }
            && days.usual(least: 1)?.isWeekly != true
    }

    /// Takes the newest days as usual: so many, or else those that are off.
    mutating func adopt(days count: Int? = nil) {
        guard count != nil || days.run > 0 else { return }
        days.keep(newest: count ?? days.run)
        (hasAdopted, creep) = (true, SlowCreep())
    }

    mutating func code(with coder: inout some StateCoder) {
        days.code(with: &coder)
        creep.code(with: &coder)
        coder.code(&scale)
        (hasAdopted, isSigned, _, _) = coder.code(flags: hasAdopted, isSigned, false, false)
    }
}
