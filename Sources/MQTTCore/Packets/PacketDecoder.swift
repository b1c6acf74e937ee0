/// Splits the bytes of one connection into packets. Any bytes give packets or an error, in bounded memory.
package struct PacketDecoder: Sendable {
    private let version: MQTTVersion
    private var buffer: [UInt8] = []
    private var offset = 0
    /// Bytes of an oversized payload that have yet to arrive.
    private var skipping = 0

    package init(_ version: MQTTVersion) {
        self.version = version
    }

    package mutating func append(_ bytes: [UInt8]) {
        let skipped = min(skipping, bytes.count)
        skipping -= skipped
        buffer.removeFirst(offset)
        offset = 0
        buffer += bytes.dropFirst(skipped)
    }

    /// - Returns: nil until a whole packet has arrived. After an error the connection is unusable.
    package mutating func next() throws(MalformedPacket) -> BrokerPacket? {
        var reader = FieldReader(buffer[offset...])
        guard let first = try? reader.byte() else { return nil }
        let type = try Self.type(of: first)
        let length: Int
        do { length = try reader.varint() } catch {
            if error == .cut { return nil }
            throw error
        }
        guard type == .publish || length <= MQTTLimits.headBytesMax else {
            throw MalformedPacket(reason: "a packet has \(length) bytes")
        }
        // Of an oversized message only the head is kept, so that it can be acknowledged.
        let isCut = length > MQTTLimits.headBytesMax + MQTTLimits.payloadBytesMax
        let kept = isCut ? MQTTLimits.headBytesMax : length
        guard reader.rest.count >= kept else { return nil }
        let arrived = min(length, reader.rest.count)
        offset = reader.rest.startIndex + arrived
        skipping = length - arrived
        var body = FieldReader(reader.rest.prefix(kept))
        if type == .publish { return .publish(try message(&body, flags: first, isCut: isCut)) }
        return try answer(type, &body)
    }

    private static func type(of first: UInt8) throws(MalformedPacket) -> PacketType {
        switch PacketType(rawValue: first >> 4) {
        case .publish: return .publish
        case let type? where first & 0x0F == 0 && answers.contains(type): return type
        default: throw MalformedPacket(reason: "a packet starts with byte \(first)")
        }
    }

    private static let answers: [PacketType] = [.connack, .puback, .suback, .unsuback, .pingresp, .disconnect]

    private func message(_ body: inout FieldReader, flags: UInt8, isCut: Bool) throws(MalformedPacket) -> MQTTMessage {
        guard flags & 0x04 == 0 else { throw MalformedPacket(reason: "a message has a higher QoS than subscribed") }
        // A topic that is no UTF-8 is repaired. Closing the connection would only bring the message again.
        var message = MQTTMessage(String(decoding: try body.counted(), as: UTF8.self), [], isRetained: flags & 1 != 0)
        if flags & 0x02 != 0 { message.id = try body.short() }
        if version == .v5 {
            try body.properties { if $0 == Property.subscriptionID { message.subscriptions.append($1) } }
        }
        message.isTooLarge = isCut || body.rest.count > MQTTLimits.payloadBytesMax
        if !message.isTooLarge { message.payload = Array(body.rest) }
        return message
    }

    private func answer(_ type: PacketType, _ body: inout FieldReader) throws(MalformedPacket) -> BrokerPacket {
        switch type {
        case .connack: return .connack(try connectAnswer(&body))
        case .puback: return .puback(id: try body.short(), code: body.rest.first ?? 0)
        case .suback:
            let id = try body.short()
            if version == .v5 { try body.properties() }
            return .suback(id: id, code: try body.byte())
        case .unsuback: return .unsuback(id: try body.short())
        case .pingresp: return .pingresp
        default: return .disconnect(code: body.rest.first ?? 0)
        }
    }

    private func connectAnswer(_ body: inout FieldReader) throws(MalformedPacket) -> ConnectAnswer {
        var answer = ConnectAnswer(hasSession: try body.byte() & 1 != 0, code: try body.byte())
        guard version == .v5, !body.rest.isEmpty else {
            answer.version = .v3
            answer.hasSubscriptionIDs = false
            return answer
        }
        try body.properties { id, value in
            switch id {
            case Property.serverKeepAlive: answer.keepAliveSeconds = UInt16(clamping: value)
            case Property.receiveMaximum: answer.receiveMaximum = UInt16(clamping: value)
            case Property.subscriptionIDsAvailable: answer.hasSubscriptionIDs = value != 0
            case Property.maximumQoS, Property.retainAvailable: answer.keepsStates = answer.keepsStates && value != 0
            default: break
            }
        }
        return answer
    }
}
