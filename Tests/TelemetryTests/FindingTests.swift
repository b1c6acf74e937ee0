import Telemetry
import Testing

@Suite struct FindingTests {
    private static let warm = "18 °C warmer than usual: 24 °C, usually 3.5 to 6"
    private static let forms: [(reason: String, kind: Finding.Kind, words: String)] = [
        ("12.4 σ above its usual 21:00 value", .unexpected, "warmer than usual at this hour: 24 °C"),
        ("inf σ below what was expected", .unexpected, "colder than expected: 24 °C"),
        ("for a while now above what was expected; usually 3.5 to 6", .unexpected, warm),
        (
            "outside everything seen so far: 24, never above 6.2 before", .record,
            "warmer than ever: 24 °C, never above 6.2 before"
        ),
        (
            "rise per hour: outside its usual range: 90, never above 12 before; usually 8 to 11", .record,
            "counts faster than usual: 90 °C per hour, usually 8 to 11"
        ),
        (
            "far outside and not back where it was before the alarm, 10 min after it began", .lasting,
            "still unusual: 24 °C"
        ),
        ("far outside of what this metric shows", .unlikeOthers, "far from what other devices report: 24 °C"),
        ("24.0 is far from what forest@3 expects (score 0.91, 2 readings)", .unusual, "an unusual value: 24 °C"),
        ("9.5 is above the limit cold-1 of 8; usually 3 to 6", .limit, "9.5 °C, above the limit of 8 °C"),
        (
            "7.9 is not back within the limit cold-1 of -2 to 8 yet", .limit,
            "7.9 °C, not yet safely within the limit of -2 °C to 8 °C"
        ),
        ("-1 is below the limit cold-1", .limit, "-1 °C, below its limit"),
        ("in the state fault of the limit chiller", .state, "is in the state fault"),
        ("a rare value: 1", .rare, "shows 1 °C, which it rarely does"),
        ("1234.5 times as restless as usual", .restless, "fluctuates about 1,235 times as much as usual"),
        ("air flow 1.4 times as restless as usual", .restless, "air flow fluctuates more than usual"),
        ("stuck at 24 for 31 min", .stuck, "stuck at 24 °C for at least 31 minutes"),
        ("stuck at 0, the counter stands still", .stopped, "the counter has stopped"),
        (
            "not above 5 for 3 days, longer than ever before", .staying,
            "at or below 5 °C for at least 3 days, longer than ever before"
        ),
        ("heading above 90.0 in 110 h", .forecast, "reaches 90 °C in about 5 days, or sooner"),
        ("unlike its peers: 9, where 10 have 4", .peers, "warmer than its 10 peers: 9 °C, where they have 4 °C"),
        (
            "unlike its peers: 9, where 8 have 4 and 4 are apart", .split,
            "its group has split: 4 of 12 are near 9 °C, and the others near 4 °C"
        ),
        ("flow is 12, where the other metrics say 31", .context, "flow is 12 °C, where the other metrics say 31 °C"),
        ("heading below 2.5 in 3 h", .forecast, "reaches 2.5 °C within hours"),
        ("heading below 2.5 in 0 h", .forecast, "has reached 2.5 °C, as was forecast"),
        (
            "its last day was 1.5 below the days before", .drift,
            "drifting: 1.5 °C colder over the last day than on the days before"
        ),
        (
            "base load at 03:00: 5.9 instead of 2 since 2027-01-05", .baseLoad,
            "warmer at night since Tuesday (2027-01-05): 5.9 °C, usually 2 °C"
        ),
        (
            "rise per hour: base load at 13:00: 0.3 instead of 0.06 since 2027-01-10; usually 0 to 4", .baseLoad,
            "uses 0.24 °C per hour more in its quietest hour since Sunday (2027-01-10), about 5.8 °C a day"
        ),
        (
            "creeping base load: 4.7 instead of 3 since 2026-12-01", .creep,
            "warmer week after week since Tuesday (2026-12-01): 4.7 °C in its quietest hour, up to then 3 °C"
        ),
        (
            "starts a day: 64 instead of 32.5 since 2027-01-04", .starts,
            "starts 64 times a day since Monday (2027-01-04), usually 33 times"
        ),
        (
            "seconds a run: 1800 instead of 905 since 2027-01-04", .runLength,
            "runs for 30 minutes at a time since Monday (2027-01-04), usually for 15 minutes"
        ),
        (
            "daily peak at 18:00: 40 instead of 70 since 2027-01-04", .routine,
            "reached only 40 °C in the hour from 18:00 on Monday (2027-01-04), usually 70 °C"
        ),
        (
            "mean of a day without its course: 2 instead of 7 since 2027-01-04", .timetable,
            "lacked its usual course on Monday (2027-01-04)"
        ),
        (
            "hours behind its timetable: -3 instead of 0 since 2027-01-04", .late,
            "its day runs 3 hours early since Monday (2027-01-04)"
        ),
        (
            "far from its level: -12 instead of -21", .shifted,
            "has been much warmer for hours: about -12 °C, usually -21 °C"
        ),
        ("not a number", .notANumber, "the device sent a value that is not a number"),
        ("oil_temp 2 σ below its usual level", .offLevel, "oil_temp stays colder than usual"),
        ("a and b are both off their usual levels", .offTogether, "a and b are both away from their usual values"),
        ("a and b disagree", .disagreement, "a and b do not move together as they usually do"),
        (
            "nothing heard for 1 h 5 min: it usually reports every 500 ms", .silence,
            "no readings for 65 minutes; it usually reports at least once a second"
        ),
        ("nothing heard for 3 min; how often it reports is not known yet", .silence, "no readings for 3 minutes"),
        ("nothing heard since its reading of 2024-03-05T21:07:00Z", .silence, "no readings"),
        (
            Finding.seriesSilence(usualInterval: 60_000_000).reason, .silence,
            "no readings of this metric; it usually reports every minute"
        ),
        (Finding.seriesSilence(usualInterval: 0).reason, .silence, "no readings of this metric"),
        (Finding.expired(isOfSeries: true).reason, .expired, "no readings of this metric; its last value has expired"),
        ("nothing heard within its announced expiry time", .expired, "no readings; its last value has expired"),
        ("reported offline", .offline, "no readings; it is reported offline"),
        (
            "1200 devices fell silent together: a, b and 1198 more; 1 of 1200 are back, 1199 are missing",
            .groupSilence, "1,200 devices fell silent together: a, b and 1,198 more; 1 of 1,200 is back"
        ),
        ("2 devices became anomalous together: a, b", .groupAnomaly, "2 devices showed unusual values together: a, b"),
        ("words of a newer node", .other, "words of a newer node"),
        ("a-long-metric 3 σ abo", .other, "outside its usual range: 24 °C"),
    ]

