package import Telemetry

/// What senders have said about their series on this node, until the catalogue shows it.
package struct Announcements: Sendable {
    /// Maximum number of devices with texts that wait for the store, and of those in one write.
    private static let waitingMax = 100_000
    private static let writtenMax = 500

    /// What was announced since `compareAgain`, stored or not.
    private var told: [DeviceID: DeviceNames] = [:]
    private var waiting: [DeviceID: [NameField: String]] = [:]
    private var trials = ListTrials()

    package init() {}

    /// Decides the series and the number of a sample (docs/develop/decisions/0045).
    /// - Parameters:
    ///   - exists: Whether the flock has readings of a series.
    ///   - limits: Asked only for a series that is full of states. It still takes a state that breaks a limit.
    /// - Returns: Also the entries to `announce` if the sample is stored.
    package mutating func place(
        _ sample: Sample, _ catalogue: NameCatalogue, exists: (Series) -> Bool,
        limits: () -> LimitIndex = { LimitIndex() }
    ) -> (Placement, [NameEntry]) {
        var placing = SamplePlacing(sample, catalogue: catalogue, told: told)
        placing.run(&trials, exists: exists, limits: limits)
        return (placing.placement, placing.entries)
    }

    package mutating func announce(_ entries: [NameEntry]) {
        for entry in entries where waiting.count < Self.waitingMax || waiting[entry.device] != nil {
            _ = told[entry.device, default: DeviceNames()].set(entry.field, to: entry.value)
            waiting[entry.device, default: [:]][entry.field] = entry.value
        }
    }

    /// Call this now and then: a device may have been deleted with its names, or another node may have written others.
    package mutating func compareAgain() { told = told.filter { waiting[$0.key] != nil } }

    /// The next write; nil if nothing waits.
    package var change: NameChange? {
        guard !waiting.isEmpty else { return nil }
        let part = waiting.prefix(Self.writtenMax).map { ($0.key, $0.value) }
        return NameChange(by: .discovery, Dictionary(part) { first, _ in first })
    }

    package mutating func noteWritten(_ change: NameChange) {
        for (device, values) in change.values {
            let left = waiting[device]?.filter { values[$0.key] != $0.value }
            waiting[device] = left?.isEmpty == true ? nil : left
        }
    }
}
