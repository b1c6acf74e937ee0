package import Ports
import Telemetry

extension PlantDraft {
    /// Puts back what a change has replaced, unless a later change has edited one of those settings.
    package mutating func undo(_ change: PlantChange) throws(PlantRefusal) {
        undoes = change.id
        if var course = change.enteredFitting.flatMap(plant.record).map(FittingCourse.init) {
            return try course.withdraw(in: &self)
        }
        let moved = change.edits.compactMap { $0.key.kind == MovedPlace.kind ? MovedPlace($0.key, $0.new) : nil }
        if let top = moved.min(by: { $0.path.count < $1.path.count }), let former = top.formerPaths.last {
            guard MovedPlace(plant.facts[top.key])?.path == top.path else { throw Self.overtaken(top.key) }
            return try move(place: top.id, to: former)
        }
        let places = PlaceTree(ifMovedIn: plant)
        func today(_ value: FactValue, _ key: FactKey) -> FactValue {
            places.map { value.withPaths(of: key, $0.today) } ?? value
        }
        var values: [FactKey: FactValue] = [:]
        for edit in change.edits {
            let present = plant[edit.key].withoutSecret
            guard present == edit.new || present == today(edit.new, edit.key) else { throw Self.overtaken(edit.key) }
            if edit.key.kind == Work.kind, edit.old.isRemoved {
                withdraw(work: edit.key.subject)
            } else {
                values[edit.key] = try restored(today(edit.old, edit.key), of: edit.key)
            }
        }
        set(values)
        guard !edits.isEmpty else {
            throw .conflict("this change left nothing to put back, as with a password or an address: enter it again")
        }
    }

    private func restored(_ old: FactValue, of key: FactKey) throws(PlantRefusal) -> FactValue {
        guard old[FactValue.secret] != nil else { return old }
        guard let secret = plant[key][FactValue.secret] else {
            throw .conflict("no history keeps the secret of the \(key.title): add it again")
        }
        return old.mapped { $0.name == FactValue.secret ? secret : $0.text }
    }

    private static func overtaken(_ key: FactKey) -> PlantRefusal {
        .conflict("the \(key.title) was changed again since: undo the later change first")
    }
}