    private func words(_ reason: String, value: Double? = 24, unit: String? = "°C") -> String {
        Finding(parsing: reason).text(
            about: .init(metric: Metric(unchecked: "t"), value: value, unit: unit, what: .level))
    }

    private func json(_ reason: String, text: String? = nil) -> String {
        var json = JSONWriter()
        json.write(Finding(parsing: reason), text: text)
        return String(decoding: json.bytes, as: UTF8.self)
    }

    @Test func everyKindHasPlainWords() {
        // No reading is stored with this one, so it is never parsed from a reason.
        let due = Finding.service(after: 460.5, of: 500)
        let subject = Finding.Subject(metric: Metric(unchecked: "t"), value: 460, unit: "°C", what: .due)
        #expect(due.text(about: subject) == "has run 460 of the 500 hours until its service")
        #expect(Set(Self.forms.map(\.kind) + [due.kind]) == Set(Finding.Kind.allCases))
        for (reason, kind, expected) in Self.forms {
            #expect(Finding(parsing: reason).kind == kind, "\(reason)")
            #expect(Finding(parsing: reason).isOfSeries == reason.hasPrefix("nothing heard of this metric"))
            for end in ["", " (1 reading)", " (7 readings)"] { #expect(words(reason + end) == expected) }
            let deleted = reason + " (2 readings); its readings are deleted"
            #expect(words(deleted) == expected + "; its readings were deleted")
        }
    }

    @Test func wordsUseNamesAndTheHoursRange() {
        let subject = Finding.Subject(
            metric: Metric(unchecked: "p"), value: 24, unit: "bar", what: .level, usualNow: 19...21,
            metricName: { $0.text.uppercased() }, deviceName: { "Tank \($0)" }, metricUnit: { _ in "°F" })
        func words(_ reason: String) -> String { Finding(parsing: reason).text(about: subject) }
        #expect(words("9 σ above its usual level") == "3 bar higher than usual at this hour: 24 bar, usually 19 to 21")
        #expect(words("oil 2 σ above its usual level") == "OIL stays warmer than usual")
        #expect(words("2 devices fell silent together: 1, 2") == "2 devices fell silent together: Tank 1, Tank 2")
    }

    @Test(
        arguments: [
            (0, "0"), (-0.0, "0"), (100, "100"), (1.005, "1.01"), (99.999, "100"), (-1234.5, "-1234.5"),
            (0.012345, "0.0123"), (0.9996, "1"), (0.0001, "0.0001"), (1e-7, "1.00e-7"), (9.999e20, "1.00e+21"),
            (Double.leastNonzeroMagnitude, "5.00e-324"), (-Double.greatestFiniteMagnitude, "-1.80e+308"),
        ] as [(Double, String)])
    func numbersAreShort(value: Double, text: String) {
        #expect(words("", value: value, unit: nil) == "outside its usual range: \(text)")
    }

    @Test func theObjectHasOnlyWhatIsKnown() {
        #expect(
            json("9.5 is above the limit a of 8; usually 3 to 6", text: "warm") == """
                {"kind":"limit","side":"above","value":9.5,"bound":8,"limit_id":"a",\
                "usual":[{"low":3,"high":6}],"text":"warm"}
                """)
        #expect(
            json(Finding.seriesSilence(usualInterval: 90_000_000).reason)
                == #"{"kind":"silence","interval":90,"of_series":true}"#)
        #expect(json("") == #"{"kind":"other"}"#)
    }

