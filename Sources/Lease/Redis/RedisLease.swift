import Platform
package import Ports

/// A lease on a Redis server: one key, with the owner as its value and the TTL as its expiry.
///
/// `SET NX PX` acquires it. Two scripts atomically compare the owner and renew or release. Each call has one deadline
/// that covers queueing, DNS, connecting, TLS, login and the reply. After an error the connection is discarded, and the
/// next call reconnects. Calls are not retried here, because only the core can handle an unknown outcome.
///
/// hiredis blocks, so calls run on a dedicated thread. Debian builds it without TLS, so `rediss://` uses an in-process
/// `Tunnel` built on SwiftNIO, which the node already needs for HTTPS. The tunnel is not a separate target because only
/// this module uses it and its tests depend on it.
package actor RedisLease: LeaseKeeper {
    private static let renewScript = """
        if redis.call('GET', KEYS[1]) == ARGV[1] then return redis.call('PEXPIRE', KEYS[1], ARGV[2]) end return 0
        """
    private static let releaseScript = """
        if redis.call('GET', KEYS[1]) == ARGV[1] then return redis.call('DEL', KEYS[1]) end return 0
        """

    private let address: RedisURL
    private let key: String
    private let ttlMilliseconds: Int64
    private let patience: Duration
    private let executor = SerialQueue("starling.lease")
    /// The connection to the configured server, or to the Redis Cluster node that has the key.
    private var link: RedisLink?
    /// DNS lookups that outlasted their call and are reused by the next. Only a Redis Cluster needs more than one.
    private var lookups: [RedisURL: NameLookup] = [:]

    /// - Parameter key: The lease's name. Clusters that share a server use different keys.
    package init(_ address: RedisURL, key: String, limits: LeaseLimits) {
        self.address = address
        self.key = "starling:lease:" + key
        // Round up, so that the TTL is never shorter than the core assumes.
        ttlMilliseconds = (limits.ttl + 999) / 1_000
        patience = .microseconds(limits.patience)
    }

    package nonisolated var unownedExecutor: UnownedSerialExecutor { executor.asUnownedSerialExecutor() }

    package nonisolated func perform(_ request: LeaseRequest) async throws(LeaseKeeperError) -> LeaseAnswer {
        // Start the deadline before entering the actor: calls may queue there while the core's timeout runs.
        try await perform(request, until: ContinuousClock.now + patience)
    }

    /// - Throws: Immediately, without contacting the server, if the deadline has passed.
    package func perform(
        _ request: LeaseRequest, until deadline: ContinuousClock.Instant
    ) throws(LeaseKeeperError) -> LeaseAnswer {
        guard ContinuousClock.now < deadline else {
            throw LeaseKeeperError("\(address) was not asked: the call timed out behind earlier calls")
        }
        do throws(LeaseKeeperError) {
            return try answer(try ask(command(request), until: deadline))
        } catch {
            link = nil
            throw error
        }
    }

    /// Sends a command, following Redis Cluster redirections. The target of a `MOVED` is used for later commands.
    private func ask(_ words: [String], until deadline: ContinuousClock.Instant) throws(LeaseKeeperError) -> RedisReply
    {
        var asked = if let link { link } else { try connected(to: address, until: deadline) }
        link = asked
        var reply = try asked.ask(words, until: deadline)
        for _ in 0..<RedisLimits.redirectionsMax {
            guard case .redirected(let way) = reply else { return reply }
            asked = try connected(to: asked.address.redirected(way), until: deadline)
            switch way.kind {
            case .moved: link = asked
            // The slot is migrating, and `ASKING` lets the target serve this one command.
            case .ask: _ = try asked.ask(["ASKING"], until: deadline)
            }
            reply = try asked.ask(words, until: deadline)
        }
        guard case .redirected = reply else { return reply }
        throw LeaseKeeperError(
            "\(address): the cluster's nodes redirect in a loop: see 'redis-cli cluster nodes'")
    }

    private func connected(
        to address: RedisURL, until deadline: ContinuousClock.Instant
    ) throws(LeaseKeeperError) -> RedisLink {
        let places = try places(of: address, until: deadline)
        do {
            return try RedisLink(address, over: try Dial.connect(places, until: deadline), until: deadline)
        } catch let error as LeaseKeeperError {
            throw error
        } catch {
            throw LeaseKeeperError(
                "\(address): \(error); see whether the server runs and can be reached from here")
        }
    }

    private func places(
        of address: RedisURL, until deadline: ContinuousClock.Instant
    ) throws(LeaseKeeperError) -> [ResolvedAddress] {
        if lookups[address] == nil, lookups.count < RedisLimits.lookupsMax {
            lookups[address] = NameLookup(of: address.host, port: address.port)
        }
        guard let found = lookups[address]?.wait(until: deadline) else {
            throw LeaseKeeperError(
                "\(address): cannot resolve the host name in time; check that its name server can be reached")
        }
        lookups[address] = nil
        switch found {
        case .places(let places): return places
        case .unknown(let why):
            throw LeaseKeeperError(
                "\(address): cannot resolve the host name: \(why); check the host of the lease's address")
        }
    }

    private func command(_ request: LeaseRequest) -> [String] {
        let owner = request.owner.description
        return switch request.operation {
        case .acquire: ["SET", key, owner, "NX", "PX", "\(ttlMilliseconds)"]
        case .renew: ["EVAL", Self.renewScript, "1", key, owner, "\(ttlMilliseconds)"]
        case .release: ["EVAL", Self.releaseScript, "1", key, owner]
        }
    }

    private func answer(_ reply: RedisReply) throws(LeaseKeeperError) -> LeaseAnswer {
        switch reply {
        case .status("OK"), .integer(1): return .granted
        case .null, .integer(0): return .refused
        default: throw LeaseKeeperError("\(address) sent an unexpected reply: is it a Redis server?")
        }
    }

    package func close() { link = nil }
}
