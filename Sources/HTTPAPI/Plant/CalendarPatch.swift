import Formats
import HTTPServer
import HTTPTypes
import NIOCore
import Plant
import Ports
import Telemetry

/// What `PATCH /places/{id}` says of a place's calendar: by members of its object, or by an `.ics` file.
struct CalendarPatch {
    static let members = ["open", "holidays", "work"]
    private static let fileType = "text/calendar"
    private static let fileBytesMax = 2 << 20

    private var open: LimitHours??
    private var holidays: [PlaceCalendar.Holiday]?
    private var work: [(hours: LimitHours, note: String)]?
    /// The events of a file that are no holidays.
    private(set) var skipped: [String]?

    init(_ body: JSONObject) throws(Problem) {
        if body.isRemoval("open") {
            open = .some(nil)
        } else if let text = try body.text("open") {
            guard let hours = LimitHours(text), hours.opening == nil else {
                throw JSONObject.bad("open", "must be like mon-fri 07:00-18:00, or several such with commas")
            }
            open = hours
        }
        let texts = body.isRemoval("holidays") ? [] : try body.words("holidays")
        holidays = try texts?.map { text throws(Problem) in
            guard let holiday = PlaceCalendar.Holiday(text) else {
                let days = "2027-12-25, or 2027-08-02..2027-08-13 for at most \(PlaceCalendar.Holiday.daysMax) days"
                throw JSONObject.bad(
                    "holidays", "must each be like \(days), and may end with a name: \(text.prefix(40))")
            }
            return holiday
        }
        if body.names.contains("work") { work = body.isRemoval("work") ? [] : try Self.work(in: body) }
    }

    private static func work(in body: JSONObject) throws(Problem) -> [(hours: LimitHours, note: String)] {
        let all = try body.objects("work").map { one throws(Problem) in
            try one.allow(["hours", "note"])
            guard let hours = LimitHours(try one.required("hours")), hours.opening == nil else {
                throw JSONObject.bad("hours", "must be like tue 06:00-08:00, or several such with commas")
            }
            let note = try one.text("note") ?? ""
            if let fault = NameField.name.fault(of: note) { throw JSONObject.bad("note", fault) }
            return (hours: hours, note: note)
        }
        guard all.count <= RecurringWork.countMax else {
            throw JSONObject.bad("work", "must have at most \(RecurringWork.countMax) entries")
        }
        guard RecurringWork.isShortEnough(all.map(\.hours)) else {
            let (stretch, week) = (RecurringWork.stretchHoursMax, RecurringWork.weekHoursMax)
            throw JSONObject.bad(
                "work",
                "must last at most \(stretch) hours at a time and \(week) a week: for more, give the limits hours")
        }
        return all
    }

    /// - Returns: nil unless the request has a file.
    init?(fileIn call: Call, _ handlers: Handlers) async throws {
        guard let type = call.headers[.contentType], MediaType.isEssence(Self.fileType, of: type) else { return nil }
        let bytes = Array(try await handlers.plainBody(call, bytesMax: Self.fileBytesMax).readableBytesView)
        guard let file = HolidayFile(bytes, at: handlers.node.receiptTime()) else {
            throw Problem.badRequest("send a whole .ics file, from BEGIN:VCALENDAR to END:VCALENDAR")
        }
        guard !file.holidays.isEmpty else {
            throw Problem.badRequest(
                "the file has no event of whole days in the last year or later, so nothing was changed")
        }
        (holidays, skipped) = (file.holidays, file.skipped)
    }

    /// A file adds to the place's holidays, and drops those that were over a year ago.
    func apply(to path: String, in draft: inout PlantDraft) throws(PlantRefusal) {
        guard open != nil || holidays != nil || work != nil else { return }
        let lastYear = draft.time.advanced(byMicroseconds: -365 * CalendarUnit.day.length)
        let old = skipped == nil ? [] : draft.plant.limitIndex.calendars[Place(path)]?.holidays ?? []
        try draft.setCalendar(
            of: path, open: open, holidays: holidays.map { $0 + old.filter { $0.days.upperBound > lastYear } },
            work: work)
    }
}
