import Telemetry

/// The ways out of an alarm: the series comes back, it is learned, or it moves to another of its set-points.
extension DetectorState {
    /// An alarm inside the usual range is learned after this time. It is longer than a day, so that a fault of one day is
    /// told to its end.
    static let learnedInRange: Seconds = 26 * .hour
    /// The leap of a new series is learned when it has lasted as long as all before it, and at least this long.
    private static let learnedEarly: Seconds = 5 * .minute
    /// An alarm that ends by itself moves the range this part of the way to what it showed, and raises records to this
    /// multiple at most. So the same fault is told again, and what keeps coming is learned.
    private static let rangePart = 0.7
    private static let recordTimes: Float = 2

    /// An excursion on a timetable may last this many times as long as the one that showed the timetable.
    private static let routineTimes = 1.5
    /// An alarm that stays far, or keeps getting worse, is learned after this time, if `acceptAfter` is no longer.
    private static let learnedFar: Seconds = 4 * .week

    /// A series that stood still has come alive once it has changed its level this often.
    private static let movesMin: UInt8 = 10
    /// A machine has been on standby if it never reached this part of what it shows now.
    private static let standbyPart = 0.25
    /// A series up to this age may have seen only holidays, if its mean is below this part of a shift of this length.
    private static let holidays = (age: 4 * Seconds.week, part: 0.33, shift: 5 * Seconds.hour)

    /// The normal ranges of the series, the current one first.
    var usual: [ClosedRange<Double>] { [picture.usual.range] + setPoints.ranges }

    /// Follows the active alarm by one reading, and closes it if it is over or learned.
    mutating func continueAlarm(_ seen: SeriesPicture.Observation) {
        guard var alarm else { return }
        alarm.take(seen, picture)
        self.alarm = alarm
        if alarm.isOver {
            endLeak(with: alarm)
            close(alarm, learning: lesson(of: alarm))
        } else if isLearned(alarm) {
            takeIn(alarm, keepsNote: mayLeak(in: alarm) && diary.note?.isLeak == true)
        }
    }

    /// A note that came during an alarm tells of the same fault. But a stay ends at the mean, which a leak may be near.
    private mutating func endLeak(with alarm: OpenAlarm) {
        guard let note = diary.note, note.isLeak, note.mayBeMended(isOfTotal: counter.isKnown),
            (Double(note.age) + 1) * .hour < picture.time.seconds(since: alarm.start),
            alarm.cause != .stay || note.isBack(at: picture.value)
        else { return }
        diary.change { $0.endNote() }
    }

    private func isLearned(_ alarm: OpenAlarm) -> Bool {
        let length = picture.time.seconds(since: alarm.start)
        if alarm.cause == .early {
            // Any other new series may just show the next part of its day.
            let isSure = alarm.isTold && NewSeriesLeap.isSmooth(picture) && !counter.isKnown
            let least = isSure ? Self.learnedInRange : Self.learnedEarly
            return length >= max(least, picture.memory.age)
        }
        guard let patience else { return false }
        let soon = min(patience, Self.learnedInRange)
        if picture.memory.age < .week, hasRested(before: alarm) { return length >= soon }
        guard !alarm.isKept else { return false }
        // Work goes up and down, whereas a fault stays where it is.
        if length >= soon, alarm.inBand.ended >= Self.movesMin {
            if hasResumed(in: alarm) || (length >= patience && hasRested(before: alarm)) { return true }
        }
        if length >= max(Self.learnedFar, patience) { return true }
        // The diary needs a further day to name the leak.
        if mayLeak(in: alarm), !diary.hasNote, diary.pages?.base.hasLeapt == true { return false }
        let hangs =
            (alarm.cause == .stuck && picture.stillRecord == .stillBetween) || (alarm.cause.isGrave && !picture.wanders)
        // A drift shows only from day to day, so it takes two days to see that it has stopped.
        let days = alarm.cause == .drift ? 2.0 : 1
        if alarm.inRange >= days * soon, !hangs { return true }
        let calm = min(alarm.unchanged, alarm.notFar)
        // Weather and seasons take a series that wanders beyond its range all the time, and it need not come back.
        guard picture.wanders, alarm.cause != .stuck else { return length >= patience && calm >= soon }
        let isFar = alarm.cause == .far && alarm.notFar < soon
        // A young series may only seem to wander, and a weekend interrupts a drift.
        let calmDays = picture.memory.age < SeriesPicture.youngWander.age && !isFar ? 2 : days
        return length >= (isFar ? patience : min(patience, 2 * soon)) && alarm.unchanged >= calmDays * soon
    }

