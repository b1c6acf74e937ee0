package import Telemetry

/// One text that a device can be given.
package enum NameField: Hashable, Sendable {
    case name
    case place
    /// The text of an `EquipmentKind`.
    case kind
    case label(LabelKey)
    case metricName(Metric)
    case unit(Metric)
    /// The word for which a number stands.
    case state(Metric, Int64)
    case role(Metric)
    case presetRole(Metric)
    /// The values that the sensor can measure, as the text of a `ValidRange`.
    case valid(Metric)
    /// The texts of a `Holding` and of a `Measure`.
    case holdsFor(Metric), measures(Metric)
    /// The role of a `RoleRule`, whose patterns take the places of device and metric.
    case roleRule(Metric)
    /// The unit that the sender stated first, which is that of the stored values.
    case sentUnit(Metric)
    /// The sensor that fills the series, where several could have its name.
    case source(Metric)
    /// The metric under which a probe is stored, by the probe's own name.
    case alias(Metric)
    /// The last time that the sender kept while the value changed.
    case fixedTime(Metric)
    /// The text of a `Formula`.
    case formula(Metric)
    /// The text of a `ServicePlan`, and the time from which its hours count.
    case service(Metric), serviced(Metric)
    /// Two dates, such as `2027-11-20`. They belong to the sensor, and not to its equipment.
    case calibrated, calibrationDue
    /// A fitting, as release 0.3 reads and writes it.
    case predecessor, successor

    private static let labelPrefix = "label:"
    private static let statePrefix = "state:"

    /// The field as the store's columns hold it. The metric is empty for a field of the whole device.
    package var stored: (metric: String, field: String) {
        switch self {
        case .name: ("", "name")
        case .place: ("", "place")
        case .kind: ("", "kind")
        case .label(let key): ("", Self.labelPrefix + key.text)
        case .metricName(let metric): (metric.text, "name")
        case .unit(let metric): (metric.text, "unit")
        case .state(let metric, let number): (metric.text, Self.statePrefix + String(number))
        case .role(let metric): (metric.text, "role")
        case .presetRole(let metric): (metric.text, "preset role")
        case .valid(let metric): (metric.text, "valid")
        case .holdsFor(let metric): (metric.text, "holds for")
        case .measures(let metric): (metric.text, "measures")
        case .roleRule(let metric): (metric.text, "role rule")
        case .sentUnit(let metric): (metric.text, "sent unit")
        case .source(let metric): (metric.text, "source")
        case .alias(let metric): (metric.text, "alias")
        case .fixedTime(let metric): (metric.text, "fixed time")
        case .formula(let metric): (metric.text, "formula")
        case .service(let metric): (metric.text, "service")
        case .serviced(let metric): (metric.text, "serviced")
        case .calibrated: ("", "calibrated")
        case .calibrationDue: ("", "calibration due")
        case .predecessor: ("", "predecessor")
        case .successor: ("", "successor")
        }
    }

    /// - Returns: nil for a field that only a newer version knows.
    package init?(metric: String, field: String) {
        switch (Metric(metric), field) {
        case (nil, "name"): self = .name
        case (nil, "place"): self = .place
        case (nil, "kind"): self = .kind
        case (let metric?, "name"): self = .metricName(metric)
        case (let metric?, "unit"): self = .unit(metric)
        case (let metric?, "role"): self = .role(metric)
        case (let metric?, "preset role"): self = .presetRole(metric)
        case (let metric?, "valid"): self = .valid(metric)
        case (let metric?, "holds for"): self = .holdsFor(metric)
        case (let metric?, "measures"): self = .measures(metric)
        case (let metric?, "role rule"): self = .roleRule(metric)
        case (let metric?, "sent unit"): self = .sentUnit(metric)
        case (let metric?, "source"): self = .source(metric)
        case (let metric?, "alias"): self = .alias(metric)
        case (let metric?, "fixed time"): self = .fixedTime(metric)
        case (let metric?, "formula"): self = .formula(metric)
        case (let metric?, "service"): self = .service(metric)
        case (let metric?, "serviced"): self = .serviced(metric)
        case (nil, "calibrated"): self = .calibrated
        case (nil, "calibration due"): self = .calibrationDue
        case (nil, "predecessor"): self = .predecessor
        case (nil, "successor"): self = .successor
        case (let metric?, _) where field.hasPrefix(Self.statePrefix):
            guard let number = Int64(field.dropFirst(Self.statePrefix.count)),
                number == 0 || number == 1 || StateWord.isCode(Double(number))
            else { return nil }
            self = .state(metric, number)
        case (nil, _) where field.utf8.starts(with: Self.labelPrefix.utf8):
            let key = String(decoding: field.utf8.dropFirst(Self.labelPrefix.utf8.count), as: UTF8.self)
            self = .label(LabelKey(unchecked: key))
        default: return nil
        }
    }

    package var metric: Metric? {
        switch self {
        case .name, .place, .kind, .label, .calibrated, .calibrationDue, .predecessor, .successor: nil
        case .metricName(let metric), .unit(let metric), .state(let metric, _), .role(let metric),
            .presetRole(let metric), .roleRule(let metric), .sentUnit(let metric), .source(let metric),
            .alias(let metric), .valid(let metric), .formula(let metric), .fixedTime(let metric),
            .holdsFor(let metric), .measures(let metric), .service(let metric), .serviced(let metric):
            metric
        }
    }

    var isLabel: Bool { if case .label = self { true } else { false } }

    /// Why the field cannot hold `value`; nil if it can.
    package func fault(of value: String) -> String? {
        switch self {
        case .holdsFor where !value.isEmpty && Holding(value) == nil: return "must be a duration such as 2h, or change"
        case .measures where !value.isEmpty && Measure(rawValue: value) == nil:
            return "must be total, interval or per_hour"
        case .calibrated, .calibrationDue:
            return value.isEmpty || Instant(date: value) != nil ? nil : "must be a date such as 2027-11-20"
        default: break
        }
        let bytesMax = if case .unit = self { NameLimits.unitBytesMax } else { NameLimits.textBytesMax }
        guard value.utf8.count <= bytesMax else { return "must be at most \(bytesMax) bytes long" }
        let hasControls = value.unicodeScalars.contains { $0.properties.generalCategory == .control }
        return hasControls ? "must be one line without control characters" : nil
    }
}

extension Instant {
    /// The start of a day such as `2027-11-20`, in UTC.
    package init?(date: String) {
        guard let start = Instant(rfc3339: date + "T00:00:00Z"), LocalClock.utc.date(of: start) == date else {
            return nil
        }
        self = start
    }
}

extension Holding {
    package init?(_ text: String) {
        guard let read = text == "change" ? .untilChange : Mute.length(text).map(Holding.span) else { return nil }
        self = read
    }

    /// Whether a dead sensor goes unnoticed for longer than it would with any learned rhythm.
    package var hidesSilence: Bool { length > SilenceTimeout.longest }

    /// In microseconds.
    package var length: Int64 { if case .span(let length) = self { length } else { .max } }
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

    /// The entry's share of `NameCatalogue.digest`. The sum is stored: never change this hash.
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
    /// Maximum number of names, places, labels, units, roles and states in all. Every node holds them in memory.
    package static let entriesMax = 500_000
}
