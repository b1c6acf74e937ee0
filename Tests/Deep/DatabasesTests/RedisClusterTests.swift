import Harness
import Lease
import Ports
import Testing

@testable import Store
@testable import StoreKit

/// Against a real cluster of two shards.
@Suite(.enabled(if: RedisServer.program != nil, .noServer))
struct RedisClusterTests {
    /// The client finds the shard that has the key from any shard's address.
    @Test(arguments: ["pruner", "other", "third"]) func everyNodeLeadsToTheKey(key: String) async throws {
        let cluster = try RedisCluster()
        let first = try Leases.lease(cluster.shards[0], key: key)
        let second = try Leases.lease(cluster.shards[1], key: key)
        #expect(try await first.performPatiently(Leases.request(.renew, 1)) == .refused)
        #expect(try await first.performPatiently(Leases.request(.acquire, 1)) == .granted)
        #expect(try await second.performPatiently(Leases.request(.acquire, 2)) == .refused)
        #expect(try await first.performPatiently(Leases.request(.renew, 1)) == .granted)
        #expect(try await first.performPatiently(Leases.request(.release, 1)) == .granted)
        #expect(try await second.performPatiently(Leases.request(.acquire, 2)) == .granted)
        let (owner, _, _) = try cluster.places(of: "starling:lease:" + key)
        #expect(try owner.operate("exists", "starling:lease:" + key) == "1")
    }

    /// During a slot migration the old owner redirects each request. Afterwards the new owner serves the key.
    @Test func aKeyThatMovesIsFollowed() async throws {
        let cluster = try RedisCluster()
        let (owner, other, slot) = try cluster.places(of: "starling:lease:pruner")
        let lease = try Leases.lease(owner)
        #expect(try await lease.performPatiently(Leases.request(.renew, 1)) == .refused)
        _ = try other.operate("cluster", "setslot", slot, "importing", try cluster.id(of: owner))
        _ = try owner.operate("cluster", "setslot", slot, "migrating", try cluster.id(of: other))
        #expect(try await lease.performPatiently(Leases.request(.acquire, 1)) == .granted)
        #expect(try await lease.performPatiently(Leases.request(.renew, 1)) == .granted)
        for shard in [other, owner] {
            _ = try shard.operate("cluster", "setslot", slot, "node", try cluster.id(of: other))
        }
        #expect(try await lease.performPatiently(Leases.request(.renew, 1)) == .granted)
        #expect(try await lease.performPatiently(Leases.request(.acquire, 2)) == .refused)
    }

    /// Each shard redirects to the other.
    @Test func aCircleHasAnEnd() async throws {
        let cluster = try RedisCluster()
        let (owner, other, slot) = try cluster.places(of: "starling:lease:pruner")
        _ = try owner.operate("cluster", "setslot", slot, "node", try cluster.id(of: other))
        let lease = try Leases.lease(other)
        let error = await #expect(throws: LeaseKeeperError.self) {
            try await lease.performPatiently(Leases.request(.acquire, 1))
        }
        #expect(error?.description.contains("in a loop") == true, "\(error?.description ?? "")")
    }

    @Test func anotherDatabaseIsExplained() async throws {
        let cluster = try RedisCluster()
        let lease = try Leases.lease(cluster.shards[0], database: 3)
        let error = await #expect(throws: LeaseKeeperError.self) {
            try await lease.performPatiently(Leases.request(.acquire, 1))
        }
        #expect(error?.description.contains("only database 0") == true, "\(error?.description ?? "")")
    }
}
