package import Ports
package import Telemetry

/// The edits of names, limits, mutes and work.
extension PlantDraft {
    /// Edits nothing unless the outcome is `done`.
    package mutating func rename(_ change: NameChange) -> NameChange.Outcome {
        var change = change
        if change.author == .discovery, change.values.values.contains(where: { $0[.place] != nil }),
            let places = PlaceTree(ifMovedIn: plant)
        {
            for (device, fields) in change.values { change.values[device]?[.place] = fields[.place].map(places.today) }
        }
        let known = change.devices.flatMap { plant.facts.all(of: NameEntry.kind, about: $0.text) }
        let plan = change.plan(over: known.compactMap { NameEntry($0) })
        guard plan.growth <= 0 || plant.names.count <= change.entriesMax - plan.growth else { return .full }
        for entry in plan.entries where author == nil && entry.field.decidesLog {
            if plant.names[entry.device].text(entry.field) != nil { reannounced.insert(entry.key) }
        }
        setKeepingRules(Dictionary(plan.entries.map { ($0.key, $0.factValue) }) { $1 })
        FittingCourse.follow(plan.entries, in: &self)
        return plan.outcome
    }

    /// - Parameter isKept: Whether the limit is from a file, in which the id of a reused sensor can mean its former place.
    package mutating func put(_ limit: AlarmLimit, isKept: Bool = false) {
        let (old, fittings) = (plant.limit(limit.id), plant.names.fittings)
        let isAsShown =
            old.map { plant.today($0).device } == limit.device
            && !fittings.onward(from: old.flatMap(fittings.carrier)).isEmpty
        set(limit)
        if !isKept, !isAsShown { FittingCourse.release(limit, in: &self) }
    }

    /// Replaces the mute of the same scope, and removes those that are over.
    /// - Returns: false if there are too many.
    package mutating func put(_ mute: Mute) -> Bool {
        let all = plant.mutes.values
        guard all.count(where: { $0.isInForce(at: mute.since) }) < Mute.countMax else { return false }
        for old in all where !old.isInForce(at: mute.since) { remove(old.key) }
        set(mute)
        return true
    }

    /// Also lifts a mute that the device has from a sensor which it replaced.
    /// - Returns: false if there is none.
    package mutating func lift(_ scope: Mute.Scope) -> Bool {
        let own = plant.mutes.values.filter { $0.scope == scope || plant.withHeirs($0).contains { $0.scope == scope } }
        for mute in own { remove(mute.key) }
        return !own.isEmpty
    }

    /// The work stays on record, with its first withdrawal.
    package mutating func withdraw(work id: String) {
        guard var work = Work(plant.facts[FactKey(Work.kind, id)]), work.entry.withdrawal == nil else { return }
        work.entry.withdrawal = Alarm.Remark(by: author ?? "", at: time, note: "")
        set(work)
    }
}

extension PlantService {
    package func apply(_ names: NameChange) async throws -> NameChange.Outcome {
        var outcome = NameChange.Outcome.done
        try await change(by: names.author.name) { outcome = $0.rename(names) }
        return outcome
    }
}
