package import Telemetry

/// What a device and its metrics are called.
package struct DeviceNames: Hashable, Sendable {
    package struct OfMetric: Hashable, Sendable {
        package var name: String?
        package var unit: String?
    }

    package private(set) var name: String?
    package private(set) var place: String?
    package private(set) var labels: [LabelKey: String] = [:]
    package private(set) var metrics: [Metric: OfMetric] = [:]

    package init() {}

    package var isEmpty: Bool { name == nil && place == nil && labels.isEmpty && metrics.isEmpty }
    package var sortedLabels: [(key: LabelKey, value: String)] { labels.sorted { $0.key < $1.key } }

    fileprivate var fields: [(NameField, String?)] {
        [(.name, name), (.place, place)] + labels.map { (.label($0.key), $0.value) }
            + metrics.flatMap { [(.metricName($0.key), $0.value.name), (.unit($0.key), $0.value.unit)] }
    }

    /// - Returns: the field's former text.
    fileprivate mutating func set(_ field: NameField, to text: String?) -> String? {
        var text = text
        switch field {
        case .name: swap(&name, &text)
        case .place: swap(&place, &text)
        case .label(let key): swap(&labels[key], &text)
        case .metricName(let metric): swap(&metrics[metric, default: OfMetric()].name, &text)
        case .unit(let metric): swap(&metrics[metric, default: OfMetric()].unit, &text)
        }
        if let metric = field.metric, metrics[metric] == OfMetric() { metrics[metric] = nil }
        return text
    }
}

/// A node's copy of all names (docs/develop/decisions/0032).
package struct NameCatalogue: Hashable, Sendable {
    package private(set) var devices = DeviceMap<DeviceNames>()
    package private(set) var places = DeviceMap<Place>()
    /// The sum of the entries' digests. Equal catalogues have the same on every node.
    package private(set) var digest: UInt64 = 0
    /// The state of the store that this copy has reached; nil until the store has answered once.
    package private(set) var stamp: NameStamp?

    package init() {}

    package subscript(device: DeviceID) -> DeviceNames { devices[device] ?? DeviceNames() }

    /// The names of the episode's device. An incident or a system alarm has none, even if a real device is called `*`.
    package func of(_ episode: AnomalyEpisode) -> DeviceNames {
        episode.kind.isOfDevice ? self[episode.series.device] : DeviceNames()
    }

    /// The entries from which `applying` makes this catalogue again, in no order.
    package var entries: [NameEntry] {
        devices.flatMap { device, names in
            names.fields.compactMap { field, text in text.map { NameEntry(device, field, $0) } }
        }
    }

    package func applying(_ entries: [NameEntry], reaching stamp: NameStamp) -> NameCatalogue {
        var next = self
        next.stamp = stamp
        for entry in entries {
            var names = next.devices.removeValue(forKey: entry.device) ?? DeviceNames()
            let old = names.set(entry.field, to: entry.value.isEmpty ? nil : entry.value)
            next.digest &+= entry.digest &- NameEntry(entry.device, entry.field, old ?? "").digest
            if entry.field == .place { next.places[entry.device] = names.place.map(Place.init) }
            if !names.isEmpty { next.devices[entry.device] = names }
        }
        return next
    }
}

extension JSONWriter {
    /// Writes the member `labels`, unless the device has none.
    package mutating func write(labelsOf names: DeviceNames) {
        guard !names.labels.isEmpty else { return }
        key("labels")
        object { json in
            for (key, value) in names.sortedLabels {
                json.key(text: key.text)
                json.value(value)
            }
        }
    }
}
