package import Gate
package import Logging
package import Ports
import ServiceLifecycle

/// The checked `--mqtt…` settings.
package struct MQTTSettings: Sendable {
    let address: BrokerAddress
    let rules: TopicRules
    let readers: Int
    let publishesAlarms: Bool

    package init(address: String, topics: [String], readers: Int, publishesAlarms: Bool) throws(MQTTSettingsError) {
        self.address = try BrokerAddress(address)
        rules = try TopicRules(topics)
        self.readers = readers
        self.publishesAlarms = publishesAlarms && rules.hasDiscovery
    }
}

/// Runs a node's MQTT readers. Each one connects only while the node owns its slot (docs/develop/decisions/0034).
package struct MQTTService: Service {
    package static let metricsHelp = ReaderMetrics.help
    /// How often the service looks whether the node has learned its flock's id.
    private static let flockPeriod = Duration.milliseconds(100)

    let settings: MQTTSettings
    let node: any MQTTHost
    let store: any MQTTStore
    let sink: Sink
    let logger: Logger

    package init(
        _ settings: MQTTSettings, node: any MQTTHost, store: any MQTTStore, sink: Sink, logger: Logger
    ) {
        self.settings = settings
        self.node = node
        self.store = store
        self.sink = sink
        self.logger = logger
    }

    /// At a graceful shutdown, returns once the readers have acknowledged their last messages.
    package func run() async throws {
        while node.knownFlock == nil, !Task.isShuttingDownGracefully { try await Task.sleep(for: Self.flockPeriod) }
        guard let flock = node.knownFlock else { return }
        await withDiscardingTaskGroup { group in
            for number in 0..<settings.readers {
                group.addTask { await Reader(number, flock: String("\(flock)".prefix(8)), of: self).run() }
            }
        }
    }
}
