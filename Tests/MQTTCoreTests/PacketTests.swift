import MQTTCore
import Simulation
import Testing

struct PacketTests {
    private func decoded(_ reads: [[UInt8]], _ version: MQTTVersion = .v5) throws -> [BrokerPacket] {
        var decoder = PacketDecoder(version)
        var packets: [BrokerPacket] = []
        for bytes in reads {
            decoder.append(bytes)
            while let packet = try decoder.next() { packets.append(packet) }
        }
        return packets
    }

    @Test func connectAsksForASessionThatOutlivesTheConnection() {
        let connect = ClientPacket.connect(MQTTLogin(clientID: "c", user: "u", password: "p"))
        let (name, texts): ([UInt8], [UInt8]) = ([0, 4, 77, 81, 84, 84], [0, 1, 99, 0, 1, 117, 0, 1, 112])
        #expect(connect.bytes(.v3) == [0x10, 19] + name + [4, 0xC0, 0, 20] + texts)
        let properties: [UInt8] = [8, 0x11, 0, 1, 0x51, 0x80, 0x21, 0x03, 0xE8]
        #expect(connect.bytes(.v5) == Wire.packet(0x10, name + [5, 0xC0, 0, 20] + properties + texts))
    }

    @Test func onlyDiscoveryAsksForRetainedMessagesAgain() {
        let (plain, discovery) = (Subscription("a"), Subscription("a", wantsRetained: true))
        #expect(
            ClientPacket.subscribe(id: 2, plain, identifier: 5).bytes(.v5) == [0x82, 9, 0, 2, 2, 11, 5, 0, 1, 97, 0x11])
        #expect(
            ClientPacket.subscribe(id: 2, discovery, identifier: nil).bytes(.v5) == [0x82, 7, 0, 2, 0, 0, 1, 97, 1])
        #expect(ClientPacket.subscribe(id: 2, plain, identifier: nil).bytes(.v3) == [0x82, 6, 0, 2, 0, 1, 97, 1])
    }

    @Test(arguments: [MQTTVersion.v3, .v5]) func messagesSurviveAnyCut(version: MQTTVersion) throws {
        let messages = [
            MQTTMessage("a/ü", Array(repeating: 7, count: 300), id: 258, isRetained: true), MQTTMessage("b", []),
        ]
        let bytes = messages.flatMap { Wire.publish($0, version) }
        for cut in 0...bytes.count {
            #expect(
                try decoded([Array(bytes[..<cut]), Array(bytes[cut...])], version) == messages.map { .publish($0) })
        }
    }

    @Test(arguments: [1, 5 << 20]) func anOversizedMessageIsSkippedButCanBeAcknowledged(excess: Int) throws {
        let large = MQTTMessage("large", Array(repeating: 1, count: MQTTLimits.payloadBytesMax + excess), id: 1)
        let bytes = Wire.publish(large, .v5) + Wire.pingresp
        var skipped = MQTTMessage("large", [], id: 1)
        skipped.isTooLarge = true
        let reads = stride(from: 0, to: bytes.count, by: 60_000).map {
            Array(bytes[$0..<min(bytes.count, $0 + 60_000)])
        }
        #expect(try decoded(reads) == [.publish(skipped), .pingresp])
        #expect(try decoded([bytes]) == [.publish(skipped), .pingresp])
    }

    @Test(
        arguments: [
            Array("HTTP/1.1 400".utf8), [0x30, 255, 255, 255, 255, 1], [0x32, 3, 0, 1, 97],
            [0x34, 6, 0, 1, 97, 0, 1, 0],
            [0x30, 5, 0, 1, 97, 1, 0x7F], [0x90, 255, 255, 127], [0x20, 1, 0],
        ] as [[UInt8]])
    func otherBytesAreAnError(bytes: [UInt8]) {
        #expect(throws: MalformedPacket.self) { try decoded([bytes]) }
    }

    @Test(arguments: [
        ("a/#", "a", true), ("a/+", "a/", true), ("a/+", "a/b/c", false), ("+/b", "$SYS/b", false),
        ("a/#", "a/+/c", true), ("a/+", "a/#", false), ("a/b", "a/+", false), ("a/+", "a/\u{301}", true),
    ])
    func filtersMatchAsSpecified(filter: String, other: String, isCovered: Bool) {
        #expect(TopicFilter(filter).covers(TopicFilter(other)) == isCovered)
    }
}
