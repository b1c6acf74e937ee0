import Plant
import Ports
import Telemetry

/// Where a change differs from the edits that `POST /changes` was given.
struct ChangeOutcome {
    private static let kinds = [NameEntry.kind, AlarmLimit.kind, SetupKind.receiver.rawValue]

    /// Settings that were given, and stay as they were.
    private let unchanged: [FactKey]
    /// Settings that were not given, and have changed with the others.
    private let followed: [FactKey]
    /// Limits that read differently from how they were given, as after a replacement.
    private let restated: [AlarmLimit]

    init(of settings: KeptSettings, receivers: [String], in draft: PlantDraft) {
        var given = Set(settings.limits.keys.map { FactKey(AlarmLimit.kind, $0) })
        given.formUnion(receivers.map { FactKey(SetupKind.receiver.rawValue, $0) })
        for (device, fields) in settings.names.values {
            given.formUnion(fields.keys.map { NameEntry(device, $0, "").key })
        }
        let changed = Set(draft.edits.filter(Self.shows).map(\.key))
        (unchanged, followed) = (given.subtracting(changed).sorted(), changed.subtracting(given).sorted())
        restated = settings.limits.keys.sorted().compactMap(draft.plant.limit).map { draft.plant.today($0) }
            .filter { settings.limits[$0.id] != $0 }
    }

    /// The removal of a name that nobody has set is stored, and changes no text.
    private static func shows(_ edit: PlantChange.Edit) -> Bool {
        guard edit.key.kind == NameEntry.kind else { return kinds.contains(edit.key.kind) }
        let texts = [edit.old, edit.new].map { NameEntry(edit.key, $0)?.value ?? "" }
        return !texts[0].utf8.elementsEqual(texts[1].utf8)
    }

    func writeMembers(to json: inout JSONWriter) {
        for (name, keys) in [("unchanged", unchanged), ("followed", followed)] {
            json.key(text: name)
            json.array(keys) { json, key in json.object { key.writeMembers(to: &$0) } }
        }
        json.key("restated")
        json.array(restated) { LimitJSON($1).write(to: &$0) }
    }
}
