import Telemetry

/// The part of a diary that changes once an hour. It keeps one note at a time.
struct DiaryPages: Hashable, Sendable {
    /// Where the last note stands. Raw values are stored.
    enum Fate: UInt8 { case recovered, standing, learned, accepted }

    // The fields have the order that leaves the fewest gaps in memory.
    private var endedAt = Instant.epoch
    private var course = DayCourse()
    /// The means of today's hours.
    private var today = Row<24, Float>()
    /// The newest day that has ended, counted from the epoch in local time.
    private var day: UInt32 = 0
    private(set) var cycles = Cycles()
    private(set) var level = Level()
    private(set) var base = BaseLoad()
    var steps = Steps()
    private var last = DiaryNote()
    private(set) var fate = Fate.recovered
    /// How many of today's hours had an alarm of the rules.
    private var alarmedHours: UInt8 = 0
    private var routines = Routines()
    private var pauses = Pauses()

    /// A day counts with so many hours, and is left to the rules if they had an alarm in more than the second number.
    private static let hoursMin = 20
    private static let alarmedMax: UInt8 = 2
    private static let alarmedAllDay: UInt8 = 18
    private static let relapseWithin: Seconds = 3 * .day

    var note: DiaryNote? { fate == .standing ? last : nil }
    var acceptedAt: Instant? { fate == .accepted ? endedAt : nil }

    /// - Returns: The note before and after a change, and whether the series is far from its level now.
    @inline(__always) mutating func change(_ body: (inout Self) -> Void) -> (DiaryNote?, DiaryNote?, isShifted: Bool) {
        let before = note
        body(&self)
        return (before, note, level.shift != nil)
    }

    /// - Parameter hours: Until the next hour that the diary closes.
    mutating func close(
        _ tally: HourTally, hours: Int64, isHoliday: Bool, _ picture: borrowing SeriesPicture, _ terms: Diary.Terms
    ) {
        let (hour, summary) = (Int(tally.hour % 24), tally.summary)
        today[hour] = summary?.mean
        if tally.isAlarmed { alarmedHours = min(alarmedHours, 24) + 1 }
        level.take(summary, isAlarmed: tally.isAlarmed, picture)
        if let summary { last.take(hour: summary.mean) }
        if fate == .standing {
            let figure = last.subject == .baseLoad && base.isSettled ? base.figure : nil
            if last.grow(byHours: hours, patience: terms.patience, isWeather: picture.wanders, figure: figure) {
                learnNote()
            }
        }
        let missed = routines.take(
            !isHoliday && !tally.isAlarmed && hours == 1 ? summary?.peak : nil, hour: hour,
            kind: DiaryDay.kind(of: tally.hour / 24), range: max(picture.memory.all.peaks.width, 2 * picture.quantum))
        if let note {
            let isDue = note.subject == .routine && note.isAbout(hour: hour, within: 1) && note.age > 12
            if note.subject == .baseLoad, !tally.isAlarmed, hour > 0, let mean = summary?.mean,
                let before = today[hour - 1],
                base.isMended(note, by: [before, mean], untilHour: hour, leastRise: terms.leastRise)
            {
                (fate, endedAt) = (.recovered, picture.time)
            }
            if isDue, let peak = summary?.peak, note.isBack(at: peak) { fate = .recovered }
        } else if let missed, terms.rules.has(.routines) {
            // The first of the two hours that have missed the peak is the routine's own.
            let own = max(0, tally.hour - 1)
            open(
                DiaryNote(
                    .routine, missed.value, before: missed.usual, ratio: DiaryNote.graveFrom, since: own / 24,
                    hour: Int(own % 24)))
        }
    }

