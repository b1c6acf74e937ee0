package import Gate
import Ports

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

    package var sources: [any Source] { (0..<readers).map { MQTTSource(number: $0, settings: self) } }
}

/// One session at the broker (docs/develop/decisions/0034).
private struct MQTTSource: Source {
    let number: Int
    let settings: MQTTSettings

    var name: String { MQTTReaderStatus.name(of: number) }
    var metricsHelp: [String: String] { ReaderMetrics.help }

    /// At a graceful shutdown, returns once the reader has acknowledged its last messages.
    func run(on host: SourceHost) async { await Reader(number, settings, on: host).run() }
}
