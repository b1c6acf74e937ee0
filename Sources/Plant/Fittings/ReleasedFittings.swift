import Ports
import Telemetry

/// Fittings as release 0.3 knows them: a pair of names that read `+time device`, and limits that name the new sensor.
package enum ReleasedFittings {
    /// The member that marks a limit as a copy for 0.3. This release ignores such a limit.
    static let original = "copy_of"

    private static func isSuccessor(_ key: FactKey) -> Bool { key.field == "successor" && key.kind == NameEntry.kind }

    static func fitting(_ key: FactKey, _ value: FactValue) -> Fitting? {
        guard isSuccessor(key), let entry = NameEntry(key, value) else { return nil }
        let parts = entry.value.utf8.split(separator: UInt8(ascii: " "), maxSplits: 1).map {
            String(decoding: $0, as: UTF8.self)
        }
        guard parts.count == 2, let time = Int64(parts[0]), let new = DeviceID(parts[1]), new != entry.device else {
            return nil
        }
        var fitting = Fitting(entry.device, by: new, entered: Instant(microseconds: time))
        (fitting.dating, fitting.hasBegun) = (.release, true)
        if parts[0].hasPrefix("+") { fitting.takenOver = fitting.entered }
        return fitting
    }

    /// The records of an old sensor, with the one that only its name tells of.
    static func records(of device: DeviceID, in facts: FactTable) -> [FittingRecord] {
        let own = facts.all(of: FittingRecord.kind, about: device.text).compactMap { FittingRecord($0) }
        guard let fact = facts[NameEntry(device, .successor, "").key], let told = fitting(fact.key, fact.value),
            facts[told.key] == nil
        else { return own }
        return own + [FittingRecord(told)]
    }

    /// The names that a step of a fitting changes. Setting the others again would bring back a deleted device.
    static func names(of record: FittingRecord, after former: FittingRecord?) -> [FactKey: FactValue] {
        let (old, new) = (former.map(names) ?? [:], names(of: record))
        return old.mapValues { _ in FactValue.removed }.merging(new) { $1 }.filter { old[$0.key] != $0.value }
    }

    private static func names(of record: FittingRecord) -> [FactKey: FactValue] {
        let fitting = record.fitting
        guard fitting.hasBegun, record.withdrawal == nil else { return [:] }
        let (mark, time) = (fitting.takenOver == nil ? "" : "+", fitting.entered.member)
        let entries = [
            NameEntry(fitting.new, .predecessor, "\(time) \(fitting.old)"),
            NameEntry(fitting.old, .successor, "\(mark)\(time) \(fitting.new)"),
        ]
        return Dictionary(entries.prefix(fitting.reused == nil ? 2 : 1).map { ($0.key, $0.factValue) }) { $1 }
    }

    /// Keeps a copy of each limit that guards a series only through a fitting or a kind, as far as 0.3 has room for it.
    package static func copyLimits(in draft: inout PlantDraft) {
        let plant = draft.plant
        let room = max(0, PlantDraft.olderLimitsMax - plant.limitsByID.count)
        var copies: [FactKey: FactValue] = [:]
        func copy(_ limit: AlarmLimit, for series: Series) {
            var hash = FNV1a()
            for text in [limit.id, series.device.text, series.metric.text] { hash.combine(text.utf8) }
            let id = "\(limit.id.prefix(AlarmLimit.idBytesMax - hash.text.count - 1))-\(hash.text)"
            guard plant.limit(id) == nil else { return }
            let copy = limit.converted(nil, for: series, id: id).with(LimitClauses())
            copies[copy.key] = FactValue(copy.factValue.members.map { ($0.name, $0.text) } + [(original, limit.id)])
        }
        for record in plant.fittingRecords.values.joined() where room > 0 && record.withdrawal == nil {
            for metric in record.fitting.matches.all.compactMap(\.new) {
                let series = Series(device: record.fitting.new, metric: metric)
                let spelled = plant.limitIndex.spelled(for: series, at: series.device)
                for limit in plant.limitIndex.limits(of: series)
                where !spelled.contains(where: { $0.factValue == limit.factValue }) {
                    copy(limit, for: series)
                }
            }
        }
        let metrics = Set(plant.limitsByID.values.filter { $0.clauses.kind != nil }.map(\.metric)).sorted()
        for device in metrics.isEmpty ? [] : plant.names.kinds.keys.sorted() where copies.count < room {
            for series in metrics.map({ Series(device: device, metric: $0) }) {
                for limit in plant.limitIndex.limits(of: series) where limit.clauses.kind != nil {
                    copy(limit, for: series)
                }
            }
        }
        var values = Dictionary(plant.copiedLimits.map { ($0, FactValue.removed) }) { $1 }
        for key in copies.keys.sorted().prefix(room) { values[key] = copies[key] }
        draft.set(values)
    }
}