    mutating func close(
        day number: Int64, cycles counted: (starts: Double, run: Seconds)?, isHoliday: Bool,
        _ picture: borrowing SeriesPicture, _ terms: Diary.Terms
    ) {
        defer { (today, alarmedHours) = (Row(), 0) }
        // The clocks of some countries go back over midnight.
        guard number > day else { return }
        let (passed, known) = (Int(min(number - Int64(day), Int64(UsualFigure.daysCount))), (0..<24).map { today[$0] })
        let isWhole = known.count { $0 != nil } >= Self.hoursMin
        let hours = isWhole ? course.timetable.filled(known, kind: DiaryDay.kind(of: number)) : []
        let ended = DiaryDay(
            number: number, hours: hours,
            flows: pauses.flows(in: hours, known: known, leastRise: terms.leastRise, after: passed),
            cycles: counted, isOrdinary: !isHoliday && alarmedHours <= Self.alarmedMax, width: picture.width,
            quantum: picture.quantum, leastRise: terms.leastRise, wanders: picture.wanders)
        day = UInt32(clamping: number)
        last.take(day: hours)
        let notes =
            course.take(ended, after: passed, isNoted: note?.subject.rule == .timetable)
            + cycles.take(ended, after: passed) + base.take(ended, after: passed, hasCourse: course.timetable.isKept)
        if terms.mayBeLeak, note == nil, let leak = notes.lazy.compactMap(\.self).first(where: \.isLeak) {
            open(leak)
        } else if alarmedHours >= Self.alarmedAllDay, !terms.keepsLeak || note?.isLeak != true {
            // The alarm of the rules speaks for the series. A figure that is still off after it gives a new note.
            if fate == .standing, !last.isKept { fate = .learned }
        } else if let note {
            follow(note, through: ended)
            if fate == .recovered { endedAt = picture.time }
        } else if hasRelapsed(at: picture.time) {
            fate = .standing
        } else if let found = notes.lazy.compactMap(\.self).first(where: { terms.rules.has($0.subject.rule) }) {
            open(found)
        }
    }

    /// Whether a leak is back for a whole day, soon after it seemed mended. Somebody may only have shut a valve.
    private func hasRelapsed(at time: Instant) -> Bool {
        fate == .recovered && last.isLeak && time.seconds(since: endedAt) < Self.relapseWithin
            && base.figure.map(last.isBack) == false
    }

    /// Asks the forest of the series' metric about the cycles of the days that have ended.
    mutating func consult(_ forest: CycleForest) {
        if note == nil, let found = forest.note(on: cycles, day: Int64(day)) { open(found) }
    }

    private mutating func open(_ note: DiaryNote) { (last, fate) = (note, .standing) }

    private mutating func follow(_ note: DiaryNote, through day: DiaryDay) {
        let (figure, isBack): (Double?, Bool?) =
            switch note.subject {
            case .baseLoad, .creep: (base.figure, base.isBack(from: note, on: day, wasAlarmed: alarmedHours > 0))
            case .starts: (cycles.starts[0], nil)
            case .runLength: (cycles.runs[0].map { $0 * .minute }, nil)
            case .timetable, .late: (nil, course.isBack(from: note))
            case .routine: (nil, false)
            }
        if isBack ?? figure.map(note.isBack) ?? false {
            fate = .recovered
        } else if !day.wanders, let worse = figure.flatMap(note.worsened) {
            open(worse)
        }
    }

    /// Takes the days since the note began as usual. A base load that is off too has the same cause.
    mutating func learnNote() {
        guard let note else { return }
        let days = Int(min(max(Int64(day) - note.since + 1, 0), Int64(UsualFigure.daysCount)))
        base.adopt(days: note.subject == .baseLoad ? days : nil)
        switch note.subject {
        case .starts, .runLength: cycles.adopt(days: days)
        case .timetable, .late: course = DayCourse()
        case .routine: routines = Routines()
        case .baseLoad, .creep: break
        }
        fate = .learned
    }

    mutating func acceptNote(at time: Instant) {
        guard note != nil else { return }
        learnNote()
        (fate, endedAt) = (.accepted, time)
    }

    mutating func endNote() { if fate == .standing, !last.isKept { fate = .recovered } }

    mutating func reopen() { if fate == .accepted { (fate, last.isKept) = (.standing, true) } }

    /// The rules have learned the series at another level.
    mutating func adoptLevel() {
        learnNote()
        base.adopt()
        level = Level()
    }

    /// The figure behind a kind of finding on each of the last days that has one, the oldest first.
    func figures(behind kind: Finding.Kind) -> [(date: String, value: Double)] {
        let figures: [Double?] =
            switch kind {
            case .baseLoad, .creep: base.days.all
            case .starts: cycles.starts.all
            case .runLength: cycles.runs.all.map { $0.map { $0 * .minute } }
            case .timetable, .late: course.shares.all
            default: []
            }
        return figures.enumerated().reversed().compactMap { age, value in
            value.map { (DiaryNote.date(of: Int64(day) - Int64(age)), $0) }
        }
    }

    mutating func code(with coder: inout some StateCoder) {
        var raw = fate.rawValue
        today.code(with: &coder)
        coder.code(&alarmedHours)
        coder.code(&day)
        base.code(with: &coder)
        cycles.code(with: &coder)
        course.code(with: &coder)
        routines.code(with: &coder)
        level.code(with: &coder)
        steps.code(with: &coder)
        pauses.code(with: &coder)
        last.code(with: &coder)
        coder.code(&raw)
        coder.code(&endedAt)
        fate = Fate(rawValue: raw) ?? .learned
    }
}
