import Telemetry

/// What a series has done on each of its last days: its base load, its cycles, its course and its routines.
///
/// The rules compare a reading with the most extreme before it. The diary compares a day with the median day, and so finds
/// the faults that stay inside the range. A reading only adds to three tallies; all else happens once an hour.
struct Diary: Hashable, Sendable {
    @IndirectOptional private(set) var pages: DiaryPages?
    private var tally = HourTally()
    /// What each reading asks of the pages: whether a note stands, and whether the series is far from its level.
    private(set) var hasNote = false
    private var isShifted = false
    /// No reading has told the note yet.
    private var isNews = false
    /// The time that the tallies have not got yet, in ticks.
    private var waiting: UInt16 = 0
    /// Rises with each pause that is far from the usual interval, and falls with the others.
    private var irregularity: UInt8 = 0
    private var cycles = CycleTally()
    private(set) var isHoliday = false
    /// A day has begun, and the calendar and the forest have not been asked since.
    private(set) var asksCalendar = true
    private(set) var asksForest = false
    private var steps = StepTally()

    /// The node's settings, and what the series is.
    struct Terms {
        /// After how long an alarm is learned; nil for never.
        let patience: Seconds?
        let rules: RuleSet
        /// The smallest rise of a counter; nil for other series.
        let leastRise: Double?
        /// The rules have an alarm that a leak would explain.
        let mayBeLeak: Bool
        /// The note of a leak outlasts the alarms of the rules.
        let keepsLeak: Bool
    }

    /// A value that the series has held up to its newest reading.
    struct Entry {
        let value: Double
        let pause: Seconds
        /// The value is a counter's mean rate, which is true however long the pause.
        let isMean: Bool
        let local: Instant
        let isAlarmed: Bool
    }

    /// The raw scores of the first reading that tells a note. Whatever a rule finds later ranks above them.
    private static let noteRaw = 1.25...1.45
    /// A value says nothing about a longer pause. That of a regular series holds only for an hour or two intervals.
    private static let pauseMax: Seconds = 14 * .hour
    /// A series reports irregularly, such as on change, from the first of these scores. The second is the highest.
    private static let irregular: (from: UInt8, most: UInt8) = (40, 200)
    /// A pause is irregular if it differs from the usual interval by this part.
    private static let irregularPart = 0.4
    /// The tallies take a value at most this often. Their single precision would lose shorter times.
    private static let beat: Seconds = 0.9
    private static let tick: Seconds = 20e-6

    var hasPages: Bool { _pages.hasValue }
    var note: DiaryNote? { hasNote ? pages?.note : nil }
    @inline(__always) var shift: (value: Double, usual: Double)? { isShifted ? pages?.level.shift : nil }

    /// - Returns: The time that `turn` must divide, if a new hour has begun.
    @inline(__always) mutating func take(_ entry: Entry, interval: Seconds, mean: Double) -> Seconds? {
        let isOdd = abs(entry.pause - interval) > Self.irregularPart * interval
        irregularity = isOdd ? min(irregularity, Self.irregular.most) + 3 : max(irregularity, 1) - 1
        let holds = entry.isMean || irregularity >= Self.irregular.from || entry.pause <= max(.hour, 2 * interval)
        var length = (holds && entry.pause <= Self.pauseMax ? entry.pause : 0) + Double(waiting) * Self.tick
        waiting = length < Self.beat ? UInt16(length / Self.tick) : 0
        if length < Self.beat { length = 0 }
        if length > 0 { cycles.add(entry.value, for: length, mean: mean) }
        guard HourProfile.hour(of: entry.local) == tally.hour else { return length }
        if length > 0 { tally.add(entry.value, for: length, isAlarmed: entry.isAlarmed) }
        return nil
    }

    /// - Returns: The step as a multiple of the line for a spike.
    @inline(__always) mutating func take(step: Double) -> Double { steps.take(step) }