    /// Whether a leak would explain an alarm. Elsewhere than in a use that mostly rests, its note would only outlast the fault.
    func mayLeak(in alarm: OpenAlarm) -> Bool { alarm.mayBeLeak && alarm.cause != .drift && mostlyRests }

    var mostlyRests: Bool {
        !picture.wanders && picture.usual.low >= 0 && picture.usual.low < Self.standbyPart * picture.mean
    }

    /// Whether a series has begun to work. Its range so far was that of a machine at rest.
    private func hasRested(before alarm: OpenAlarm) -> Bool {
        guard alarm.cause == .far, !picture.contact.isTwoValued else { return false }
        let (usual, peak) = (picture.usual, alarm.shown.peaks.high)
        return (usual.width <= 2 * picture.quantum && alarm.inBand.ended >= Self.movesMin)
            || (picture.isSwitchedOn(at: peak) && usual.high < Self.standbyPart * peak)
    }

    /// Whether an alarm looks like a working day of a load that was first watched in the holidays.
    private func isWorkingDay(_ alarm: OpenAlarm) -> Bool {
        picture.memory.age < Self.holidays.age && picture.usual.low >= 0
            && picture.mean < Self.holidays.part * alarm.shown.held.high
            && picture.time.seconds(since: alarm.start) >= Self.holidays.shift
    }

    /// Whether something that rests at 0 has shown amounts on earlier occasions too, as a rain gauge or a tap does.
    private func isUsedAgain(in alarm: OpenAlarm) -> Bool {
        alarm.cause == .far && picture.usual.low == 0 && !picture.contact.isTwoValued
            && picture.usual.high <= 2 * picture.quantum && picture.memory.all.peaks.high > 2 * picture.quantum
    }

    /// Whether an alarm is that of a series which has taken up its former work after a rest.
    private func hasResumed(in alarm: OpenAlarm) -> Bool {
        alarm.cause == .off && picture.usual.distance(of: alarm.shown.held) > picture.width
            && picture.resumes(at: alarm.shown.held.high)
    }

    /// What the series learns from an alarm that has ended by itself. A far one teaches its range only if the
    /// series has begun to work.
    private mutating func lesson(of alarm: OpenAlarm) -> Extremes {
        if hasResumed(in: alarm) { return resumed(after: alarm) }
        let isRecent = recurrence.isRecent(at: alarm.start)
        let (isAsBefore, isUsedAgain) = (isRecent && isAsBefore(alarm), isRecent && isUsedAgain(in: alarm))
        var (lesson, period) = alarm.cause == .far || alarm.cause == .early ? recurrence.take(alarm) : (Extremes(), nil)
        let worksNow =
            isAsBefore || isUsedAgain || (period != nil && isWorkingDay(alarm))
            || (hasRested(before: alarm) && (picture.memory.age < .week || period != nil))
        if worksNow || period.map({ recurrence.isOriginal(period: $0, of: picture) }) == true {
            picture.days = DayMean()
            if worksNow { return alarm.shown }
            // The usual range stays narrow, so that a fault between the two levels is still far.
            picture.routineLength = Self.routineTimes * picture.time.seconds(since: alarm.start)
            return Extremes(peaks: alarm.shown.peaks, records: alarm.shown.records)
        }
        guard alarm.cause != .early else { return lesson }
        let (all, shown) = (picture.memory.all, alarm.shown)
        if all.peaks.distance(of: shown.peaks) <= all.peaks.width {
            lesson.peaks = lesson.peaks.union(all.peaks.growth(towards: shown.peaks, part: 1))
        }
        guard all.held.distance(of: shown.held) <= picture.width else { return lesson }
        lesson.held = lesson.held.union(all.held.growth(towards: shown.held, part: Self.rangePart))
        lesson.records = pointwiseMax(lesson.records, pointwiseMin(shown.records, Self.recordTimes * all.records))
        return lesson
    }

