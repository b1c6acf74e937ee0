import Ports
import Telemetry

/// Collects the names and units that senders announce, for series that have readings.
struct Naming: Sendable {
    /// Maximum number of devices with names waiting for the store, and of those in one write.
    private static let waitingMax = 100_000
    private static let writtenMax = 500

    /// Series whose names were compared with the catalogue since `compareAgain`.
    private var compared: Set<Series> = []
    private var waiting: [DeviceID: [NameField: String]] = [:]

    mutating func note(_ sample: Sample, _ catalogue: NameCatalogue) {
        guard sample.labels != Sample.Labels(), waiting.count < Self.waitingMax,
            compared.insert(sample.series).inserted
        else { return }
        let (labels, metric, known) = (sample.labels, sample.series.metric, catalogue[sample.series.device])
        let fields: [(NameField, wanted: String?, known: String?)] = [
            (.name, labels.device, known.name), (.place, labels.place, known.place),
            (.metricName(metric), labels.metric, known.metrics[metric]?.name),
            (.unit(metric), labels.unit, known.metrics[metric]?.unit),
        ]
        for case (let field, let wanted?, let known) in fields
        where wanted != known && !wanted.isEmpty && field.fault(of: wanted) == nil {
            waiting[sample.series.device, default: [:]][field] = wanted
        }
    }

    /// Call this now and then: a device may have been renamed at its source, or deleted with its names.
    mutating func compareAgain() { compared = [] }

    /// The next write; nil if nothing waits.
    var change: NameChange? {
        guard !waiting.isEmpty else { return nil }
        let part = waiting.prefix(Self.writtenMax).map { ($0.key, $0.value) }
        return NameChange(by: .discovery, Dictionary(part) { first, _ in first })
    }

    mutating func noteWritten(_ change: NameChange) {
        for (device, values) in change.values where waiting[device] == values { waiting[device] = nil }
    }
}
