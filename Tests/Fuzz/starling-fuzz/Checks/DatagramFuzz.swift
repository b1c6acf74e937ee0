import Core

/// Fuzzes the gossip decoder with untrusted bytes. Every decoded message must round-trip.
enum DatagramFuzz: FuzzCheck {
    static func decoded(_ bytes: UnsafeRawBufferPointer) -> [Message]? {
        try? Datagrams.decode(bytes)
    }

    static func run(_ bytes: UnsafeRawBufferPointer) {
        guard let messages = decoded(bytes) else { return }
        let again = Datagrams.encode(messages, bytesMax: 1 << 20)
        let back = again.flatMap { $0.withUnsafeBytes { decoded($0) ?? [] } }
        precondition(back == messages, "read \(messages), then \(back)")
        // When split for the network, every datagram must fit the size limit and decode on its own.
        for piece in Datagrams.encode(messages) {
            precondition(piece.count <= DatagramLimits.plainBytesMax, "a datagram of \(piece.count) bytes")
            precondition(piece.withUnsafeBytes { decoded($0) } != nil, "wrote \(piece)")
        }
    }
}