    /// All that an alarm has shown, and the former range with it.
    private mutating func resumed(after alarm: OpenAlarm) -> Extremes {
        var lesson = alarm.shown
        lesson.take(Extremes(held: picture.memory.former, peaks: picture.memory.former))
        (picture.days, diary) = (DayMean(), Diary())
        // The records of a rest say nothing about work.
        for record in [Record.jump, .restlessness, .oddness] {
            lesson[record] = max(lesson[record], lesson.held.width / 2)
        }
        picture.side.ended = 0
        return lesson
    }

    /// Whether the series has taken up again what was usual months ago, as after a closure or in a new season.
    private func isAsBefore(_ alarm: OpenAlarm) -> Bool {
        let former = picture.memory.former
        return alarm.cause == .far && !former.isEmpty
            && former.distance(of: alarm.shown.peaks) <= SeriesPicture.formerPart * former.width
    }

    private mutating func close(_ alarm: OpenAlarm, learning lesson: Extremes) {
        self.alarm = nil
        picture.memory.learn(lesson)
        (picture.restlessness, picture.oddness) = (0, 0)
        if picture.time.seconds(since: alarm.start) > .hour { picture.days.restart() }
    }

    /// Takes what an alarm has shown as normal from now on. A level that was steady for most of the alarm and is clear
    /// of the usual range becomes another set-point. All else joins the usual range.
    /// - Parameter keepsNote: The diary goes on telling of a leak, while the rules look for further faults again.
    mutating func takeIn(_ alarm: OpenAlarm, keepsNote: Bool = false) {
        // A few readings underestimate the spread, so make the new range as wide as the old one.
        let room = max(0, picture.usual.width - alarm.band.width) / 2
        let level = ClosedRange(between: alarm.band.low - room, alarm.band.high + room)
        let isSteady = 2 * alarm.inBand.length >= picture.time.seconds(since: alarm.start) && !picture.wanders
        if isSteady, !keepsNote, alarm.cause != .early, !level.overlaps(picture.usual.range) { return move(to: level) }
        var shown = hasResumed(in: alarm) ? resumed(after: alarm) : alarm.shown
        shown.held.take(picture.value)
        // The series has moved once, and keeps to its new level as it did to the old.
        if alarm.cause == .shift { for record in [Record.dayStep, .above, .notAbove] { shown[record] = 0 } }
        close(alarm, learning: shown)
        // A run that goes on is judged again only once the series has shown that it moves.
        if alarm.cause == .stuck { picture.still.ended = 0 }
        if alarm.cause == .stay || alarm.cause == .stuck { picture.side.ended = 0 }
        picture.side.restart()
        if alarm.cause.hasLine {
            picture.days.adoptLast()
            if let (value, level) = diary.shift, alarm.cause.isGrave { picture.moveMean(by: value - level) }
            if !keepsNote { diary.change { $0.adoptLevel() } }
        }
        for range in setPoints.forget(overlapping: picture.usual.range) {
            picture.memory.learn(Extremes(held: Extent(range), peaks: Extent(range)))
        }
        residual = EWMAResidual()
    }

    /// Follows the series to another of its set-points, which ends an alarm.
    /// - Returns: true while it is on its way to one.
    mutating func changeSetPoint() -> Bool {
        guard !setPoints.isEmpty else { return false }
        let (value, time) = (picture.value, picture.time)
        if picture.usual.distance(of: value) > 0, let range = setPoints.enter(value, at: time) {
            move(to: range)
            return true
        }
        return setPoints.travels(value, at: time, from: picture.usual.range) && alarm == nil
    }

    private mutating func move(to range: ClosedRange<Double>) {
        setPoints.leave(picture.usual.range, at: picture.time)
        (alarm, residual, diary) = (nil, EWMAResidual(), Diary())
        picture.move(to: range)
    }
}
