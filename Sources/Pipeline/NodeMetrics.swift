package import CoreMetrics

/// The roles' metrics. Names follow Prometheus' conventions: `starling_…`, base units, no device label.
package enum NodeMetrics {
    static let scored = Counter(label: "starling_readings_scored_total")
    static let anomalies = Counter(label: "starling_readings_anomalous_total")
    static let silences = Counter(label: "starling_silences_total")
    static let stored = Counter(label: "starling_readings_committed_total")
    static let modelsTrained = Counter(label: "starling_models_trained_total")
    package static let pruneRuns = Counter(label: "starling_prune_runs_total")
    package static let pruneWaits = Counter(label: "starling_prune_waits_total")
    package static let pruneSeconds = Gauge(label: "starling_prune_last_run_seconds")
    package static let leads = Gauge(label: "starling_pruner_leader")
    package static let hidden = Counter(label: "starling_devices_hidden_total")
    package static let deleted = Counter(label: "starling_devices_deleted_total")
    static let slotsPulled = Counter(label: "starling_slots_pulled_total")
    static let slotsGiven = Counter(label: "starling_slots_given_total")

    /// Registers all metrics at 0, because monitoring does not detect an increase from absent to 1.
    package static func begin() {
        _ = [
            scored, anomalies, silences, stored, modelsTrained, pruneRuns, pruneWaits, hidden, deleted, slotsPulled,
            slotsGiven,
        ]
        _ = [pruneSeconds, leads]
    }

    /// Help texts for the metrics exporter, by metric name.
    package static let help = [
        "starling_readings_scored_total": "Readings judged by the owner's models on this node.",
        "starling_readings_anomalous_total": "Readings judged anomalous on this node.",
        "starling_silences_total": "Times that a device's metric fell silent, as noticed by this node.",
        "starling_readings_committed_total": "Readings that this node committed to the store.",
        "starling_models_trained_total": "Models trained by this node.",
        "starling_prune_runs_total": "Pruner runs on this node, including blocked runs.",
        "starling_prune_waits_total": "Runs blocked by an absent node or too many silent devices.",
        "starling_prune_last_run_seconds": "How long the last run on this node took.",
        "starling_pruner_leader": "1 while this node leads the pruner.",
        "starling_devices_hidden_total": "Devices that this node hid.",
        "starling_devices_deleted_total": "Devices that this node deleted because they were silent.",
        "starling_slots_pulled_total": "Slots whose state came from a former owner.",
        "starling_slots_given_total": "Slots whose state was given to another owner.",
    ]
}
