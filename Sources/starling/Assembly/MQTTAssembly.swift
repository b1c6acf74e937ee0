import MQTT

/// Checks the MQTT settings, so that a mistake stops the start.
enum MQTTAssembly {
    /// - Returns: nil without `--mqtt`.
    static func settings(_ settings: NodeSettings) throws -> MQTTSettings? {
        guard let address = settings.mqtt else { return nil }
        do {
            return try MQTTSettings(
                address: address.revealed, topics: settings.mqttTopics, readers: settings.mqttReaders,
                publishesAlarms: settings.publishesMQTTAlarms)
        } catch {
            throw SettingsError(error.description)
        }
    }
}
