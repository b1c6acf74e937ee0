import Gate
import MQTT

/// Makes the sources that the settings ask for. A mistake in those stops the start.
enum SourceAssembly {
    static func sources(_ settings: NodeSettings) throws -> [any Source] {
        try [mqtt].flatMap { try $0(settings) }
    }

    private static func mqtt(_ settings: NodeSettings) throws -> [any Source] {
        guard let address = settings.mqtt else { return [] }
        do {
            return try MQTTSettings(
                address: address.revealed, topics: settings.mqttTopics, readers: settings.mqttReaders,
                publishesAlarms: settings.publishesMQTTAlarms
            ).sources
        } catch {
            throw SettingsError(error.description)
        }
    }
}