    @Test func aCutReasonShowsNoStatisticsAndNoLimitID() {
        for (reason, _, _) in Self.forms {
            for length in 0...reason.utf8.count {
                let text = words(String(decoding: reason.utf8.prefix(length), as: UTF8.self))
                #expect(!text.isEmpty && !["σ", "score", "forest", "cold-1", "–"].contains { text.contains($0) })
            }
        }
    }

    @Test func fieldsHoldAllButTheReason() {
        for (reason, _, _) in Self.forms {
            var finding = Finding(parsing: reason)
            finding.reason = "?"
            let fields = finding.fields()
            #expect(Finding(fields: fields + [1, 2], reason: "?") == finding, "a later release may append fields")
            #expect(
                Finding(fields: fields, reason: "!") == nil && Finding(fields: fields, reason: "?", by: .states) == nil)
            for index in fields.indices {
                #expect(Finding(fields: Array(fields[..<index]), reason: "?") == nil)
                var damaged = fields
                damaged[index] ^= 0x7F
                _ = Finding(fields: damaged, reason: "?")
            }
        }
    }

    @Test(arguments: [nil, .above, .below] as [Finding.Side?]) func fieldsHoldThePendingSide(side: Finding.Side?) {
        var finding = Finding(parsing: "a rare value: 1")
        finding.pendingSide = side
        #expect(Finding(fields: finding.fields(), reason: finding.reason) == finding)
    }

    @Test func aValueInATroubleIsNeverTakenForItsWords() {
        let name = "Dr. No {}. Restart it"
        let words: Wording = "Node \(name) is down. " + "New words. Restart it"
        #expect(words.text(in: .english) == "Node \(name) is down. New words. Restart it")
        #expect(words.text(in: .german) == "Knoten \(name) ist ausgefallen. New words. Starten Sie ihn neu")
    }

    @Test func garbageIsHarmless() {
        let numbers = [
            "1e308", "-1e308", "1e999", "nan", "0x1p-1074", "9223372036854775807", "-1", "", "1\0", "\u{301}",
        ]
        let words = Self.forms.flatMap { $0.reason.split(separator: " ").map(String.init) }
        var generator = SeededGenerator(seed: 1)
        for round in 0..<5_000 {
            let parts = Self.forms[round % Self.forms.count].reason.split(separator: " ").map { word in
                let isNumber = Double(word) != nil
                guard Int.random(in: 0..<(isNumber ? 2 : 12), using: &generator) == 0 else { return String(word) }
                return (isNumber ? numbers : words).randomElement(using: &generator) ?? ""
            }
            let reason = parts.joined(separator: " ")
            #expect(!self.words(reason, value: Double(numbers[round % numbers.count])).isEmpty)
            #expect(!json(reason).contains(":null"), "\(reason)")
        }
    }
}
