import Foundation
package import Plant
package import Ports
import Telemetry

/// The parts of the set-up as settings of the plant.
extension Setup {
    package init(_ plant: PlantState) {
        self.init()
        (people, keys, receivers) = (plant.all(Person.self), plant.all(DeviceKey.self), plant.all(Receiver.self))
        (broker, links, choices) = (plant.all(Broker.self).first, plant.all(Link.self), plant.all(Choice.self))
    }

    /// Edits only what differs from `old`, so that the rest keeps the members of later releases.
    func write(over old: Setup, into draft: inout PlantDraft) {
        func write<Setting: PlantSetting & Hashable>(_ part: (Setup) -> [Setting]) {
            for gone in Set(part(old)).subtracting(part(self)) { draft.remove(gone.key) }
            for new in Set(part(self)).subtracting(part(old)) { draft.set(new) }
        }
        write(\.people)
        write(\.keys)
        write(\.receivers)
        write(\.links)
        write(\.choices)
        write { [$0.broker].compactMap(\.self) }
        if self != old, draft.plant[.origin].isRemoved { draft.set([.origin: FactValue([("id", UUID().uuidString)])]) }
    }
}

extension Person: PlantSetting {
    private struct Secrets: Codable {
        let password: PasswordHash?
        let invitation: Setup.Token?
        let sessions: [Setup.Token]
    }

    package static let kind = SetupKind.person.rawValue

    package var key: FactKey { FactKey(Self.kind, SetupKind.folded(name)) }

    package var factValue: FactValue {
        FactValue(
            [("name", name), ("role", role.rawValue)] + (places ?? []).map { ("place", $0) },
            secret: Secrets(password: password, invitation: invitation, sessions: sessions))
    }

    package init?(_ key: FactKey, _ value: FactValue) {
        guard let name = value["name"], let role = value["role"].flatMap(Role.init), let own: Secrets = value.opened()
        else { return nil }
        self.init(
            name: name, role: role, places: value["place"] == nil ? nil : value.list("place"), password: own.password,
            invitation: own.invitation, sessions: own.sessions)
    }
}

extension Setup.DeviceKey: PlantSetting {
    package static let kind = SetupKind.key.rawValue

    package var key: FactKey { FactKey(Self.kind, name) }

    package var factValue: FactValue {
        FactValue([("name", name)] + devices.map { ("device", $0) }, secret: ["token": token])
    }

    package init?(_ key: FactKey, _ value: FactValue) {
        guard let token: Setup.Token = value.opened("token") else { return nil }
        self.init(name: key.subject, devices: value.list("device"), token: token)
    }
}

extension Setup.Receiver: PlantSetting {
    package static let kind = SetupKind.receiver.rawValue

    package var key: FactKey { FactKey(Self.kind, name) }

    package var factValue: FactValue {
        FactValue([("name", name), ("person", person)] + rules.map { ("rule", $0) }, secret: ["address": address])
    }

    package init?(_ key: FactKey, _ value: FactValue) {
        guard let address: SealedText = value.opened("address") else { return nil }
        self.init(name: key.subject, address: address, rules: value.list("rule"), person: value["person"])
    }
}

extension Setup.Broker: PlantSetting {
    package static let kind = SetupKind.broker.rawValue

    package var key: FactKey { FactKey(Self.kind, "") }
    package var factValue: FactValue { FactValue(topics.map { ("topic", $0) }, secret: ["address": address]) }

    package init?(_ key: FactKey, _ value: FactValue) {
        guard let address: SealedText = value.opened("address") else { return nil }
        self.init(address: address, topics: value.list("topic"))
    }
}

extension Setup.Link: PlantSetting {
    static let kind = SetupKind.link.rawValue

    var key: FactKey { FactKey(Self.kind, address) }
    var factValue: FactValue { FactValue([("address", address), ("map", map)]) }

    init?(_ key: FactKey, _ value: FactValue) {
        guard let map = value["map"] else { return nil }
        self.init(address: key.subject, map: map)
    }
}

extension Setup.Choice: PlantSetting {
    /// It is no `SetupKind`, because release 0.3 rewrites all of those.
    static let kind = "setting"

    var key: FactKey { FactKey(Self.kind, setting.rawValue) }
    var factValue: FactValue { sealed.map { FactValue([], secret: ["text": $0]) } ?? FactValue([("text", text)]) }

    init?(_ key: FactKey, _ value: FactValue) {
        guard let setting = PageSetting(rawValue: key.subject) else { return nil }
        self.init(setting: setting, text: value["text"], sealed: value.opened("text"))
    }
}

/// A secret is a JSON object of digests and sealed texts.
extension FactValue {
    fileprivate init(_ members: [(name: String, text: String?)], secret: some Encodable) {
        let encoder = JSONEncoder()
        encoder.outputFormatting = .sortedKeys
        self.init(members + [(Self.secret, (try? encoder.encode(secret)).map { String(decoding: $0, as: UTF8.self) })])
    }

    fileprivate func opened<Secret: Decodable>() -> Secret? {
        self[Self.secret].flatMap { try? JSONDecoder().decode(Secret.self, from: Data($0.utf8)) }
    }

    fileprivate func opened<Secret: Decodable>(_ name: String) -> Secret? { (opened() as [String: Secret]?)?[name] }
}
