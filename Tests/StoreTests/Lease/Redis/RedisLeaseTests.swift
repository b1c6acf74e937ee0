import Harness
import Lease
import Ports
import Store
import Telemetry
import Testing

@testable import StoreKit

/// Against a real server, one for each test.
@Suite(.enabled(if: RedisServer.program != nil, .noServer))
struct RedisLeaseTests {
    @Test func oneHasItAndOnlyItsOwnerRenewsAndReleases() async throws {
        let server = try RedisServer()
        let (first, second) = (try Leases.lease(server), try Leases.lease(server))
        #expect(try await first.performPatiently(Leases.request(.renew, 1)) == .refused, "nobody has it")
        #expect(try await first.performPatiently(Leases.request(.release, 1)) == .refused)
        #expect(try await first.performPatiently(Leases.request(.acquire, 1)) == .granted)
        #expect(try await first.performPatiently(Leases.request(.acquire, 1)) == .refused)
        #expect(try await second.performPatiently(Leases.request(.acquire, 2)) == .refused)
        #expect(try await second.performPatiently(Leases.request(.renew, 2)) == .refused)
        #expect(try await second.performPatiently(Leases.request(.release, 2)) == .refused)
        #expect(
            try await first.performPatiently(Leases.request(.release, 1, attempt: 2)) == .refused, "another attempt's")
        #expect(try await first.performPatiently(Leases.request(.renew, 1)) == .granted)
        #expect(try await first.performPatiently(Leases.request(.release, 1)) == .granted)
        #expect(try await second.performPatiently(Leases.request(.acquire, 2)) == .granted)
        #expect(try await first.performPatiently(Leases.request(.release, 1)) == .refused, "a late repeat")
        #expect(try await second.performPatiently(Leases.request(.renew, 2)) == .granted)
    }

    @Test func keysAndDatabasesAreApart() async throws {
        let server = try RedisServer()
        #expect(try await Leases.lease(server).performPatiently(Leases.request(.acquire, 1)) == .granted)
        #expect(try await Leases.lease(server, key: "other").performPatiently(Leases.request(.acquire, 2)) == .granted)
        #expect(try await Leases.lease(server, database: 3).performPatiently(Leases.request(.acquire, 3)) == .granted)
        #expect(try await Leases.lease(server, database: 3).performPatiently(Leases.request(.acquire, 4)) == .refused)
    }

    @Test func anUnrenewedLeaseExpires() async throws {
        let server = try RedisServer()
        let first = try Leases.lease(server, LeaseLimits(ttl: 3_000_000))
        let second = try Leases.lease(server)
        #expect(try await first.performPatiently(Leases.request(.acquire, 1)) == .granted)
        let deadline = Deadline(in: .seconds(60))
        var answer = LeaseAnswer.refused
        while answer == .refused, !deadline.isPast {
            answer = try await second.performPatiently(Leases.request(.acquire, 2))
        }
        #expect(answer == .granted)
        #expect(try await first.performPatiently(Leases.request(.renew, 1)) == .refused)
    }

    @Test func aWrongPasswordIsToldWithoutIt() async throws {
        let server = try RedisServer()
        let lease = RedisLease(
            try RedisURL(server.address(password: "letmein")), key: "pruner", limits: Leases.long)
        let error = await #expect(throws: LeaseKeeperError.self) {
            try await lease.performPatiently(Leases.request(.acquire, 1))
        }
        #expect(error?.description.contains("check user and password") == true)
        #expect(error?.description.contains("letmein") == false)
        let nobody = RedisLease(try RedisURL("redis://127.0.0.1:\(server.port)"), key: "pruner", limits: Leases.long)
        let refused = await #expect(throws: LeaseKeeperError.self) {
            try await nobody.performPatiently(Leases.request(.acquire, 1))
        }
        #expect(refused?.description.contains("NOAUTH") == true)
    }

    @Test func aKilledServerIsAnErrorAndAnEmptyOneForgot() async throws {
        let server = try RedisServer()
        let (first, second) = (try Leases.lease(server), try Leases.lease(server))
        #expect(try await first.performPatiently(Leases.request(.acquire, 1)) == .granted)
        server.kill()
        for _ in 0..<3 {
            await #expect(throws: LeaseKeeperError.self) { try await first.performPatiently(Leases.request(.renew, 1)) }
            await #expect(throws: LeaseKeeperError.self) {
                try await second.performPatiently(Leases.request(.acquire, 2))
            }
        }
        try server.start()
        #expect(try await first.performPatiently(Leases.request(.renew, 1)) == .refused)
        #expect(try await second.performPatiently(Leases.request(.acquire, 2)) == .granted)
        #expect(try await first.performPatiently(Leases.request(.release, 1)) == .refused)
    }

    /// A paused server executes pending commands when it resumes. A renewal reveals the grant to the client.
    @Test func aStoppedServerCostsNoMoreThanTheTimeOut() async throws {
        let server = try RedisServer()
        let (first, second) = (try Leases.lease(server), try Leases.lease(server))
        #expect(try await first.performPatiently(Leases.request(.release, 1)) == .refused)
        server.pause()
        let stopped = await #expect(throws: LeaseKeeperError.self) {
            try await first.performUntilAsked(Leases.request(.acquire, 1))
        }
        #expect(stopped?.description.contains("no answer in time") == true)
        // A new connection times out too: the kernel accepts it, but the server does not reply.
        await #expect(throws: LeaseKeeperError.self) { try await first.performUntilAsked(Leases.request(.acquire, 1)) }
        server.resume()
        let answer = try await second.performPatiently(Leases.request(.renew, 1))
        let again = try await second.performPatiently(Leases.request(.acquire, 1))
        #expect(answer == .refused || again == .refused)
        #expect(try await second.performPatiently(Leases.request(.renew, 1)) == .granted)
        #expect(try await second.performPatiently(Leases.request(.acquire, 2)) == .refused)
    }

    /// A connection cut at any offset gives an error or a complete reply, and the next call reconnects.
    @Test func aLineThatBreaksAnywhereIsAnError() async throws {
        let server = try RedisServer()
        let fuse = Fuse()
        let line = try FaultyProxy(to: server.port) { fuse.bytes }
        defer { line.end() }
        let lease = RedisLease(
            try RedisURL(server.address(port: line.port, database: 2)), key: "pruner", limits: Leases.long)
        try await fuse.expectErrorsWhereItBreaks(at: stride(from: 0, to: 300, by: 9), lease)
    }

    @Test func aClosedPortIsAnError() async throws {
        let port = try LoopbackPort.free()
        let lease = RedisLease(try RedisURL("redis://127.0.0.1:\(port)"), key: "pruner", limits: Leases.long)
        let error = await #expect(throws: LeaseKeeperError.self) {
            try await lease.performPatiently(Leases.request(.acquire, 1))
        }
        #expect(error?.description.contains("see whether the server runs") == true)
    }
}
