package import Ports
package import Telemetry

/// Takes a fitting through its steps: planned, begun, taken over, and perhaps reused or withdrawn.
package struct FittingCourse {
    package private(set) var record: FittingRecord

    package init(_ record: FittingRecord) { self.record = record }

    private var fitting: Fitting { record.fitting }

    /// Takes every step that is due. It edits nothing if none is.
    /// - Parameter rows: What the store knows of the two sensors.
    package mutating func advance(in draft: inout PlantDraft, seeing rows: [DeviceRow]) {
        guard record.withdrawal == nil else { return }
        let (old, new) = (rows.first { $0.device == fitting.old }, rows.first { $0.device == fitting.new })
        let (fittings, begins) = (draft.plant.names.fittings, !fitting.hasBegun && fitting.at <= draft.time)
        if begins, isTakenElsewhere(draft.plant.names) {
            record.withdrawal = Alarm.Remark(by: "Starling", at: draft.time, note: "")
            return draft.set(record)
        }
        if old != nil, new == nil, isHeirDeleted(in: draft.plant), (try? withdraw(in: &draft)) != nil { return }
        if begins { begin(new, in: &draft) }
        // A sensor that never reported, as after a mistyped id, passes on what it was given.
        let given = fittings.before(fitting).flatMap { $0.new == fitting.old ? $0.matches.all.compactMap(\.new) : nil }
        let next = fittings.onward(from: fitting).dropFirst().first { $0.takenOver != nil }
        let passed = next?.matches.all.filter(\.isLive).map(\.old) ?? []
        match(
            old: fitting.reused == nil ? (old?.metrics ?? []) + (given ?? []) : [],
            new: next == nil ? new?.metrics ?? [] : passed, begins: begins, in: &draft)
        let isHeard = new.map { !fitting.isSpare || $0.lastHeard > fitting.at } ?? false
        if fitting.hasBegun, fitting.takenOver == nil, isHeard || next != nil { record.fitting.takenOver = draft.time }
        if let old { follow(old: old, in: &draft) }
        save(in: &draft)
    }

    /// Follows a change of names: a unit may call for a conversion, and an old sensor with a name or place of its own is in use.
    static func follow(_ entries: [NameEntry], in draft: inout PlantDraft) {
        for entry in entries {
            for fitting in draft.plant.names.fittings[entry.device].suffix(2) {
                guard var course = draft.plant.record(of: fitting.key).map(Self.init) else { continue }
                let heir = draft.plant.names.fittings.onward(from: fitting).last?.new ?? fitting.new
                switch entry.field {
                case .unit, .sentUnit:
                    guard entry.device == fitting.old || entry.device == heir else { continue }
                    course.match(old: [], new: [], begins: false, in: &draft)
                case .name, .place:
                    let known = course.record.gifts[NameEntry(fitting.new, entry.field, "").key]?.given["text"]
                    guard entry.device == fitting.old, !entry.isDiscovered,
                        ![known, draft.plant.names[heir].settings[entry.field], ""].contains(entry.value)
                    else { continue }
                    course.reuse(at: draft.time, in: &draft)
                default: continue
                }
                course.save(in: &draft)
            }
        }
    }

    /// Lets a limit that is set anew for a reused sensor mean that sensor, and no longer its heir.
    static func release(_ limit: AlarmLimit, in draft: inout PlantDraft) {
        for var record in limit.device.flatMap({ draft.plant.fittingRecords[$0] }) ?? [] {
            if record.fitting.keptLimits.remove(limit.id) != nil { draft.follow([record.key: record.factValue]) }
        }
    }

    /// Lets a limit that an undo has put back mean the equipment that it meant then, although its sensor now serves elsewhere.
    static func keep(
        _ limit: AlarmLimit, asBefore change: PlantChange, later: [PlantChange], in draft: inout PlantDraft
    ) {
        let records = limit.device.flatMap { draft.plant.fittingRecords[$0] } ?? []
        guard !records.contains(where: { $0.fitting.keptLimits.contains(limit.id) }) else { return }
        let edits = later.sorted { $0.id < $1.id }.flatMap(\.edits)
        let keeper = records.sorted { $0.fitting.entered < $1.fitting.entered }.first { record in
            guard record.withdrawal == nil, let reused = record.fitting.reused else { return false }
            let then = edits.first { $0.key == record.key }.flatMap { FittingRecord($0.key, $0.old) }
            return change.at < reused || then?.fitting.keptLimits.contains(limit.id) == true
        }
        guard var keeper else { return }
        keeper.fitting.keptLimits.insert(limit.id)
        draft.follow([keeper.key: keeper.factValue])
    }

    /// Gives the place back to the old sensor, with the limits that were set for the new one meanwhile.
    mutating func withdraw(in draft: inout PlantDraft) throws(PlantRefusal) {
        let fittings = draft.plant.names.fittings
        guard record.withdrawal == nil else { throw .conflict("this replacement was undone already") }
        if let later = (fittings[fitting.old] + fittings[fitting.new]).first(where: { $0.entered > fitting.entered }) {
            throw .conflict("\(later.new) has replaced \(later.old) since: undo that change first")
        }
        for limit in draft.plant.limits
        where fitting.hasBegun && limit.device == fitting.new && !fitting.ownLimits.contains(limit.id) {
            guard fittings.carrier(of: limit) == nil else { continue }
            if let back = limit.passed(through: fitting, isBack: true) { draft.set(back) }
        }
        record.takeBack(in: &draft) { _ in true }
        (record.withdrawal, record.isTidied) = (
            Alarm.Remark(by: draft.author ?? "Starling", at: draft.time, note: ""), false
        )
        save(in: &draft)
        draft.reason = "took back the replacement of \(fitting.old) by \(fitting.new)"
    }

    /// A restored store may lack the new sensor too, but only a deletion removes its names.
    private func isHeirDeleted(in plant: PlantState) -> Bool {
        guard fitting.hasBegun, fitting.reused == nil,
            let fact = plant.facts[NameEntry(fitting.new, .predecessor, "").key]
        else { return false }
        return NameEntry(fact)?.value.isEmpty ?? true
    }

    /// An old sensor that has never fallen silent may still be in its place. So may one that comes back soon.
    /// A restored store has forgotten the retirement, but has heard nothing new.
    private mutating func follow(old: DeviceRow, in draft: inout PlantDraft) {
        guard let start = fitting.takenOver, let end = fitting.end, fitting.reused == nil, !old.isRetired,
            old.lastHeard > start || old.isHidden, record.isTidied || fitting.dating == .release
        else { return }
        let isBack = old.lastHeard >= end && old.lastHeard > record.oldLastHeard ?? .distantPast
        if isBack { reuse(at: end, in: &draft) } else { record.isTidied = false }
    }

    /// Whether somebody has put the new sensor into another place while the fitting was planned.
    private func isTakenElsewhere(_ names: NameCatalogue) -> Bool {
        ![nil, record.place.map(Place.init), names.places[fitting.old]].contains(names.places[fitting.new])
    }

    private mutating func begin(_ new: DeviceRow?, in draft: inout PlantDraft) {
        if let exit = draft.plant.names.fittings.exit(of: fitting.new),
            var last = draft.plant.record(of: exit.key).map(Self.init)
        {
            last.reuse(at: draft.time, in: &draft)
            last.save(in: &draft)
        } else if record.newFirstHeard == nil {
            record.newFirstHeard = new?.firstSeen
        }
        let (plant, device) = (draft.plant, fitting.new)
        let own = (new?.metrics ?? []).flatMap { plant.limitIndex.limits(of: Series(device: device, metric: $0)) }
        let named = plant.limits(naming: device)
        (record.fitting.ownLimits, record.fitting.hasBegun) = (Set((own + named).map(\.id)), true)
        record.fitting.isSpare = new != nil && (fitting.isSpare || fitting.dating == .person)
        if draft.before.isOtherEquipment(fitting) { record.fitting.leftLimits = Set(named.map(\.id)) }
    }

    private mutating func match(old: [Metric], new: [Metric], begins: Bool, in draft: inout PlantDraft) {
        // Sensors that have left for other equipment get no more names from this one.
        guard begins || !fitting.hasBegun || !draft.plant.names.fittings.onward(from: fitting).isEmpty else { return }
        let before = Inheritance(fitting, draft.plant.names)
        record.fitting.matches = MetricMatching(record, in: draft.plant, old: old, new: new).matches
        let after = Inheritance(fitting, draft.plant.names)
        guard begins || fitting.hasBegun && Set(before.ofMetrics) != Set(after.ofMetrics) else { return }
        // What was dropped on the shelf is needed now.
        let roles = fitting.matches.all.compactMap(\.new).map { NameEntry(fitting.new, .role($0), "") }.filter {
            record.gifts[$0.key] != nil || draft.plant[$0.key]["text"] == SeriesRole.dropped.rawValue
        }
        let given = Set(after.ofMetrics.map(\.key))
        record.give(
            roles.filter { !given.contains($0.key) } + after.ofMetrics + (begins ? after.ofDevices : []), in: &draft)
    }

    private mutating func reuse(at time: Instant, in draft: inout PlantDraft) {
        guard fitting.takenOver != nil, fitting.reused == nil else { return }
        let kept = draft.plant.limitsByID.values.filter {
            draft.plant.names.fittings.carrier(of: $0)?.key == record.key
        }
        // From now on the id means the sensor itself, but a circumstance means the equipment.
        for limit in draft.plant.limitIndex.circumstantial.values
        where limit.clauses.circumstance?.device == fitting.old {
            draft.follow([limit.key: limit.following(draft.plant.names.fittings).factValue])
        }
        (record.fitting.keptLimits, record.fitting.reused) = (Set(kept.map(\.id)), time)
    }

    private func save(in draft: inout PlantDraft) {
        let former = draft.plant.record(of: record.key)
        draft.set(record)
        draft.set(ReleasedFittings.names(of: record, after: former))
    }
}

