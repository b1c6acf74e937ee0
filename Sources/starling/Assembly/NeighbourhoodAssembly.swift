import Core
import Logging
import Node
import Pipeline
import Transport

/// Binds the sockets by which other nodes reach this one: UDP for gossip and TCP for calls, on one port number.
enum NeighbourhoodAssembly {
    /// Bind attempts with port 0, since the system's choice of TCP port may be in use for UDP.
    private static let bindTriesMax = 16
    /// How long shutdown waits for calls still running here. It is short because peers know that the node is leaving.
    private static let drainTime = Duration.milliseconds(500)

    static func bind(
        _ settings: NodeSettings, incarnation: UInt64, version: String, file: FlockFile, logger: Logger
    ) async throws -> Node.Networking {
        let keys = try keyRing(settings)
        let (transport, system, port) = try await bindBoth(
            settings, keys, incarnation: incarnation, version: version, logger)
        do {
            return Node.Networking(
                transport: transport, system: system,
                address: try await address(settings, gossipPort: port, transport), seeds: seeds(settings), file: file)
        } catch {
            await transport.close()
            await system.shutdown()
            throw error
        }
    }

    static func checkSeeds(_ settings: NodeSettings, version: String) async throws {
        let system = ClusterActorSystem(
            node: settings.name, incarnation: 0, version: version, keys: try keyRing(settings))
        try await ReleaseCheck.check(seeds: seeds(settings), from: system)
    }

    private static func seeds(_ settings: NodeSettings) -> [MemberAddress] {
        settings.join.map { MemberAddress(host: $0.host, port: UInt16(clamping: $0.port)) }
    }

    static func keyRing(_ settings: NodeSettings) throws -> KeyRing? {
        guard !settings.clusterKeys.isEmpty else { return nil }
        guard let keys = KeyRing(base64: settings.clusterKeys.map(\.revealed)) else {
            throw Failure(
                "--cluster-key: expected at most \(KeyRing.keysMax) keys of 32 bytes in base64 (openssl rand "
                    + "-base64 32)")
        }
        return keys
    }

    private static func bindBoth(
        _ settings: NodeSettings, _ keys: KeyRing?, incarnation: UInt64, version: String, _ logger: Logger
    ) async throws -> (GossipTransport, ClusterActorSystem, UInt16) {
        var peers = PeerSettings()
        peers.drainTime = drainTime
        var lastError: any Error = Failure("no port for gossip")
        for _ in 0..<(settings.gossip.port == 0 ? bindTriesMax : 1) {
            let system = ClusterActorSystem(
                node: settings.name, incarnation: incarnation, version: version, keys: keys, settings: peers,
                logger: logger)
            do {
                let port = try await system.listen(host: settings.gossip.host, port: settings.gossip.port)
                let transport = GossipTransport(
                    GossipTransport.Settings(host: settings.gossip.host, port: UInt16(clamping: port)), keys: keys,
                    logger: logger)
                _ = try await transport.start()
                return (transport, system, UInt16(clamping: port))
            } catch {
                await system.shutdown()
                lastError = error
            }
        }
        throw Failure(
            "cannot listen on \(settings.gossip) for gossip and peers: \(lastError). If the port is in use, "
                + "choose another with --gossip")
    }

    /// The advertised address. Member addresses are IPs, so a host name is resolved once at startup.
    private static func address(
        _ settings: NodeSettings, gossipPort: UInt16, _ transport: GossipTransport
    ) async throws -> MemberAddress {
        let advertised = settings.advertised(gossipPort: Int(gossipPort))
        let name = MemberAddress(host: advertised.host, port: UInt16(clamping: advertised.port))
        guard let address = await transport.resolve([name]).first else {
            throw Failure(
                "\(settings.advertise == nil ? "--gossip" : "--advertise"): \(advertised.host) does not resolve, so "
                    + "other nodes cannot reach this one. Use an IP address")
        }
        return address
    }
}
