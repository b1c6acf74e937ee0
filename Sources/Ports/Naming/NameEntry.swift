package import Telemetry

/// The key of a device's label, such as `vendor`.
package struct LabelKey: ByteName {
    package static let utf8CountMax = 64
    package let text: String

    package init(unchecked text: String) {
        self.text = text
    }
}

/// One text that a device can be given.
package enum NameField: Hashable, Sendable {
    case name
    case place
    case label(LabelKey)
    case metricName(Metric)
    case unit(Metric)

    private static let labelPrefix = "label:"

    /// The field as the store's columns hold it. The metric is empty for a field of the whole device.
    package var stored: (metric: String, field: String) {
        switch self {
        case .name: ("", "name")
        case .place: ("", "place")
        case .label(let key): ("", Self.labelPrefix + key.text)
        case .metricName(let metric): (metric.text, "name")
        case .unit(let metric): (metric.text, "unit")
        }
    }

    /// - Returns: nil for a field that only a newer version knows.
    package init?(metric: String, field: String) {
        switch (Metric(metric), field) {
        case (nil, "name"): self = .name
        case (nil, "place"): self = .place
        case (let metric?, "name"): self = .metricName(metric)
        case (let metric?, "unit"): self = .unit(metric)
        case (nil, _) where field.utf8.starts(with: Self.labelPrefix.utf8):
            let key = String(decoding: field.utf8.dropFirst(Self.labelPrefix.utf8.count), as: UTF8.self)
            self = .label(LabelKey(unchecked: key))
        default: return nil
        }
    }

    package var metric: Metric? {
        switch self {
        case .name, .place, .label: nil
        case .metricName(let metric), .unit(let metric): metric
        }
    }

    var isLabel: Bool { if case .label = self { true } else { false } }

    /// Why the field cannot hold `value`; nil if it can.
    package func fault(of value: String) -> String? {
        let bytesMax = if case .unit = self { NameLimits.unitBytesMax } else { NameLimits.textBytesMax }
        guard value.utf8.count <= bytesMax else { return "must be at most \(bytesMax) bytes long" }
        let hasControls = value.unicodeScalars.contains { $0.properties.generalCategory == .control }
        return hasControls ? "must be one line without control characters" : nil
    }
}

/// One field of one device, as it is stored.
package struct NameEntry: Hashable, Sendable {
    package let device: DeviceID
    package let field: NameField
    /// Empty once the text was removed.
    package let value: String
    /// Whether the device announced the text itself, so that a later announcement may replace it.
    package let isDiscovered: Bool

    package init(_ device: DeviceID, _ field: NameField, _ value: String, isDiscovered: Bool = false) {
        self.device = device
        self.field = field
        self.value = value
        self.isDiscovered = isDiscovered
    }

    /// The entry's share of `NameStamp.digest`. The sum is stored: never change this hash.
    package var digest: UInt64 {
        guard !value.isEmpty else { return 0 }
        let (metric, field) = field.stored
        var hash = FNV1a()
        for text in [device.text, metric, field, value] { hash.combine(text.utf8) }
        return SeededGenerator.mixed(hash.value)
    }
}

package enum NameLimits {
    /// Maximum length of a name, a place or a label's value.
    package static let textBytesMax = 256
    package static let unitBytesMax = 48
    /// Maximum number of labels on one device.
    package static let labelsMax = 32
    /// Maximum number of names, places, labels and units in all. Every node holds them in memory.
    package static let entriesMax = 500_000
    /// Maximum number of changed fields that an audit row spells out.
    static let auditedMax = 8
}
