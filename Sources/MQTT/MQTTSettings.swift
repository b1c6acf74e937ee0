package import Ports

/// A checked address and topics, from the `--mqtt…` settings or from the Set-up page.
package struct MQTTSettings: Sendable {
    let entry: BrokerEntry
    let address: BrokerAddress
    let rules: TopicRules
    let readers: Int
    let publishesAlarms: Bool

    package init(_ entry: BrokerEntry, readers: Int = 1, publishesAlarms: Bool) throws(MQTTSettingsError) {
        self.entry = entry
        address = try BrokerAddress(entry.address)
        rules = try TopicRules(entry.topics)
        self.readers = readers
        self.publishesAlarms = publishesAlarms && rules.hasDiscovery
    }
}
