/// The reasons and the words for what a series' diary finds. All have one form, such as
/// `base load at 03:00: 5.9 instead of 1.9 since 2027-01-05`.
enum DiaryText {
    private static let forms: [(kind: Finding.Kind, sign: AlarmSign, opening: String)] = [
        (.baseLoad, .drift, "base load"), (.creep, .drift, "creeping base load"), (.starts, .pattern, "starts a day"),
        (.runLength, .pattern, "seconds a run"), (.routine, .pattern, "daily peak"),
        (.timetable, .pattern, "mean of a day without its course"), (.late, .pattern, "hours behind its timetable"),
        (.shifted, .pattern, "far from its level"),
    ]

    /// The units of power and the ends of those of flow, with the unit of a day's amount and the factor that gives it.
    private static let powers: [String: (String, Double)] = ["W": ("kWh", 0.024), "kW": ("kWh", 24), "MW": ("MWh", 24)]
    private static let flows: [(end: String, Double)] = [("/s", 86_400), ("/min", 1_440), ("/h", 24)]
    private static let plainPart = 0.1
    private static let weekdays = ["Thursday", "Friday", "Saturday", "Sunday", "Monday", "Tuesday", "Wednesday"]

    static func finding(_ kind: Finding.Kind, _ value: Double, before: Double, date: String?, hour: Int?) -> Finding {
        guard let form = forms.first(where: { $0.kind == kind }) else { return .unknown() }
        let at = hour.map { " at \(clock($0))" } ?? ""
        let figures = "\(ReasonText.short(value)) instead of \(ReasonText.short(before))"
        return Finding(kind, form.sign, "\(form.opening)\(at): \(figures)\(date.map { " since \($0)" } ?? "")") {
            fill(&$0, ReasonText.rounded(value), ReasonText.rounded(before), date, hour)
        }
    }

    /// - Returns: nil for a reason of another form.
    static func read(_ whole: ReasonScanner, into base: Finding) -> Finding? {
        var (text, finding) = (whole, base)
        guard let form = forms.first(where: { text.take($0.opening) }) else { return nil }
        let hour = text.take(" at ") ? text.count() : nil
        guard text.take(hour == nil ? ": " : ":00: "), let value = text.number(), text.take(" instead of "),
            let before = text.number()
        else { return nil }
        let date = text.take(" since ") ? text.word() : nil
        guard date != nil || form.kind == .shifted else { return nil }
        (finding.kind, finding.sign) = (form.kind, form.sign)
        fill(&finding, value, before, date, hour)
        return finding
    }

    private static func fill(
        _ finding: inout Finding, _ value: Double?, _ before: Double?, _ date: String?, _ hour: Int?
    ) {
        (finding.value, finding.before, finding.date, finding.hour) = (value, before, date, hour)
        finding.side = value ?? 0 < before ?? 0 ? .below : .above
    }

    static func words(for finding: Finding, _ measure: Finding.Measure) -> String {
        let (say, value, before) = (measure.say, finding.value ?? 0, finding.before ?? 0)
        let (now, usually, since) = (measure.of(value), measure.of(before), day(finding.date, say))
        switch finding.kind {
        case .baseLoad: return baseLoad(finding, measure, since: since)
        case .creep:
            let direction = measure.word(finding.side)
            return say(
                "\(direction) week after week since \(since): \(now) in its quietest hour, up to then \(usually)")
        case .starts:
            return say("starts \(say.count(value)) times a day since \(since), usually \(say.count(before)) times")
        case .runLength:
            let (long, usual) = (say.duration(seconds: value), say.duration(seconds: before))
            return say("runs for \(long) at a time since \(since), usually for \(usual)")
        case .routine:
            return say(
                "reached only \(now) in the hour from \(clock(finding.hour ?? 0)) on \(since), usually \(usually)")
        case .timetable:
            // Only an amount that is used says whether there was more work or less.
            guard !measure.isTemperature, abs(value - before) > plainPart * abs(before) else {
                return say("lacked its usual course on \(since)")
            }
            let what = finding.side == .above ? say("did not rest as usual") : say("did not work as usual")
            return say("\(what) on \(since): \(now) over the day, usually \(usually)")
        case .late:
            let hours = say.duration(seconds: abs(value) * 3_600)
            return value < 0
                ? say("its day runs \(hours) early since \(since)") : say("its day runs \(hours) late since \(since)")
        default: return say("has been much \(measure.word(finding.side)) for hours: about \(now), usually \(usually)")
        }
    }

    private static func baseLoad(_ finding: Finding, _ measure: Finding.Measure, since: String) -> String {
        let (say, more) = (measure.say, abs((finding.value ?? 0) - (finding.before ?? 0)))
        let isNight = finding.hour.map { $0 < 6 || $0 >= 22 } ?? false
        let (when, amount) = (isNight ? say("at night") : say("in its quietest hour"), PlainNumber.roughly(more))
        guard let (unit, factor) = daily(measure) else {
            let (now, usually) = (measure.of(finding.value), measure.of(finding.before))
            return say("\(measure.word(finding.side)) \(when) since \(since): \(now), usually \(usually)")
        }
        let total = PlainNumber.roughly(more * factor, digits: 2)
        let aDay = (total >= 100 ? say.count(total) : say.number(total)) + (unit.isEmpty ? "" : " \(unit)")
        return say("uses \(measure.of(amount)) more \(when) since \(since), about \(aDay) a day")
    }

    /// - Returns: nil unless the series is a rate, whose day adds up to an amount.
    private static func daily(_ measure: Finding.Measure) -> (unit: String, factor: Double)? {
        guard !measure.isRate else { return (measure.unit, 24) }
        // A speed adds up to nothing that is used.
        guard !["m/s", "mm/s", "km/h", "1/min"].contains(measure.unit) else { return nil }
        return powers[measure.unit]
            ?? flows.first { measure.unit.hasSuffix($0.end) }.map { (String(measure.unit.dropLast($0.count)), $1) }
    }

    private static func clock(_ hour: Int) -> String { "\(hour < 10 ? "0" : "")\(hour):00" }

    /// `Tuesday (2027-01-05)`
    private static func day(_ date: String?, _ say: Language) -> String {
        guard let date, let start = Instant(rfc3339: date + "T00:00:00Z") else { return date ?? "–" }
        let number = Int(start.microseconds / CalendarUnit.day.length % 7 + 7) % 7
        return "\(say(word: weekdays[number])) (\(date))"
    }
}

extension Finding {
    /// - Parameter date: The first day on which the figure was off.
    package static func ofDiary(_ kind: Kind, _ value: Double, before: Double, since date: String?, hour: Int?)
        -> Finding
    {
        DiaryText.finding(kind, value, before: before, date: date, hour: hour)
    }
}
