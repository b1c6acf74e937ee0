import Ports
import Telemetry

/// Decides in which unit a limit by place or pattern is written, when it first covers a new sensor of another unit. The
/// fitting keeps the decision, so that no later neighbour changes what the limit means.
struct LimitUnits {
    private let plant: PlantState
    /// The units of the sensors that each limit covers, by its id. An unknown one is empty.
    private var neighbours: [String: Set<String>] = [:]

    init(_ plant: PlantState) { self.plant = plant }

    /// - Parameter former: The same fitting before the change.
    mutating func decide(in record: inout FittingRecord, after former: Fitting?) {
        let (fitting, index) = (record.fitting, plant.limitIndex)
        for match in fitting.matches.all where match.forward != nil {
            let series = Series(device: fitting.old, metric: match.old)
            let heir = plant.names.fittings.heir(of: series, from: fitting, isPresumed: true)
            let isFresh = former?.takenOver == nil || former?.matches[old: match.old].forward == nil
            let old = fitting.reused == nil ? series : heir
            let inherited = isFresh ? index.limits(of: old, isForRecord: true).map(\.id) : []
            let own = index.spelled(for: heir, at: heir.device).map(\.id)
            for limit in index.limits(of: heir, isForRecord: true) where limit.device == nil {
                let id = limit.id
                guard !record.convertedLimits.contains(id), !record.fitting.unconvertedLimits.contains(id) else {
                    continue
                }
                // A later sensor may have gone back to the first one's metric and unit.
                let spellsHeir = own.contains(id) && limit.selector.covers(match.new ?? match.old)
                if inherited.contains(id) || isInOldUnit(limit, match, spellsHeir: spellsHeir) {
                    record.convertedLimits.insert(id)
                } else {
                    record.fitting.unconvertedLimits.insert(id)
                }
            }
        }
    }

    private mutating func isInOldUnit(_ limit: AlarmLimit, _ match: MetricMatches.Match, spellsHeir: Bool) -> Bool {
        let units = neighbours[limit.id] ?? units(under: limit)
        neighbours[limit.id] = units
        if units.contains(where: { UnitConversion.areSame($0, match.oldUnit) }) { return true }
        if units.contains(where: { UnitConversion.areSame($0, match.newUnit) }) { return false }
        // A limit without a place may cover devices of which the plant knows nothing.
        return !units.isEmpty || !spellsHeir || limit.place == nil
    }

    private func units(under limit: AlarmLimit) -> Set<String> {
        let (selector, names) = (limit.selector, plant.names)
        var units: Set<String> = []
        for (device, own) in names.devices
        where selector.covers(names.subject(device))
            && names.fittings.exit(of: device) == nil
        {
            if own.metrics.isEmpty { units.insert("") }
            let lineage = names.fittings.lineage(of: device)
            // An heir that has not reported only repeats the units of its predecessor, which may be converted ones.
            if lineage.first?.takenOver == nil,
                lineage.dropFirst().flatMap(\.matches.all).contains(where: { $0.forward != nil })
            {
                continue
            }
            let changes = lineage.flatMap { fitting in
                fitting.matches.all.filter { $0.forward != nil }.map { (key: fitting.key, match: $0) }
            }
            for (metric, entry) in own.metrics where selector.covers(metric) {
                if let change = changes.last(where: { $0.match.new == metric }) {
                    guard plant.record(of: change.key)?.convertedLimits.contains(limit.id) == true else { continue }
                    // Only the whole chain shows the written unit: its replacements may have changed it there and back.
                    let fitted = plant.limitIndex.fitted(to: Series(device: device, metric: metric), isForRecord: true)
                    let conversion = fitted.first { $0.written.id == limit.id }?.conversion
                    units.insert(conversion?.writtenUnit ?? change.match.newUnit)

                } else {
                    units.insert(entry.unit ?? "")
                }
            }
        }
        return units
    }
}

extension PlantDraft {
    /// Notes in the fittings what the edits mean for their limits.
    mutating func fitLimits() {
        guard !plant.fittingRecords.isEmpty else { return }
        let (keys, fittings) = (keys, plant.names.fittings)
        let limits = keys.filter { $0.kind == AlarmLimit.kind }.compactMap { plant.limit($0.subject) }
        let devices =
            keys.filter { $0.field == "place" || $0.field == "kind" }.map { DeviceID(unchecked: $0.subject) }
            + limits.compactMap(\.device)
        let concerned =
            limits.contains { $0.device == nil }
            ? Array(plant.fittingRecords.values.joined())
            : Set(devices.flatMap(fittings.lineage).map(\.key) + keys.filter { $0.kind == FittingRecord.kind })
                .compactMap(plant.record)
        var units = LimitUnits(plant)
        let rewritten = Set(ownEdits.map(\.key).filter { $0.kind == AlarmLimit.kind }.map(\.subject))
        for old in concerned where old.withdrawal == nil && old.fitting.hasBegun {
            var record = old
            record.fitting.leftLimits = old.fitting.leftLimits.filter { !rewritten.contains($0) }
            units.decide(in: &record, after: before.record(of: old.key)?.fitting)
            guard record.fitting != old.fitting || record.convertedLimits != old.convertedLimits else { continue }
            follow([record.key: record.factValue])
        }
    }
}

extension PlantChange.Edit {
    /// Whether `fitLimits` alone has made it. Such an edit is no part of the history, so it hinders no undo.
    var onlyFitsLimits: Bool {
        guard key.kind == FittingRecord.kind else { return false }
        let notes: Set = ["converted_limit", "unconverted_limit", "left_limit"]
        return old.without(notes) == new.without(notes)
    }
}

extension FactValue {
    func without(_ names: Set<String>) -> FactValue {
        isRemoved ? self : FactValue(members.filter { !names.contains($0.name) }.map { ($0.name, $0.text) })
    }
}

extension PlantState {
    /// A warning for each limit by place or pattern that holds in another unit for some sensor, by the limit's id.
    package var conversionWarnings: [String: String] {
        var warnings: [String: String] = [:]
        let records = fittingRecords.values.joined().filter { $0.withdrawal == nil && !$0.convertedLimits.isEmpty }
        for fitting in records.map(\.fitting).sorted(by: { $0.entered > $1.entered }) {
            for match in fitting.matches.all where match.forward != nil {
                let series = names.fittings.heir(of: Series(device: fitting.old, metric: match.old), from: fitting)
                for own in limitIndex.fitted(to: series, isForRecord: true) where own.written.device == nil {
                    guard let unit = own.conversion?.writtenUnit else { continue }
                    warnings[own.written.id] =
                        "its numbers are taken as \(unit), and converted for \(series.device): "
                        + "to write them in that sensor's own unit, set a limit for its id"
                }
            }
        }
        return warnings
    }
}
