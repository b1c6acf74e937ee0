package import Ports
package import Telemetry

/// All versions of all calendars, with today's paths. Each holds from its change on, so none alters a past log.
package struct PastCalendars: Sendable {
    private var versions: [Place: [(span: Range<Instant>, calendar: PlaceCalendar)]] = [:]

    /// As if today's had always held.
    package init(presentOf plant: PlantState) {
        versions = plant.limitIndex.calendars.mapValues { [(.distantPast ..< .distantFuture, $0)] }
    }

    package init(_ plant: PlantState, from service: any PlantService) async throws(StoreError) {
        let keys = plant.facts.all(of: PlaceCalendar.kind).map(\.key)
        guard !keys.isEmpty else { return }
        let history = PlaceHistory(plant)
        let edits = try await service.allChanges(since: .epoch, of: keys.map(\.subject)).flatMap { change in
            change.edits.filter { $0.key.kind == PlaceCalendar.kind }.map {
                (since: change.since, edit: history.today($0, of: change))
            }
        }
        let byKey = Dictionary(grouping: edits, by: \.edit.key)
        for key in keys {
            let own = byKey[key] ?? []
            let values = own.map(\.edit.old) + [plant[key]]
            let timeline = zip(own, values.dropFirst()).reduce(into: Timeline(values[0])) {
                $0.set($1.1, from: $1.0.since)
            }
            for (span, value) in timeline.spans {
                if let calendar = PlaceCalendar(key, value) {
                    versions[Place(calendar.place), default: []].append((span, calendar))
                }
            }
        }
    }

    /// The recurring work that touches a range, as far as its calendar was in force.
    package func work(touching range: ClosedRange<Instant>, on clock: LocalClock) -> [JournalEntry] {
        versions.flatMap { place, own in
            own.filter { !$0.calendar.work.isEmpty && $0.span.overlaps(range) }.flatMap { span, calendar in
                let times = range.clamped(to: span.lowerBound...span.upperBound)
                let around = versions.around(place).joined().filter { $0.span.overlaps(span) }.map(\.calendar)
                return calendar.work(touching: times, around, on: clock).compactMap { entry -> JournalEntry? in
                    var part = entry
                    part.span = entry.span.clamped(to: span)
                    if part.span.lowerBound != entry.span.lowerBound { part.id += "-" + span.lowerBound.member }
                    return part.span.isEmpty ? nil : part
                }
            }
        }
    }

    /// The calendars of a posting's place and of those around it, for each time in which they stayed the same.
    package func of(_ posting: Posting) -> [(span: Range<Instant>, calendars: [PlaceCalendar])] {
        let own = posting.home.areas.flatMap { versions[$0] ?? [] }
        let edges = Set(own.flatMap { [$0.span.lowerBound, $0.span.upperBound] } + [.distantPast, .distantFuture])
            .sorted()
        return zip(edges, edges.dropFirst()).map { from, to in
            let then = own.filter { $0.span.contains(from) }.map(\.calendar).byPlace
            return (from..<to, posting.home.areas.compactMap { then[$0] })
        }
    }
}
