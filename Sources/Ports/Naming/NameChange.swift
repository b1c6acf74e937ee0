package import Telemetry

/// A request to set or remove names. It applies whole or not at all.
package struct NameChange: Sendable {
    package enum Author: Hashable, Sendable {
        /// An operator, by the name of the access key.
        case person(String)
        /// The devices themselves. They change only what no person has set or removed.
        case discovery

        package var name: String? { if case .person(let name) = self { name } else { nil } }
    }

    package enum Outcome: Hashable, Sendable {
        case done
        case tooManyLabels(DeviceID)
        /// The plant would hold more than `entriesMax`.
        case full
    }

    /// The entries that a change sets.
    package struct Plan: Sendable {
        package var outcome = Outcome.done
        package var entries: [NameEntry] = []
        /// How many more texts there are afterwards; negative if there are fewer.
        package var growth = 0
    }

    package let author: Author
    /// An empty text removes the field.
    package var values: [DeviceID: [NameField: String]]
    /// The devices that lose every label that `values` does not give them.
    package var relabelled: Set<DeviceID> = []
    package var entriesMax = NameLimits.entriesMax

    package init(by author: Author, _ values: [DeviceID: [NameField: String]] = [:]) {
        self.author = author
        self.values = values
    }

    package var devices: Set<DeviceID> { relabelled.union(values.keys) }

    /// - Parameter stored: all entries of `devices`.
    package func plan(over stored: [NameEntry]) -> Plan {
        let stored = Dictionary(grouping: stored, by: \.device)
        let isDiscovered = author == .discovery
        var plan = Plan()
        for device in devices.sorted() {
            var fields = Dictionary((stored[device] ?? []).map { ($0.field, $0) }) { first, _ in first }
            var wanted = values[device] ?? [:]
            if relabelled.contains(device) {
                for field in fields.keys where field.isLabel && wanted[field] == nil { wanted[field] = "" }
            }
            for (field, value) in wanted {
                let old = fields[field] ?? NameEntry(device, field, "", isDiscovered: true)
                if isDiscovered, !old.isDiscovered { continue }
                let isSame = old.value.utf8.elementsEqual(value.utf8)
                if isSame, value.isEmpty || old.isDiscovered == isDiscovered { continue }
                let entry = NameEntry(device, field, value, isDiscovered: isDiscovered)
                fields[field] = entry
                plan.entries.append(entry)
                plan.growth += (value.isEmpty ? 0 : 1) - (old.value.isEmpty ? 0 : 1)
            }
            let labels = fields.values.count { $0.field.isLabel && !$0.value.isEmpty }
            guard labels <= NameLimits.labelsMax else { return Plan(outcome: .tooManyLabels(device)) }
        }
        return plan
    }
}
