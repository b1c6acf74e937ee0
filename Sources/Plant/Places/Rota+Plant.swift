package import Ports
package import Telemetry

extension Rota: PlantSetting {
    package static let kind = "rota"

    package var key: FactKey { FactKey(Self.kind, id) }

    package var factValue: FactValue {
        let sections = turns.map { turn in
            FactValue(
                [
                    ("turn", turn.hours?.text ?? "always"), ("from", turn.span?.lowerBound.description),
                    ("until", turn.span?.upperBound.description),
                ] + turn.who.map { ("who", $0) })
        }
        return FactValue(joining: [FactValue([("place", place), ("next_after", Mute.text(wait))])] + sections)
    }

    package init?(_ key: FactKey, _ value: FactValue) {
        guard let place = value["place"] else { return nil }
        let turns = value.sections(startingAt: ["turn"]).map { _, turn in
            let ends = ["from", "until"].compactMap { turn[$0].flatMap { Instant(rfc3339: $0) } }
            return Turn(
                turn.list("who"), hours: turn["turn"].flatMap(LimitHours.init),
                span: ends.count == 2 ? ends[0]..<max(ends[0], ends[1]) : nil)
        }
        self.init(
            id: key.subject, place: place, turns: turns,
            wait: value["next_after"].flatMap { Mute.length($0) } ?? Self.usualWait)
    }
}

extension PlantState {
    package var rotas: [Place: Rota] { all(Rota.self).byPlace }

    /// The names of each person's receivers, by the folded name.
    package var phones: [String: Set<String>] {
        facts.all(of: SetupKind.receiver.rawValue).reduce(into: [:]) { phones, fact in
            guard let person = fact.value["person"] else { return }
            phones[SetupKind.folded(person), default: []].insert(fact.key.subject)
        }
    }
}

extension PlantDraft {
    /// What is nil stays as it is. No turns remove the rota.
    package mutating func setRota(of path: String, turns: [Rota.Turn]?, wait: Int64?) throws(PlantRefusal) {
        guard !hasOlderNodes else { throw .conflict("nodes of 0.3 know no rota: upgrade all nodes first") }
        let old = plant.rotas[Place(path)]
        let new = Rota(
            id: old?.id ?? newID(forSettingOf: path), place: path, turns: turns ?? old?.turns ?? [],
            wait: wait ?? old?.wait ?? Rota.usualWait)
        if new.turns.isEmpty { remove(new.key) } else { set(new) }
    }
}
