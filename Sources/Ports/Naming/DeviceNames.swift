package import Telemetry

/// What a device and its metrics are called, and what is known about their values.
package struct DeviceNames: Hashable, Sendable {
    package struct OfMetric: Hashable, Sendable {
        package var name: String?
        package var unit: String?
        /// The words by the numbers that stand for them.
        package var states: [Double: String] = [:]
        var role: String?
        var presetRole: String?
        var valid: String?
        var holdsFor: String?
        var measures: String?
        package var formula: String?
        package var service: String?
        var serviced: String?
    }

    package private(set) var name: String?
    package private(set) var place: String?
    package private(set) var kind: String?
    package private(set) var labels: [LabelKey: String] = [:]
    package private(set) var metrics: [Metric: OfMetric] = [:]
    /// The fields that describe the sender, so that no successor takes them over.
    private var notes: [NameField: String] = [:]

    package init() {}

    package var isEmpty: Bool { !hasNames && notes.isEmpty }
    /// Whether there is anything to show to a person.
    package var hasNames: Bool {
        name != nil || place != nil || kind != nil || !labels.isEmpty || !metrics.isEmpty
            || [.predecessor, .successor, .calibrated, .calibrationDue].contains { notes[$0] != nil }
    }
    package var sortedLabels: [(key: LabelKey, value: String)] { labels.sorted { $0.key < $1.key } }

    /// What a new sensor takes over. The rest describes the old sender.
    package var settings: [NameField: String] {
        let own = fields.compactMap { field, text in notes[field] == nil ? text.map { (field, $0) } : nil }
        return Dictionary(own) { first, _ in first }
    }

    var fields: [(NameField, String?)] {
        var all: [(NameField, String?)] = [(.name, name), (.place, place), (.kind, kind)]
        for (key, value) in labels { all.append((.label(key), value)) }
        for (field, value) in notes { all.append((field, value)) }
        for (metric, own) in metrics {
            all += [(.metricName(metric), own.name), (.unit(metric), own.unit)]
            all += [(.role(metric), own.role), (.presetRole(metric), own.presetRole), (.valid(metric), own.valid)]
            all += [
                (.formula(metric), own.formula), (.holdsFor(metric), own.holdsFor), (.measures(metric), own.measures),
            ]
            all += [(.service(metric), own.service), (.serviced(metric), own.serviced)]
            for (number, word) in own.states { all.append((.state(metric, Int64(number)), word)) }
        }
        return all
    }

    package func text(_ field: NameField) -> String? {
        switch field {
        case .name: name
        case .place: place
        case .kind: kind
        case .label(let key): labels[key]
        case .metricName(let metric): metrics[metric]?.name
        case .unit(let metric): metrics[metric]?.unit
        case .state(let metric, let number): metrics[metric]?.states[Double(number)]
        case .role(let metric): metrics[metric]?.role
        case .presetRole(let metric): metrics[metric]?.presetRole
        case .valid(let metric): metrics[metric]?.valid
        case .holdsFor(let metric): metrics[metric]?.holdsFor
        case .measures(let metric): metrics[metric]?.measures
        case .formula(let metric): metrics[metric]?.formula
        case .service(let metric): metrics[metric]?.service
        case .serviced(let metric): metrics[metric]?.serviced
        case .roleRule, .sentUnit, .source, .alias, .fixedTime, .calibrated, .calibrationDue, .predecessor, .successor:
            notes[field]
        }
    }

    /// - Returns: the field's former text.
    mutating func set(_ field: NameField, to text: String?) -> String? {
        var text = text
        switch field {
        case .name: swap(&name, &text)
        case .place: swap(&place, &text)
        case .kind: swap(&kind, &text)
        case .label(let key): swap(&labels[key], &text)
        case .metricName(let metric): swap(&metrics[metric, default: OfMetric()].name, &text)
        case .unit(let metric): swap(&metrics[metric, default: OfMetric()].unit, &text)
        case .state(let metric, let number): swap(&metrics[metric, default: OfMetric()].states[Double(number)], &text)
        case .role(let metric): swap(&metrics[metric, default: OfMetric()].role, &text)
        case .presetRole(let metric): swap(&metrics[metric, default: OfMetric()].presetRole, &text)
        case .valid(let metric): swap(&metrics[metric, default: OfMetric()].valid, &text)
        case .holdsFor(let metric): swap(&metrics[metric, default: OfMetric()].holdsFor, &text)
        case .measures(let metric): swap(&metrics[metric, default: OfMetric()].measures, &text)
        case .formula(let metric): swap(&metrics[metric, default: OfMetric()].formula, &text)
        case .service(let metric): swap(&metrics[metric, default: OfMetric()].service, &text)
        case .serviced(let metric): swap(&metrics[metric, default: OfMetric()].serviced, &text)
        case .roleRule, .sentUnit, .source, .alias, .fixedTime, .calibrated, .calibrationDue, .predecessor, .successor:
            swap(&notes[field], &text)
        }
        if let metric = field.metric, metrics[metric] == OfMetric() { metrics[metric] = nil }
        return text
    }
}
