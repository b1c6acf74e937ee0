package import Ports
package import Telemetry

extension PlantDraft {
    /// Puts back what a change has replaced, unless a later change has edited one of those settings.
    /// - Parameter later: The changes since, at least those of its `undoSubjects`. They tell a key or a person from a later one of
    ///   the same name, and what the id of a reused sensor meant.
    package mutating func undo(_ change: PlantChange, later: [PlantChange] = []) throws(PlantRefusal) {
        undoes = change.id
        if change.since < change.at { (since, reason) = (change.since, "undone: " + change.reason) }
        if var course = change.enteredFitting.flatMap(plant.record).map(FittingCourse.init) {
            return try course.withdraw(in: &self)
        }
        if let refusal = change.lastingRefusal(at: time) { throw refusal }
        let history = PlaceHistory(plant)
        if let (id, from, to) = change.move {
            guard MovedPlace(plant.facts[FactKey(MovedPlace.kind, id)])?.path == history.belowToday(to, of: change)
            else {
                throw .conflict("this place was renamed or moved again since: undo the later change first")
            }
            return try move(place: id, to: history.belowToday(from, of: change))
        }
        let ended = Set(
            later.flatMap(\.edits).filter { $0.new.isRemoved && $0.old[FactValue.secret] != nil }.map(\.key))
        var values: [FactKey: FactValue] = [:]
        for edit in change.edits {
            let (key, present, today) = (edit.key, plant[edit.key].withoutSecret, history.today(edit, of: change))
            guard present == edit.new || present == today.new, !ended.contains(key) else { throw Self.overtaken(key) }
            switch key.kind {
            case Work.kind: withdraw(work: key.subject)
            case Mute.kind where Mute(key, edit.old)?.isInForce(at: time) != true: values[key] = .removed
            default: values[key] = today.old.mapped { $0.name == FactValue.secret ? plant[key][$0.name] : $0.text }
            }
        }
        let followed = receivers(thatFollowedNamesIn: change, values)
        setKeepingRules(values.filter { $0.key.kind == NameEntry.kind })
        follow(values.filter { followed.contains($0.key) })
        set(values)
        for limit in change.formerLimits { FittingCourse.keep(limit, asBefore: change, later: later, in: &self) }
        guard !keys.isEmpty else { throw PlantChange.nothingToUndo }
        if let fault = formulaFault { throw .conflict("the formula \(fault): remove the other formula first") }
    }

    /// The receivers whose edits the change's new names would cause again. An operator may put those back too.
    private func receivers(thatFollowedNamesIn change: PlantChange, _ old: [FactKey: FactValue]) -> [FactKey] {
        let receivers = old.keys.filter { $0.kind == SetupKind.receiver.rawValue }
        guard !receivers.isEmpty else { return [] }
        var replay = self
        replay.set(old)
        replay.setKeepingRules(
            Dictionary(change.edits.filter { $0.key.kind == NameEntry.kind }.map { ($0.key, $0.new) }) { $1 })
        return receivers.filter { replay.plant[$0] == plant[$0] }
    }

    private static func overtaken(_ key: FactKey) -> PlantRefusal {
        .conflict("the \(key.title) was changed again since: undo the later change first")
    }
}

extension PlantChange {
    fileprivate static let nothingToUndo = PlantRefusal.conflict(
        "this change left nothing to put back, as with a password, an address or a mute that is over: enter it again")

    fileprivate var formerLimits: [AlarmLimit] {
        edits.filter { $0.key.kind == AlarmLimit.kind }.compactMap { AlarmLimit($0.key, $0.old) }
    }

    /// The subjects whose later changes decide what an undo does.
    package var undoSubjects: [String] {
        edits.filter { SetupKind(rawValue: $0.key.kind) != nil }.map(\.key.subject)
            + formerLimits.compactMap(\.device?.text)
    }

    /// Why nobody can undo this change, whatever else they undo first.
    package func lastingRefusal(at time: Instant) -> PlantRefusal? {
        guard enteredFitting == nil, move == nil else { return nil }
        for edit in edits {
            if edit.key.kind == FittingRecord.kind, edit.new["withdrawn"] != nil {
                return .conflict("a replacement that was taken back stays so on record: replace the sensor again")
            }
            if edit.key.kind == Work.kind, !edit.old.isRemoved {
                return .conflict("the end of planned work stays on record: announce the work again")
            }
            if edit.old[FactValue.secret] != nil, edit.new[FactValue.secret] == nil {
                return .conflict("no history keeps the secret of the \(edit.key.title): add it again")
            }
        }
        let isVoid = edits.allSatisfy {
            $0.old == $0.new
                || $0.key.kind == Mute.kind && $0.new.isRemoved && Mute($0.key, $0.old)?.isInForce(at: time) != true
        }
        return isVoid ? Self.nothingToUndo : nil
    }
}

extension PlaceHistory {
    /// The path with the name that it had at that change, below today's path of its parent.
    fileprivate func belowToday(_ path: String, of change: PlantChange) -> String {
        let levels = Place.levels(of: path)
        let parent = today(levels.dropLast().joined(separator: "/"), of: change)
        return (Place.levels(of: parent) + levels.suffix(1)).joined(separator: "/")
    }
}
