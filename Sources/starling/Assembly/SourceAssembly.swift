import Gate
import MQTT
import Ports

/// Makes the sources that the settings ask for. A mistake in those stops the start.
struct SourceAssembly {
    let broker: Broker

    var sources: [any Source] { broker.sources }

    init(_ settings: NodeSettings) throws {
        broker = Broker(fixed: try Self.mqtt(settings), publishesAlarms: settings.publishesMQTTAlarms)
    }

    private static func mqtt(_ settings: NodeSettings) throws -> MQTTSettings? {
        guard let address = settings.mqtt else { return nil }
        do {
            return try MQTTSettings(
                BrokerEntry(address: address.revealed, topics: settings.mqttTopics), readers: settings.mqttReaders,
                publishesAlarms: settings.publishesMQTTAlarms)
        } catch {
            throw SettingsError(error.description)
        }
    }
}
