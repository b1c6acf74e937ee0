import Plant
import Ports
import Telemetry

/// Counts how long equipment has run since its service, from its `HoursTally` and the stored readings after that.
struct RunningHours {
    private let node: any NodeService
    private let plant: PlantState
    private let present: Instant
    /// Nil until a tally needs them.
    private var imports: [JournalEntry]?
    private(set) var tallies: [HoursTally] = []

    /// A tally grows by at least so many microseconds.
    private static let stepMin = 6 * CalendarUnit.hour.length
    /// The store has an import's readings within so many microseconds of their arrival.
    private static let storedWithin: Int64 = 120_000_000
    /// What one of an hour meter's units is, in hours.
    private static let units = ["s": 1.0 / 3_600, "sec": 1.0 / 3_600, "min": 1.0 / 60, "d": 24]

    init(_ node: any NodeService, in plant: PlantState, at now: Instant) {
        (self.node, self.plant, present) = (node, plant, now)
    }

    /// - Returns: nil for a series without a service.
    mutating func service(of series: Series) async throws -> Due? {
        let names = plant.names[series.device]
        guard let plan = names.text(.service(series.metric)).flatMap({ ServicePlan($0) }),
            let since = names.text(.serviced(series.metric)).flatMap({ Instant(rfc3339: $0) })
        else { return nil }
        let basis = since.description + " " + (ServicePlan(every: 1, while: plan.test)?.text ?? "")
        let old = plant.tally(of: series, basis: basis)
        var (hours, through) = (old?.hours ?? 0, old?.through ?? since)
        // Younger readings may still wait in a sender's buffer.
        let settled = present.advanced(byMicroseconds: -ReadingBatch.bufferedAgeMax)
        let isOutdated = try await isOutdated(old, of: series.device, since: since)
        if isOutdated { hours = max(hours, try await count(series, plan, from: since, to: through)) }
        if settled.microseconds(since: through) >= Self.stepMin {
            (hours, through) = (hours + (try await count(series, plan, from: through, to: settled)), settled)
        }
        if isOutdated || through != old?.through ?? since {
            tallies.append(HoursTally(of: series, basis: basis, hours: hours, through: through, countedAt: present))
        }
        hours += try await count(series, plan, from: through, to: present)
        return Due(series, .service(every: plan.hours, hours: hours, since: since))
    }

    private mutating func isOutdated(_ tally: HoursTally?, of device: DeviceID, since: Instant) async throws -> Bool {
        guard let tally, since < tally.through else { return false }
        if imports == nil { imports = try await node.records.journal(JournalQuery(.import)) }
        return imports?.contains { entry in
            entry.span.overlaps(since..<tally.through)
                && entry.importedSpans.parts[device, default: []].contains {
                    $0.at >= tally.countedAt.advanced(byMicroseconds: -Self.storedWithin)
                        && $0.span.overlaps(since..<tally.through)
                }
        } == true
    }

    private func count(_ series: Series, _ plan: ServicePlan, from: Instant, to: Instant) async throws -> Double {
        guard from < to,
            let point = try await ReadingSearch.ifKnown({
                try await PointReading(series, in: from..<to, node, isMeter: plan.test == nil)
            })
        else { return 0 }
        guard let test = plan.test else {
            let used = try await point.summary(by: .month, at: present).periods.reduce(0) { $0 + ($1.use?.amount ?? 0) }
            return used * (plant.names[series.device].text(.unit(series.metric)).flatMap { Self.units[$0] } ?? 1)
        }
        var length: Int64 = 0
        try await point.forEachStay(at: present) { stay, range in
            if test.isPassed(by: stay.value) == true { length += stay.span.clamped(to: range).length }
        }
        return Double(length) / Double(CalendarUnit.hour.length)
    }
}
