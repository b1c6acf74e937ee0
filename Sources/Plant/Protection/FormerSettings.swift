package import Ports
import Telemetry

/// What the flags of an alerting node say about who gets which alarm. It has no addresses.
package struct AlertFlags: PlantSetting, Equatable {
    package static let kind = "flags"

    package let factValue: FactValue

    package init(_ value: FactValue) { factValue = value }
    package init(_: FactKey, _ value: FactValue) { factValue = value }

    package var key: FactKey { FactKey(Self.kind, "\(FNV1a.hash(factValue.text, seed: 0))") }
}

/// The values that a batch of writes by release 0.3 has replaced.
package struct OverwrittenValues: PlantSetting {
    package static let kind = "overwritten"
    /// Batches take turns at this many facts, so that removed ones do not pile up.
    private static let count: Int64 = 64

    let sequence: Int64
    private(set) var values: [FactKey: FactValue] = [:]

    /// - Parameter sequence: That of the plant's head.
    /// - Returns: nil if the edits can end no watch.
    package init?(by edits: [PlantChange.Edit], sequence: Int64) {
        self.sequence = sequence
        for edit in edits where edit.old != edit.new && Self.canEndWatches(edit) { values[edit.key] = edit.old }
        if values.isEmpty { return nil }
    }

    /// Release 0.3 removes a name only with its device.
    private static func canEndWatches(_ edit: PlantChange.Edit) -> Bool {
        switch edit.key.kind {
        case NameEntry.kind: NameEntry(edit.key, edit.new)?.field.canEndWatches(from: edit.old, to: edit.new) ?? false
        case AlarmLimit.kind, SetupKind.receiver.rawValue: !edit.old.isRemoved
        default: false
        }
    }

    package init(_: FactKey, _ value: FactValue) {
        sequence = value.whole("sequence") ?? 0
        var parts: [String] = []
        for (name, text) in value.members {
            if name == "key" { parts.append(text) }
            guard name == "old", case let key = exchange(&parts, with: []), key.count == 4 else { continue }
            values[FactKey(key[0], key[1], metric: key[2], field: key[3])] = FactValue(unchecked: text)
        }
    }

    package var key: FactKey { FactKey(Self.kind, "\(sequence % Self.count)") }

    package var factValue: FactValue {
        var members: [(name: String, text: String?)] = [("sequence", "\(sequence)")]
        for (key, old) in values.sorted(by: { $0.key < $1.key }) {
            for part in key.texts { members.append(("key", part)) }
            members.append(("old", old.text))
        }
        return FactValue(members)
    }
}

/// The settings that were replaced without a review. Their watches may be too young to be on the record of `LossWatch`.
package struct FormerSettings: Sendable {
    private let plant: PlantState
    private let flags: [AlertFlags]
    private let batches: [OverwrittenValues]

    /// - Parameter own: The flags that hold now; nil leaves all flags alone.
    package init(in plant: PlantState, own: AlertFlags?) {
        self.plant = plant
        flags = own == nil ? [] : plant.all(AlertFlags.self).filter { $0 != own }
        batches = plant.all(OverwrittenValues.self).sorted { $0.sequence > $1.sequence }
    }

    package var isEmpty: Bool { flags.isEmpty && batches.isEmpty }

    /// - Parameter hearing: Gets nil for the flags that hold now.
    package func losses(in inventory: Inventory, hearing: (PlantState, AlertFlags?) -> any Hearing) -> [Loss] {
        var pasts = flags.map { Protection(plant, hearing: hearing(plant, $0)) }
        var undone = PlantDraft(of: plant, by: nil, at: .epoch)
        for batch in batches {
            undone.set(batch.values)
            pasts.append(Protection(undone.plant, hearing: hearing(undone.plant, nil)))
        }
        var (present, losses) = (Protection(plant, hearing: hearing(plant, nil)), [Loss]())
        for var past in pasts {
            for series in inventory.devices.keys.flatMap({ past.series(of: $0, in: inventory) }) {
                let loss = present.loss(of: past.cover(of: series), by: series, in: inventory)
                if !loss.cover.isEmpty { losses.append(loss) }
            }
        }
        return losses
    }

    /// Puts the lost watches on record, in place of these settings.
    package func settle(_ losses: [Loss], in draft: inout PlantDraft) {
        draft.settle(losses, areAccepted: false)
        for key in flags.map(\.key) + batches.map(\.key) where draft.plant[key] == plant[key] { draft.remove(key) }
    }
}

extension FactKey {
    /// The kinds that tell what was watched or counted. Nobody edits them.
    static let recordKinds: Set = [HoursTally.kind, WatchPage.kind, AlertFlags.kind, OverwrittenValues.kind]
}
