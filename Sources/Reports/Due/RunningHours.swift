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
    /// The units of an hour meter, by their length in hours.
    private static let units: [Double: Set<String>] = [
        1.0 / 3_600_000: ["ms"], 1.0 / 3_600: ["s", "sec", "secs", "second", "seconds", "sek", "sekunden"],
        1.0 / 60: ["min", "mins", "minute", "minutes", "minuten"],
        1: ["", "h", "hr", "hrs", "hour", "hours", "bh", "std", "stunden"], 24: ["d", "day", "days", "tage"],
    ]

    init(_ node: any NodeService, in plant: PlantState, at now: Instant) {
        (self.node, self.plant, present) = (node, plant, now)
    }

    /// - Parameter isFed: Whether the series gets readings.
    /// - Returns: nil for a series without a service.
    mutating func service(of series: Series, isFed: Bool) async throws -> Due? {
        let names = plant.names[series.device]
        guard let plan = names.text(.service(series.metric)).flatMap({ ServicePlan($0) }),
            let since = names.text(.serviced(series.metric)).flatMap({ Instant(rfc3339: $0) })
        else { return nil }
        guard isFed, plan.test != nil || unit(of: series) != nil else {
            return Due(series, .uncounted(every: plan.hours, since: since))
        }
        let basis = HoursTally.Basis(since: since, test: ServicePlan(every: 1, while: plan.test)?.text ?? "")
        let old = plant.tally(of: series, basis: basis)
        var (hours, through) = (old?.hours ?? 0, old?.through ?? since)
        // Younger readings may still wait in a sender's buffer.
        var settled = present.advanced(byMicroseconds: -ReadingBatch.bufferedAgeMax)
        // A replaced sensor may be deleted, with its readings and its tally.
        let takenOver = plant.names.fittings.lineage(of: series.device).first?.takenOver ?? .distantPast
        let isInherited = since < takenOver && (old?.series != series || through < takenOver) && takenOver <= present
        if isInherited { settled = max(settled, takenOver, through) }
        let isOutdated = try await isOutdated(old, of: series.device, since: since)
        if isOutdated { hours = max(hours, try await count(series, plan, from: since, to: through)) }
        if isInherited || settled.microseconds(since: through) >= Self.stepMin {
            (hours, through) = (hours + (try await count(series, plan, from: through, to: settled)), settled)
        }
        if isOutdated || isInherited || through != old?.through ?? since {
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
                && entry.importedSpans.parts[device]?.contains {
                    $0.at >= tally.countedAt.advanced(byMicroseconds: -Self.storedWithin)
                        && $0.span.overlaps(since..<tally.through)
                } == true
        } == true
    }

    private func unit(of series: Series) -> Double? {
        let name = (plant.names[series.device].text(.unit(series.metric)) ?? "").lowercased().filter { $0 != "." }
        return Self.units.first { $0.value.contains(name) }?.key
    }

    private func count(_ series: Series, _ plan: ServicePlan, from: Instant, to: Instant) async throws -> Double {
        guard from < to,
            let point = try await ReadingSearch.ifKnown({
                try await PointReading(series, in: from..<to, node, isMeter: plan.test == nil)
            })
        else { return 0 }
        guard let test = plan.test else {
            let used = try await point.summary(by: .month, at: present).periods.reduce(0) { $0 + ($1.use?.amount ?? 0) }
            return used * (unit(of: series) ?? 1)
        }
        var length: Int64 = 0
        try await point.forEachStay(at: present) { stay, range in
            if test.isPassed(by: stay.value) == true { length += stay.span.clamped(to: range).length }
        }
        return Double(length) / Double(CalendarUnit.hour.length)
    }
}
