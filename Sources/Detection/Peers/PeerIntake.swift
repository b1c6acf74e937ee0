package import Telemetry

/// Who has peers, and the samples that wait to be compared with them.
package struct PeerIntake: Hashable, Sendable {
    /// The label `peers` of each device that has one. A lookup in the shared map would cost a reading several times as much.
    package private(set) var labels: [DeviceID: String] = [:]
    private var shared = DeviceMap<String>()
    private var samples: [PeerSample] = []

    /// A node takes the samples every second.
    private static let samplesMax = 500_000

    package init() {}

    /// Whether further samples are left out.
    package var isFull: Bool { samples.count >= Self.samplesMax }

    package mutating func use(_ labels: DeviceMap<String>) {
        guard labels != shared else { return }
        (shared, self.labels) = (labels, Dictionary(labels.map { ($0.key, $0.value) }) { first, _ in first })
    }

    /// It changes nothing, but a call that is not `mutating` would copy the intake.
    package mutating func wants(_ series: Series) -> Bool {
        series.metric.mayBeInstance || (!labels.isEmpty && labels[series.device] != nil)
    }

    package mutating func add(_ sample: PeerSample) {
        if !isFull { samples.append(sample) }
    }

    package mutating func take() -> [PeerSample] {
        let taken = exchange(&samples, with: [])
        samples.reserveCapacity(taken.count)
        return taken
    }
}
