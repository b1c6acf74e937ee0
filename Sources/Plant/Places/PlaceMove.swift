package import Ports
import Telemetry

extension PlantDraft {
    /// Gives a place a new path, and takes along every setting that names it or a place below it.
    package mutating func move(place id: String, to wanted: String) throws(PlantRefusal) {
        let tree = PlaceTree(plant)
        let levels = Place.levels(of: wanted)
        guard let from = tree[id: id]?.path else { throw .unknownPlace }
        let (old, path, depth) = (Place(from), levels.joined(separator: "/"), Place.levels(of: from).count)
        guard path != from else { return }
        guard !hasOlderNodes else {
            throw .conflict("nodes of 0.3 cannot follow a place to a new path: upgrade all nodes first")
        }
        if Place(path) != old { try check(path, isFreeFor: old, in: tree) }
        var known: [String: String] = [:]
        func moved(_ text: String) -> String {
            if known[text] == nil {
                known[text] =
                    old.contains(text)
                    ? (levels + Place.levels(of: text).dropFirst(depth)).joined(separator: "/") : text
            }
            return known[text] ?? text
        }
        var (following, shared) = ([FactKey: FactValue](), Memo<FactValue, FactValue>())
        for device in plant.census.devices(in: old) {
            let key = NameEntry(device, .place, "").key
            let value = plant[key]
            if case let new = shared(value, { value.withPaths(of: key, moved) }), new != value { following[key] = new }
        }
        for fact in plant.factsBesideNames {
            if case let new = fact.value.withPaths(of: fact.key, moved), new != fact.value { following[fact.key] = new }
        }
        if undoes == nil, path.contains(","), !from.contains(",") { try refuseComma(in: following.keys) }
        // A place whose devices have all left can still have notes, so it moves too.
        let recorded = MovedPlace.records(
            of: tree.all(in: old), beside: plant.all(MovedPlace.self))
        var places: [FactKey: FactValue] = [:]
        for place in recorded where old.contains(place.path) && places[place.key] == nil {
            let formers = (place.formers + [(place.path, time, tick)]).suffix(MovedPlace.formersMax)
            places[place.key] = MovedPlace(id: place.id, path: moved(place.path), formers: Array(formers)).factValue
        }
        if let fault = known.compactMap({ $0 == $1 ? nil : NameField.place.fault(of: $1) }).first {
            throw .conflict("each path \(fault): choose another name")
        }
        let own = FactKey(MovedPlace.kind, id)
        set([own: places.removeValue(forKey: own) ?? plant[own]])
        follow(following.merging(places) { $1 })
        reason = "renamed the place \(from) to \(path)"
    }

    /// Forms and files list rules and a person's places with commas, so they would read such a path as two.
    private func refuseComma(in settings: some Sequence<FactKey>) throws(PlantRefusal) {
        guard settings.contains(where: { [.receiver, .person].contains(SetupKind(rawValue: $0.kind)) }) else { return }
        throw .conflict("a receiver or a person has this place, so its path can have no comma: choose another name")
    }

    private func check(_ path: String, isFreeFor old: Place, in tree: PlaceTree) throws(PlantRefusal) {
        let new = Place(path)
        guard new != .whole, !path.contains("|"), !old.contains(new) else {
            throw .conflict("a place needs a name without |, and cannot lie in itself: choose another")
        }
        guard tree[new] == nil else {
            throw .conflict("\(path) exists already: choose another name, or move the devices there")
        }
        for person in plant.facts.all(of: SetupKind.person.rawValue) {
            let own = person.value.list("place").map(Place.init)
            // No list shows a place without devices, so the author cannot know who has it.
            let gains = own.contains { tree[$0] == nil && (new.contains($0) || $0.contains(new)) }
            guard !gains || own.contains(where: { $0.contains(old) }) else {
                throw .conflict(
                    "a person has rights in \(path), and would gain these devices: choose another name, or have an "
                        + "administrator change that person's places")
            }
        }
    }
}

extension PlantRefusal {
    package static let unknownPlace = unknown("there is no such place: /places lists all")
}

extension PlantChange {
    /// The place that this change has moved, without those below it.
    package var move: (id: String, from: String, to: String)? {
        let moved = edits.compactMap { edit in
            MovedPlace(edit.key, edit.new).map { (place: $0, since: MovedPlace(edit.key, edit.old)?.since) }
        }
        let top = moved.min {
            ($0.place.path.utf8.count, $1.since ?? .distantFuture) < (
                $1.place.path.utf8.count, $0.since ?? .distantFuture
            )
        }
        guard let place = top?.place, let former = place.formers.last else { return nil }
        return (place.id, former.path, place.path)
    }
}

extension FactValue {
    /// The value with each path that it names replaced.
    func withPaths(of key: FactKey, _ path: (String) -> String) -> FactValue {
        guard !isRemoved else { return self }
        guard key.kind != NameEntry.kind else {
            guard key.field == "place", let old = NameEntry(key, self), path(old.value) != old.value else {
                return self
            }
            return NameEntry(old.device, .place, path(old.value)).factValue
        }
        return mapped { name, text in
            name == "place" ? path(text) : name == "rule" ? PlaceTree.rule(text, withPaths: path) : text
        }
    }
}

extension PlaceTree {
    /// A receiver's rule such as `night: only place Barn|Shed`, with each path replaced.
    package static func rule(_ text: String, withPaths path: (String) -> String) -> String {
        RuleChoices(text, of: .place)?.text { [path($0)] } ?? text
    }
}
