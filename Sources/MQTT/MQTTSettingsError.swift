/// A mistake in the MQTT settings, with its remedy. It never contains the password.
package struct MQTTSettingsError: Error, Hashable, Sendable, CustomStringConvertible {
    enum Field: String, Sendable { case address, topics }

    let field: Field
    let reason: String

    package var description: String { "\(field == .address ? "--mqtt" : "--mqtt-topics"): \(reason)" }
}
