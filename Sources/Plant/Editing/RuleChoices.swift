import Ports
import Telemetry

/// The places, devices or metrics that a receiver's rule names, as in `night: only place Barn|Shed`.
package struct RuleChoices {
    package enum Subject: String { case place, device, type }

    private let original: String
    private let start: String
    let choices: [String]

    /// - Returns: nil for a rule about something else.
    package init?(_ rule: String, of subject: Subject) {
        let words = rule.split(whereSeparator: \.isWhitespace).map(String.init)
        guard let only = words.firstIndex(of: "only"), words.dropFirst(only + 1).first == subject.rawValue else {
            return nil
        }
        (original, start) = (rule, words[...(only + 1)].joined(separator: " "))
        choices = words[(only + 2)...].joined(separator: " ").split(separator: "|").map { Self.plain(String($0)) }
    }

    /// The rule with others in the place of each choice.
    func text(_ replacing: (String) -> [String]) -> String {
        let new = choices.flatMap(replacing)
        var seen: Set<String> = []
        return new == choices ? original : start + " " + new.filter { seen.insert($0).inserted }.joined(separator: "|")
    }

    /// The rule with further choices. `*` stands for the characters that a rule cannot spell.
    func text(adding names: [String]) -> String {
        let added = Set(names).sorted().map { name in
            Self.canSpell(name) ? name : String(name.map { $0.isWhitespace || "|,".contains($0) ? "*" : $0 })
        }
        return text { $0 == choices.last ? [$0] + added : [$0] }
    }

    /// Whether a rule would read the text as one choice that matches nothing else.
    static func canSpell(_ text: String) -> Bool {
        !text.isEmpty && plain(text) == text && !text.contains { "|,*".contains($0) }
    }

    private static func plain(_ text: String) -> String {
        text.split(whereSeparator: \.isWhitespace).joined(separator: " ")
    }
}

extension PlantDraft {
    /// Sets values, and lets each rule `only device NAME` keep a device that gets a new name by them.
    mutating func setKeepingRules(_ values: [FactKey: FactValue]) {
        let old = plant.names
        set(values)
        let names = plant.names
        var renamed: [String: [DeviceID]] = [:]
        for key in values.keys where key.field == "name" && key.metric.isEmpty && key.kind == NameEntry.kind {
            let device = DeviceID(unchecked: key.subject)
            if let name = old[device].name, name != names[device].name { renamed[name, default: []].append(device) }
        }
        guard !renamed.isEmpty else { return }
        lazy var holders = Dictionary(grouping: names.devices, by: \.value.name).mapValues { $0.map(\.key) }
        func choices(for name: String) -> [String] {
            guard let devices = renamed[name] else { return [name] }
            let isStillMeant =
                name.contains("*") || names.devices[DeviceID(unchecked: name)] != nil
                || (holders[name] ?? []).contains { old[$0].name == name }
            let spelled = devices.sorted().compactMap { device -> String? in
                let new = names[device].name ?? ""
                // A name that another device has too would give the receiver that one's alarms.
                let isOwn = holders[new] == [device] && names.devices[DeviceID(unchecked: new)] == nil
                return [isOwn ? new : "", device.text].first(where: RuleChoices.canSpell)
            }
            return (isStillMeant || spelled.isEmpty ? [name] : []) + spelled
        }
        for receiver in plant.facts.all(of: SetupKind.receiver.rawValue) {
            let value = receiver.value.mapped { name, text in
                name == "rule" ? RuleChoices(text, of: .device)?.text(choices) ?? text : text
            }
            follow([receiver.key: value])
        }
    }
}
