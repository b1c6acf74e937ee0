import Harness
import Lease
import Ports
import Store
import Telemetry
import Testing

/// Leases on a Redis server, and requests for them.
enum Leases {
    /// A lease that outlasts a test.
    static let long = LeaseLimits(ttl: 60_000_000)

    static func lease(
        _ server: RedisServer, _ limits: LeaseLimits = long, key: String = "pruner", database: Int = 0
    ) throws -> RedisLease {
        RedisLease(try RedisURL(server.address(database: database)), key: key, limits: limits)
    }

    static func request(
        _ operation: LeaseRequest.Operation, _ life: UInt64, attempt: UInt64 = 1
    ) -> LeaseRequest {
        LeaseRequest(number: 1, operation: operation, owner: LeaseOwner(life: WriterID(life), attempt: attempt))
    }
}

extension RedisLease {
    private static let hangLimit = Duration.seconds(60)

    /// For a call that must not time out. `perform` allows a second at most, which a busy machine can miss.
    func performPatiently(_ request: LeaseRequest) throws(LeaseKeeperError) -> LeaseAnswer {
        try perform(request, until: .now + Self.hangLimit)
    }

    /// For a call that must time out at the server. Repeats it if its time ran out on the way there.
    func performUntilAsked(_ request: LeaseRequest) async throws(LeaseKeeperError) -> LeaseAnswer {
        let early = ["was not asked", "cannot resolve the host name in time", "no connection in time"]
        let deadline = Deadline(in: Self.hangLimit)
        while true {
            do throws(LeaseKeeperError) {
                return try await perform(request)
            } catch {
                let text = error.description
                guard !deadline.isPast, early.contains(where: { text.contains($0) }) else { throw error }
            }
        }
    }
}

extension Comment {
    static let noServer = Comment(rawValue: RedisServer.advice)
}
