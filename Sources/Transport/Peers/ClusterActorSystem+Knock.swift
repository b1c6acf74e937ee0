import Logging
import NIOCore
import NIOPosix
import Telemetry

extension ClusterActorSystem {
    /// The timeout of a check, including connecting.
    private static let knockTime = Duration.seconds(1)

    /// Checks the cluster key by performing a handshake with the node at an address, then disconnects.
    /// - Returns: why the key was refused; nil if it was accepted or no node answered.
    package func knock(host: String, port: UInt16) async -> Refusal? {
        // No node has this name, so the handshake ends before any call.
        let peer = Peer(name: "", incarnation: 0, host: host, port: port)
        do { _ = try await callOnce(peer, ByteBuffer()) } catch {
            guard case ClusterActorError.refused(_, let refusal) = error, refusal.isAboutKeys else { return nil }
            return refusal
        }
        return nil
    }

    /// Finds out whether a node, which need not be a member, has a call without arguments. The call runs if so.
    /// - Returns: nil if the node gave no answer that tells.
    package func knows(call number: UInt16, of role: String, at peer: Peer) async -> Bool? {
        let request = RequestBytes.encode(role: role, number: number, arguments: ByteWriter())
        guard let answer = try? await callOnce(peer, request) else { return nil }
        if answer.kind == .reply { return true }
        guard case .unknownCall = FailureBytes.decode(answer.payload, from: peer.description) else { return nil }
        return false
    }

    /// Calls a node that need not be a member, and may be of any flock.
    package func ask<Reply: WireValue>(call number: UInt16, of role: String, _ argument: some WireValue, at peer: Peer)
        async throws -> Reply
    {
        var arguments = ByteWriter()
        try argument.encode(into: &arguments)
        let request = RequestBytes.encode(role: role, number: number, arguments: arguments)
        let answer = try await callOnce(peer, request, within: Self.deadline)
        guard answer.kind == .reply else { throw FailureBytes.decode(answer.payload, from: peer.description) }
        return try ByteReader.read(all: Array(answer.payload.readableBytesView)) { reader throws(FormatError) in
            try Reply(decoding: &reader)
        }
    }

    /// Uses a connection of its own, whose failure is neither logged nor counted here.
    private func callOnce(_ peer: Peer, _ request: ByteBuffer, within patience: Duration = knockTime) async throws
        -> PeerMessage
    {
        let quiet = TransportContext(
            node: node, incarnation: incarnation, version: shared.version, flock: nil, keys: shared.keys,
            settings: shared.settings, logger: Logger(label: "starling.knock") { _ in SwiftLogNoOpLogHandler() })
        let handle = PeerHandle(peer, quiet, loop: MultiThreadedEventLoopGroup.singleton.next())
        defer { handle.onLoop { $0.endForGood(.stopped) } }
        return try await handle.call(0, request, within: patience)
    }
}

extension Refusal {
    fileprivate var isAboutKeys: Bool {
        switch self {
        case .unknownKey, .clearText, .sealedText: true
        case .otherFlock, .otherProtocol, .stopping, .malformedHello, .other: false
        }
    }
}
