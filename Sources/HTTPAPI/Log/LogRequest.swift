import Formats
import Gate
import HTTPServer
import Plant
import Ports
import Reports
import Telemetry

/// The log that a request means, as far as its caller may read it.
struct LogRequest {
    private static let daysMax: Int64 = 31

    private let handlers: Handlers
    /// The whole node, also for a person of some places.
    let node: any NodeService
    let place: String?
    /// The caller's parts of the place; nil if they have all of it.
    let areas: [Place]?
    var span: Range<Instant>
    var clock: LocalClock

    /// - Parameter text: Gives a parameter of the query, or a member of the body.
    init(_ handlers: Handlers, _ text: (String) throws(Problem) -> String?) throws(Problem) {
        let view = handlers.node as? PlaceView
        (self.handlers, node) = (handlers, view?.node ?? handlers.node)
        func noon(_ name: String, _ suffix: String, like example: String) throws(Problem) -> Instant? {
            guard let given = try text(name) else { return nil }
            guard let time = Instant(rfc3339: given + suffix + "T12:00:00Z"), handlers.recordableTimes.contains(time)
            else {
                throw .badParameter(name, "must be like \(example), and at most a year ahead")
            }
            return time
        }
        let (first, last) = (try noon("from", "", like: "2026-11-02"), try noon("to", "", like: "2026-11-08"))
        let month = try noon("month", "-15", like: "2026-11")
        let time = first ?? month ?? handlers.node.receiptTime()
        guard
            let clock = try text("time_zone").map({ FileZone($0)?.clock(around: time) })
                ?? handlers.node.archive.localClock
        else {
            throw .badParameter("time_zone", "must be like Europe/Berlin or UTC+1")
        }
        (self.clock, span) = (clock, CalendarUnit.month.period(around: time, on: clock))
        if let last = last ?? first {
            guard let first, (0..<Self.daysMax * CalendarUnit.day.length).contains(last.microseconds(since: first))
            else {
                throw .badParameter("to", "must be one of the \(Self.daysMax) days that begin with `from`")
            }
            let days = [first, last].map {
                CalendarUnit.day.period(around: $0.advanced(byMicroseconds: -clock.offset(at: $0)), on: clock)
            }
            span = days[0].lowerBound..<days[1].upperBound
        }
        let place = try text("place").flatMap { Place($0) == .whole ? nil : handlers.today($0) }
        let area = Place(place ?? "")
        (self.place, areas) = (place, view.flatMap { $0.has(area) ? nil : $0.places.filter { area.contains($0) } })
    }

    func report() async throws(Problem) -> Report {
        try? await handlers.sink.imports.write(to: node.records)
        return try await handlers.asking { () async throws(StoreError) in
            try await ReportWriter(node, plant: handlers.plant).report(
                of: place, within: areas, in: span, on: clock, keptFrom: handlers.keptFrom)
        }
    }

    /// Refuses a place that has no device today, and had none then.
    func knownReport() async throws(Problem) -> Report {
        let (report, area) = (try await report(), Place(place ?? ""))
        guard place == nil || !report.isEmpty || handlers.node.names.places.contains(where: { area.contains($0.value) })
        else { throw .notFound("no device is in this place: /names lists the places") }
        return report
    }

    /// The entry of this place and month, in whatever time zone it was signed. Of two, the first counts.
    func signature() async throws(Problem) -> JournalEntry? {
        guard areas == nil, span == CalendarUnit.month.period(around: span.lowerBound, on: clock) else { return nil }
        let middle = span.lowerBound.advanced(byMicroseconds: span.length / 2)
        return try await handlers.asking { () async throws(StoreError) in
            var query = JournalQuery(.signature, in: middle..<middle)
            query.limit = JournalEntry.countMax
            query.id = try await node.records.journal(query).filter {
                $0.place.map(Place.init) == place.map(Place.init)
            }
            .min { $0.remark.at < $1.remark.at }?.id
            return query.id == nil ? nil : try await node.records.journal(query).first
        }
    }
}
