import Plant
import PlantKit
import Ports
import Telemetry
import Testing

/// Two shops, with a limit, a person and a receiver for the cellar of the first.
struct EditedPlant {
    static let phone = FactKey("receiver", "phone")
    static let anna = FactKey("person", "anna")

    let node = BareNode(MemoryPlant())

    var plant: PlantState { node.plant }
    var rules: [String] { plant[Self.phone].list("rule") }

    init() async throws {
        for (device, place) in ["chest": "A/Cellar", "shelf": "a / cellar/Left", "till": "A/Cellars", "other": "B"] {
            try await set(.place, of: device, to: place)
        }
        try await change { $0.set(Self.limit("cold", in: "A/Cellar")) }
        try await set(Self.phone, "rule", to: "night: only place B | a/cellar")
        try await set(Self.anna, "place", to: "A/Cellar")
    }

    static func limit(_ id: String, in place: String?, high: Double = 8) -> AlarmLimit {
        AlarmLimit(id: id, metric: Metric(unchecked: "t"), devices: .all, place: place, low: nil, high: high)
    }

    func place(of device: String) -> String? { plant.names[DeviceID(unchecked: device)].place }
    func id(of path: String) throws -> String { try #require(PlaceTree(plant)[Place(path)]).id }

    @discardableResult
    func change(_ edit: (inout PlantDraft) throws -> Void) async throws -> PlantChange {
        try await node.edit(edit)
        return try #require(try await node.changes(ChangeQuery(limit: 1)).first)
    }

    @discardableResult
    func set(_ field: NameField, of device: String, to text: String) async throws -> PlantChange {
        try await change {
            _ = $0.rename(NameChange(by: .person("anna"), [DeviceID(unchecked: device): [field: text]]))
        }
    }

    @discardableResult
    func set(_ key: FactKey, _ member: String, to text: String) async throws -> PlantChange {
        try await change { $0.set([key: FactValue([(member, text), (FactValue.secret, "s")])]) }
    }

    @discardableResult
    func move(_ path: String, to new: String) async throws -> PlantChange {
        try await change { try $0.move(place: try id(of: path), to: new) }
    }

    @discardableResult
    func undo(_ change: PlantChange) async throws -> PlantDraft {
        let later = try await node.changes(ChangeQuery(limit: 100)).filter { $0.id > change.id }
        return try await node.change(by: "anna") { try $0.undo(change, later: later) }
    }
}
