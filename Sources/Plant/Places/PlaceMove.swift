import Ports
import Telemetry

extension PlantDraft {
    /// Gives a place a new path, and takes along every setting that names it or a place below it.
    package mutating func move(place id: String, to wanted: String) throws(PlantRefusal) {
        let tree = PlaceTree(plant)
        let (all, levels) = (tree.all, PlaceTree.levels(of: wanted))
        guard let from = all.first(where: { $0.id == id })?.path else {
            throw .unknown("there is no such place: /places lists all")
        }
        let (old, path, depth) = (Place(from), levels.joined(separator: "/"), PlaceTree.levels(of: from).count)
        guard path != from else { return }
        guard !levels.isEmpty, !path.contains("|"), Place(path) == old || !old.contains(path) else {
            throw .conflict("a place needs a name without |, and cannot lie in itself: choose another")
        }
        guard Place(path) == old || tree[Place(path)] == nil else {
            throw .conflict("\(path) exists already: choose another name, or move the devices there")
        }
        var known: [String: String] = [:]
        func moved(_ text: String) -> String {
            if known[text] == nil {
                let new = (levels + PlaceTree.levels(of: text).dropFirst(depth)).joined(separator: "/")
                known[text] = old.contains(text) ? new : text
            }
            return known[text] ?? text
        }
        var values: [FactKey: FactValue] = [:]
        for fact in plant.facts.all {
            if case let new = fact.value.withPaths(of: fact.key, moved), new != fact.value { values[fact.key] = new }
        }
        for place in all where old.contains(place.path) {
            let formers =
                (MovedPlace(plant.facts[FactKey(MovedPlace.kind, place.id)])?.formerPaths ?? []) + [place.path]
            let new = MovedPlace(
                id: place.id, path: moved(place.path), formerPaths: formers.suffix(MovedPlace.formerPathsMax),
                time: time)
            values[new.key] = new.factValue
        }
        if let fault = known.compactMap({ $0 == $1 ? nil : NameField.place.fault(of: $1) }).first {
            throw .conflict("each path \(fault): choose another name")
        }
        set(values)
        reason = "renamed the place \(from) to \(path)"
    }
}

extension FactValue {
    /// The value with each path that it names replaced.
    func withPaths(of key: FactKey, _ path: (String) -> String) -> FactValue {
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
        let words = text.split(whereSeparator: \.isWhitespace)
        guard let only = words.firstIndex(of: "only"), words.dropFirst(only + 1).first == "place" else { return text }
        let choices = words[(only + 2)...].joined(separator: " ").split(separator: "|").map(String.init)
        let new = choices.map(path)
        return new == choices ? text : words[...(only + 1)].joined(separator: " ") + " " + new.joined(separator: "|")
    }
}
