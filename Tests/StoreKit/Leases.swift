import Harness
import Lease
import Ports
import Store
import Telemetry
import Testing

/// Leases on a Redis server, and requests for them.
enum Leases {
    /// Limits with a request timeout of one second.
    static let short = LeaseLimits(ttl: 6_000_000)
    /// Limits with a request timeout of ten seconds.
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

extension Comment {
    static let noServer = Comment(rawValue: RedisServer.advice)
}
