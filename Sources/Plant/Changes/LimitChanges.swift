package import Ports
package import Telemetry

/// The changes of limits since some time, for the monthly log.
package struct LimitChanges: Sendable {
    private let plant: PlantState
    private let start: Instant
    private let changes: [PlantChange]

    package var count: Int { changes.count }

    package init(since start: Instant, limit: Int, from service: any PlantService) async throws(StoreError) {
        let plant = try await service.freshPlant()
        var query = ChangeQuery(limit: limit)
        query.ids = PlantChange.id(at: start.microseconds) ... .max
        query.subjects = plant.facts.all(of: AlarmLimit.kind).map(\.key.subject)
        changes = try await service.changes(query).filter { $0.at >= start }
        (self.plant, self.start) = (plant, start)
    }

    /// The changes of limits that covered one of the series before or afterwards, oldest first.
    /// - Parameter audit: Newest first. Only it has what earlier releases have changed, and by whom.
    package func rows(of series: [Series], audit: [AuditRow]) -> [AuditRow] {
        let history = PlaceHistory(plant)
        let edits = changes.reversed().flatMap { change in
            change.edits.filter { $0.key.kind == AlarmLimit.kind }.map {
                (change: change, edit: $0, today: history.today($0, of: change))
            }
        }
        // Each version gets an id of its own, with a blank that no limit's id has.
        var (index, versions) = (plant.limitIndex, [FactValue: String]())
        for value in edits.flatMap({ [$0.today.old, $0.today.new] }) where versions[value] == nil {
            guard let limit = AlarmLimit(FactKey(AlarmLimit.kind, " \(versions.count)"), value) else { continue }
            versions[value] = limit.id
            index.add(limit)
        }
        let fitted = series.flatMap { one in
            plant.names.fittings.ancestry(of: one.device).map { Series(device: $0, metric: one.metric) }
        }
        let covering = Set(fitted.flatMap { index.limits(of: $0).map(\.id) })
        var unmatched = Dictionary(edits.map { ($0.edit.limitWords(by: $0.change.by), 1) }, uniquingKeysWith: +)
        let once = edits.filter { versions[$0.today.old].map(covering.contains) ?? false }
        let (ids, devices) = (covering.union(once.map(\.edit.key.subject)), Set(fitted.map(\.device)))
        let earlier = audit.filter { row in
            guard row.decision == .limit, row.time >= start else { return false }
            guard let count = unmatched[row.reason], count > 0 else { return Self.concerns(row, ids, devices) }
            unmatched[row.reason] = count - 1
            return false
        }
        let rows = edits.compactMap { change, edit, today -> AuditRow? in
            let covers = [today.old, today.new].map { versions[$0].map(covering.contains) ?? false }
            guard today.old != today.new, covers.contains(true) else { return nil }
            let (words, unsigned) = (edit.limitWords(by: change.by), edit.limitWords(by: ""))
            // The list has taken this change over from an earlier release, whose own row names the author.
            if unmatched[words] != 0, earlier.contains(where: { $0.reason.hasSuffix(unsigned) }) { return nil }
            let reason =
                covers[1] || edit.new.isRemoved
                ? words : "\(change.by): limit \(edit.key.subject) no longer applies here"
            return AuditRow(
                time: change.at, job: AuditRow.operatorJob, device: nil, decision: .limit, reason: reason, token: nil)
        }
        return (earlier.reversed() + rows).sorted { $0.time < $1.time }
    }

    /// A sentence of an earlier release does not say what a removed limit has covered, so all removals count.
    private static func concerns(_ row: AuditRow, _ ids: Set<String>, _ devices: Set<DeviceID>) -> Bool {
        let words = row.reason.split { $0 == " " || $0 == ":" }
        let isOwn = zip(words, words.dropFirst()).contains { $0 == "limit" && ids.contains(String($1)) }
        return isOwn || row.device.map(devices.contains) ?? (AlarmLimit.removed(by: row.reason) != nil)
    }
}
