import Plant
import Ports
import Telemetry

/// The people and receivers that a rota can name.
struct Staff {
    /// By the folded name. A person of all places has none.
    private var places: [String: [Place]] = [:]
    private let withPhone: Set<String>
    private var receivers: Set<String>

    /// - Parameter fixed: The receivers of the node's settings.
    init(_ plant: PlantState, beside fixed: [String] = []) {
        (receivers, withPhone) = (Set(fixed), Set(plant.phones.keys))
        for fact in plant.facts.all(of: SetupKind.person.rawValue) where !fact.value.isRemoved {
            places[fact.key.subject] = fact.value.list("place").map(Place.init)
        }
        for fact in plant.facts.all(of: SetupKind.receiver.rawValue) where !fact.value.isRemoved {
            receivers.insert(fact.key.subject)
        }
    }

    func has(_ name: String) -> Bool { receivers.contains(name) || places[SetupKind.folded(name)] != nil }

    /// Whether this is a person of only some places, of which one lies in or around this one.
    func isLocal(_ name: String, to place: Place) -> Bool {
        places[SetupKind.folded(name)]?.contains { $0.contains(place) || place.contains($0) } == true
    }

    /// Whether the name stands for a receiver, or for a person who has a phone and may see the place.
    func hears(_ name: String, in place: Place) -> Bool {
        let person = SetupKind.folded(name)
        return receivers.contains(name)
            || withPhone.contains(person) && (places[person]?.isEmpty == true || isLocal(name, to: place))
    }
}
