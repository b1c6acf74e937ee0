import Core
import Logging
import Ports
import Transport

/// The bound sockets of a node in this process.
struct LoopbackPorts: Sendable {
    private struct NoPortIsFree: Error {}

    private static let host = "127.0.0.1"
    /// The TCP port that the system chooses may be in use for UDP.
    private static let bindTriesMax = 16

    let system: ClusterActorSystem
    let transport: GossipTransport
    let address: MemberAddress

    static func bind(_ name: String, incarnation: UInt64, version: String, logger: Logger) async throws -> Self {
        for _ in 0..<bindTriesMax {
            let system = ClusterActorSystem(node: name, incarnation: incarnation, version: version)
            let port = UInt16(try await system.listen(host: host, port: 0))
            let transport = GossipTransport(GossipTransport.Settings(host: host, port: port), keys: nil, logger: logger)
            if let address = try? await transport.start() {
                return Self(system: system, transport: transport, address: address)
            }
            await system.shutdown()
        }
        throw NoPortIsFree()
    }
}
