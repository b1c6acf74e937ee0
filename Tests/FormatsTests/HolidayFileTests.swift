import Formats
import Telemetry
import Testing

struct HolidayFileTests {
    private let now = Instant(microseconds: 1_798_761_600_000_000)

    private func file(_ events: String..., end: String = "\r\n") -> HolidayFile? {
        let lines =
            ["\u{FEFF}BEGIN:VCALENDAR"]
            + events.flatMap { ["BEGIN:VEVENT"] + $0.split(separator: "|").map(String.init) + ["END:VEVENT"] }
        return HolidayFile(Array((lines + ["END:VCALENDAR", ""]).joined(separator: end).utf8), at: now)
    }

    @Test(arguments: ["\r\n", "\n"]) func wholeDaysAreHolidays(_ end: String) {
        let read = file(
            "DTSTART;VALUE=DATE:20271225|DTEND;VALUE=DATE:20271227|SUMMARY;LANGUAGE=de:Weih| nachten\\, frei",
            "DTSTART;VALUE=DATE:20270501|SUMMARY:May|BEGIN:VALARM|SUMMARY:Ring|DURATION:PT5M|END:VALARM",
            "DTSTART;VALUE=DATE:20270601|DTEND;VALUE=DATE:20270601", "DTSTART;VALUE=DATE:20270802|DURATION:P2W",
            #"DTSTART;TZID="(UTC+01:00) Berlin":20271003T000000|DTEND;TZID="(UTC+01:00) Berlin":20271004T000000"#,
            "DTSTART;VALUE=DATE:20270101|STATUS:CANCELLED", "DTSTART;VALUE=DATE:20190101", end: end)
        let days = [
            "2027-12-25..2027-12-26 Weihnachten, frei", "2027-05-01 May", "2027-06-01", "2027-08-02..2027-08-15",
            "2027-10-03",
        ]
        #expect(read?.holidays.map(\.text) == days && read?.skipped == [])
    }

    @Test func aNameMayBeInWindows1252() {
        let head = "BEGIN:VCALENDAR\nBEGIN:VEVENT\nDTSTART;VALUE=DATE:20270815\nSUMMARY:Mari"
        let bytes = Array(head.utf8) + [0xE4] + Array("\nEND:VEVENT\nEND:VCALENDAR\n".utf8)
        #expect(HolidayFile(bytes, at: now)?.holidays.map(\.name) == ["Mariä"])
    }

    @Test func aYearlyDateRepeats() {
        let rules = ["", ";COUNT=29", ";UNTIL=20281224T000000Z", ";BYMONTH=12;BYMONTHDAY=25"]
        let last = rules.map { file("DTSTART;VALUE=DATE:20001225|RRULE:FREQ=YEARLY" + $0)?.holidays.last?.text }
        #expect(last == ["2037-12-25", "2028-12-25", "2027-12-25", "2037-12-25"])
    }

    @Test func aCancelledYearIsNoHoliday() {
        let read = file(
            "UID:a|RECURRENCE-ID;VALUE=DATE:20280501|DTSTART;VALUE=DATE:20280501|STATUS:CANCELLED",
            "UID:a|DTSTART;VALUE=DATE:20270501|RRULE:FREQ=YEARLY;COUNT=3")
        #expect(read?.holidays.map(\.text) == ["2027-05-01", "2029-05-01"])
    }

    @Test(arguments: [
        "DTSTART:20271224T000000|DTEND:20271224T000000", "DTSTART:20271224T120000Z|DTEND:20271224T180000Z",
        "DTSTART;VALUE=DATE:20271125|RRULE:FREQ=YEARLY;BYMONTH=11;BYDAY=4TH",
        "DTSTART;VALUE=DATE:20270104|RRULE:FREQ=WEEKLY", "DTSTART;VALUE=DATE:20270104|DTEND;VALUE=DATE:20290104",
        "DTSTART:2027",
        "DTSTART;VALUE=DATE:20270104|RRULE:FREQ=YEARLY|EXDATE;VALUE=DATE:20280104", "DTSTART;VALUE=DATE:20270230",
    ])
    func whatIsNotUnderstoodIsNamedAndNeverGuessed(_ event: String) {
        let read = file(event + "|SUMMARY:Odd")
        #expect(read?.holidays == [] && read?.skipped == ["Odd"])
    }

    @Test func aCutFileIsRefused() {
        #expect(HolidayFile(Array("BEGIN:VCALENDAR\nBEGIN:VEVENT\n".utf8), at: now) == nil)
    }
}