extension PlantChange {
    /// The key of the fitting that this change has entered, also on a node of 0.3.
    var enteredFitting: FactKey? {
        let fresh = edits.filter { $0.old.isRemoved }
        return fresh.first { $0.key.kind == FittingRecord.kind && $0.new["dating"] != Fitting.Dating.release.rawValue }?
            .key
            ?? fresh.lazy.compactMap { ReleasedFittings.fitting($0.key, $0.new)?.key }.first
    }
}

extension PlantDraft {
    /// The spares that this change puts to work, which must forget what was usual on the shelf.
    package var movedSensors: [DeviceID] {
        keys.filter { $0.kind == FittingRecord.kind }.compactMap { key in
            guard let now = plant.record(of: key)?.fitting, now.isSpare, now.hasBegun else { return nil }
            return before.record(of: key)?.fitting.hasBegun == true ? nil : now.new
        }
    }

    package var enteredFittings: [Fitting] {
        keys.filter { $0.kind == FittingRecord.kind && before.record(of: $0) == nil }.compactMap(plant.record).map(
            \.fitting)
    }

    /// The fitting that this change takes back.
    package var withdrawnFitting: Fitting? {
        keys.filter { $0.kind == FittingRecord.kind }.compactMap(plant.record).first { $0.withdrawal?.at == time }?
            .fitting
    }
}
