package import Plant
package import Ports
package import Telemetry

/// All that decides who gets which alarm. It can change while a node runs.
package struct Audience: Hashable, Sendable {
    package var targets: [AlertTarget]
    /// The receivers that get only the ends of the alarms that they were told.
    package var removed: [AlertTarget] = []
    package var rules: [AlertRule]
    package var filter: AlertFilter
    /// The name of the receiver that gets the high alarms which no rules admit.
    package var fallback: String?
    /// The places of each person who sees only some.
    package var readers: [[Place]] = []
    /// The names of those people's receivers.
    package var phonesOfReaders: Set<String> = []
    package var duties = Duties()

    package init(targets: [AlertTarget] = [], rules: [AlertRule] = [], filter: AlertFilter = AlertFilter()) {
        (self.targets, self.rules, self.filter) = (targets, rules, filter)
    }

    /// Its targets have no addresses, and so serve only to foretell.
    package init(_ flags: AlertFlags) {
        let (value, names) = (flags.factValue, flags.factValue.list("receiver"))
        targets = names.map { AlertTarget(id: "", label: "", name: $0) }
        rules = value.list("rule").compactMap { AlertRule($0, receivers: Set(names)) }
        filter = AlertFilter(
            types: value.list("type").map { GlobPattern($0) }, devices: value.list("device").map { GlobPattern($0) })
        filter.places = value.list("place").map(Place.init)
    }

    package var asFlags: AlertFlags {
        let lists: KeyValuePairs<String, [String]> = [
            "receiver": targets.map(\.name), "rule": rules.map(\.description), "type": filter.types.map(\.text),
            "device": filter.devices.map(\.text), "place": filter.places.map(\.text),
        ]
        return AlertFlags(FactValue(lists.flatMap { name, texts in texts.sorted().map { (name, $0) } }))
    }

    /// What a node's flags mean in a plant: their places have today's paths, and the plant names the fallback and the rotas.
    package func following(_ plant: PlantState) -> Audience {
        var new = self
        (new.fallback, new.duties) = (plant.fallback, Duties(plant))
        let confined = plant.facts.all(of: SetupKind.person.rawValue).filter { $0.value["place"] != nil }
        new.readers = confined.sorted { $0.key < $1.key }.map { $0.value.list("place").map(Place.init) }
        let phones = confined.isEmpty ? [:] : plant.phones
        new.phonesOfReaders = Set(confined.flatMap { phones[$0.key.subject] ?? [] })
        guard !filter.places.isEmpty || rules.contains(where: { $0.selector?.places != nil }),
            let places = PlaceTree(ifMovedIn: plant)
        else { return new }
        let names = Set(targets.map(\.name))
        new.filter.places = filter.places.map { Place(places.today($0.text)) }
        new.rules = rules.map {
            AlertRule(PlaceTree.rule($0.description, withPaths: places.today), receivers: names) ?? $0
        }
        return new
    }

    /// With the receivers of the plant, which may be a draft's. They have no addresses, and so serve only to foretell.
    package func adding(receiversOf plant: PlantState, where isUsable: (Fact) -> Bool = { _ in true }) -> Audience {
        var new = self
        let fixed = Set(targets.map(\.name))
        for fact in plant.facts.all(of: SetupKind.receiver.rawValue).sorted(by: { $0.key < $1.key }) {
            let name = fact.key.subject
            guard !fact.value.isRemoved, !fixed.contains(name), isUsable(fact) else { continue }
            new.targets.append(AlertTarget(id: "", label: "", name: name))
            new.rules += fact.value.list("rule").compactMap { AlertRule("\(name): \($0)", receivers: [name]) }
        }
        return new
    }
}