    /// Divides the time since the last reading among its hours, and closes those that are over.
    mutating func turn(_ entry: Entry, length: Seconds, _ picture: borrowing SeriesPicture, _ terms: Terms) {
        let now = HourProfile.hour(of: entry.local)
        let past = Double(entry.local.microseconds &- now &* CalendarUnit.hour.length) * 1e-6
        while tally.hour != now {
            // The pause reaches so far back into the hour of the tally.
            let reach = tally.hour < now ? length - past - (Double(now) - Double(tally.hour) - 1) * .hour : -.infinity
            if reach > 0 { tally.add(entry.value, for: min(reach, .hour), isAlarmed: entry.isAlarmed) }
            let next = reach > -.hour ? tally.hour + 1 : now
            close(until: next, picture, terms)
            tally.begin(next)
        }
        if min(past, length) > 0 { tally.add(entry.value, for: min(past, length), isAlarmed: entry.isAlarmed) }
    }

    private mutating func close(until next: Int64, _ picture: borrowing SeriesPicture, _ terms: Terms) {
        // A series that has had no whole hour yet takes no memory for pages.
        guard hasPages || tally.summary != nil, tally.hour >= 0, next > tally.hour else { return }
        let (tally, isHoliday, endsDay) = (tally, isHoliday, next / 24 > tally.hour / 24)
        let counted = endsDay ? cycles.close(mean: picture.mean) : nil
        if !hasPages { pages = DiaryPages() }
        change { $0.close(tally, hours: next - tally.hour, isHoliday: isHoliday, picture, terms) }
        guard endsDay else { return }
        var today = steps
        change {
            $0.close(day: tally.hour / 24, cycles: counted, isHoliday: isHoliday, picture, terms)
            today = $0.steps.take(today)
        }
        steps = today
        (self.isHoliday, asksCalendar, asksForest) = (false, true, counted != nil && terms.rules.has(.forest))
    }

    /// Changes the pages, if there are any.
    @inline(__always) mutating func change(_ body: (inout DiaryPages) -> Void) {
        guard let (before, after, shift) = pages?.change(body) else { return }
        (hasNote, isShifted) = (after != nil, shift)
        isNews =
            hasNote
            && (isNews || before?.subject != after?.subject || before?.gravity != after?.gravity
                || before?.since != after?.since)
    }

    mutating func mark(holiday: Bool) { (isHoliday, asksCalendar) = (holiday, false) }

    @inline(never) mutating func consult(_ forest: CycleForest?) {
        asksForest = false
        if let forest { change { $0.consult(forest) } }
    }

    /// - Returns: The note that stood at a reading's local time, and its raw score, which is higher the first time.
    mutating func tell(at local: Instant, isNewest: Bool) -> (note: DiaryNote, raw: Double)? {
        guard let note, isNewest || HourProfile.hour(of: local) >= tally.hour &- Int64(note.age) else { return nil }
        guard isNewest, exchange(&isNews, with: false) else { return (note, Detector.lastingRaw) }
        return (note, Self.noteRaw.lowerBound + note.gravity * (Self.noteRaw.upperBound - Self.noteRaw.lowerBound))
    }

    /// - Returns: The note of a leak, once, if no reading has told it yet.
    mutating func tellLeak() -> DiaryNote? {
        guard isNews, let note, note.isLeak else { return nil }
        isNews = false
        return note
    }

    mutating func code(with coder: inout some StateCoder) {
        tally.code(with: &coder)
        cycles.code(with: &coder)
        steps.code(with: &coder)
        coder.code(&waiting)
        coder.code(&irregularity)
        coder.code(&asksForest)
        let flags = coder.code(flags: hasPages, isNews, isHoliday, asksCalendar)
        if flags.0, !hasPages { pages = DiaryPages() }
        change { $0.code(with: &coder) }
        (isNews, isHoliday, asksCalendar) = (flags.1, flags.2, flags.3)
    }
}
