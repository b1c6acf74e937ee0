package import MQTTCore

/// A broker's packets as bytes, written from the specification without the code under test.
package enum Wire {
    package static func packet(_ first: UInt8, _ body: [UInt8]) -> [UInt8] { [first] + varint(body.count) + body }

    package static func varint(_ value: Int) -> [UInt8] {
        value < 128 ? [UInt8(value)] : [UInt8(value % 128 + 128)] + varint(value / 128)
    }

    package static func short(_ value: UInt16) -> [UInt8] { [UInt8(value / 256), UInt8(value % 256)] }

    package static func connack(_ version: MQTTVersion, hasSession: Bool = false, code: UInt8 = 0) -> [UInt8] {
        packet(0x20, [hasSession ? 1 : 0, code] + (version == .v5 ? [0] : []))
    }

    package static func publish(_ message: MQTTMessage, _ version: MQTTVersion) -> [UInt8] {
        let properties: [UInt8] = message.subscriptions.flatMap { [UInt8(0x0B)] + varint($0) }
        var body = short(UInt16(message.topic.utf8.count)) + message.topic.utf8 + (message.id.map(short) ?? [])
        if version == .v5 { body += varint(properties.count) + properties }
        return packet(0x30 | (message.id == nil ? 0 : 2) | (message.isRetained ? 1 : 0), body + message.payload)
    }

    package static func suback(_ id: UInt16, _ code: UInt8, _ version: MQTTVersion) -> [UInt8] {
        packet(0x90, short(id) + (version == .v5 ? [0] : []) + [code])
    }

    package static func unsuback(_ id: UInt16, _ version: MQTTVersion) -> [UInt8] {
        packet(0xB0, short(id) + (version == .v5 ? [0, 0] : []))
    }

    package static let pingresp: [UInt8] = [0xD0, 0]
}
