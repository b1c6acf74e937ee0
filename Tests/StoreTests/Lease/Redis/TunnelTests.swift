import Harness
import Lease
import Ports
import Store
import Testing

@testable import StoreKit

/// Each test runs against its own real TLS-only server.
@Suite(
    "A lease over TLS", .enabled(if: RedisServer.program != nil, .noServer),
    .enabled(if: TestAuthority.program != nil, Comment(rawValue: TestAuthority.advice)))
struct TunnelTests {
    private static func lease(_ address: String, key: String = "pruner") throws -> RedisLease {
        RedisLease(try RedisURL(address), key: key, limits: Leases.long)
    }

    private static func error(_ address: String, timesOut: Bool = false) async throws -> String {
        let (lease, request) = (try lease(address), Leases.request(.acquire, 1))
        let error = await #expect(throws: LeaseKeeperError.self) {
            try await timesOut ? lease.performUntilAsked(request) : lease.performPatiently(request)
        }
        let text = error?.description ?? ""
        #expect(!text.contains("corr3ct") && text.contains("rediss://"), "\(text)")
        return text
    }

    @Test(arguments: ["127.0.0.1", "localhost"])
    func oneHasItAndOnlyItsOwnerRenewsAndReleases(_ host: String) async throws {
        let authority = try TestAuthority()
        let server = try RedisServer(tls: .init(try authority.issue(for: "IP:127.0.0.1", "DNS:localhost")))
        let address = server.address(host: host, database: 2, roots: authority.certificate)
        let (first, second) = (try Self.lease(address), try Self.lease(address))
        #expect(try await first.performPatiently(Leases.request(.renew, 1)) == .refused, "nobody has it")
        #expect(try await first.performPatiently(Leases.request(.acquire, 1)) == .granted)
        #expect(try await second.performPatiently(Leases.request(.acquire, 2)) == .refused)
        #expect(try await second.performPatiently(Leases.request(.release, 2)) == .refused)
        #expect(try await first.performPatiently(Leases.request(.renew, 1)) == .granted)
        #expect(try await first.performPatiently(Leases.request(.release, 1)) == .granted)
        #expect(try await second.performPatiently(Leases.request(.acquire, 2)) == .granted)
    }

    /// The command is larger than every buffer along its path.
    @Test func aLongCommandGoesThrough() async throws {
        let authority = try TestAuthority()
        let server = try RedisServer(tls: .init(try authority.issue(for: "IP:127.0.0.1")))
        let key = String(repeating: "a long key ", count: 400_000)
        let lease = try Self.lease(server.address(roots: authority.certificate), key: key)
        #expect(try await lease.performPatiently(Leases.request(.acquire, 1)) == .granted)
        #expect(try await lease.performPatiently(Leases.request(.renew, 1)) == .granted)
        #expect(try await lease.performPatiently(Leases.request(.acquire, 2)) == .refused)
    }

    @Test func anUntrustedServerIsRefused() async throws {
        let (authority, another) = (try TestAuthority(), try TestAuthority())
        let server = try RedisServer(tls: .init(try authority.issue(for: "IP:127.0.0.1")))
        let wrong = try await Self.error(server.address(roots: another.certificate))
        #expect(wrong.contains("is not trusted") && wrong.contains(another.certificate), "\(wrong)")
        #expect(wrong.contains("?sslrootcert="), "\(wrong)")
        let system = try await Self.error(server.address())
        #expect(system.contains("the CAs of this system") && system.contains("?sslrootcert="), "\(system)")
    }

    @Test(arguments: ["127.0.0.1", "localhost"])
    func aServerOfAnotherNameIsRefused(_ host: String) async throws {
        let authority = try TestAuthority()
        let server = try RedisServer(tls: .init(try authority.issue(for: "DNS:redis.example", "IP:192.0.2.1")))
        let error = try await Self.error(server.address(host: host, roots: authority.certificate))
        #expect(error.contains("is not for \(host)"), "\(error)")
    }

    @Test func aServerThatWantsACertificateOfItsClientsIsNamed() async throws {
        let authority = try TestAuthority()
        let server = try RedisServer(
            tls: .init(try authority.issue(for: "IP:127.0.0.1"), clients: authority.certificate))
        let error = try await Self.error(server.address(roots: authority.certificate))
        #expect(error.contains("tls-auth-clients no"), "\(error)")
    }

    @Test func aPortWithoutTLSIsAnError() async throws {
        let server = try RedisServer()
        let address = server.address().replacing("redis://", with: "rediss://")
        let error = try await Self.error(address, timesOut: true)
        #expect(error.contains("tls-port"), "\(error)")
        // A plaintext client connects to a TLS server.
        let authority = try TestAuthority()
        let encrypted = try RedisServer(tls: .init(try authority.issue(for: "IP:127.0.0.1")))
        let plain = try await Self.error(encrypted.address().replacing("rediss://", with: "redis://"))
        #expect(plain.contains("write rediss://"), "\(plain)")
    }

    @Test func aClosedPortIsAnError() async throws {
        let error = try await Self.error("rediss://127.0.0.1:\(try LoopbackPort.free())")
        #expect(error.contains("refused") && error.contains("see whether the server runs"), "\(error)")
    }

    @Test func aWrongPasswordIsToldWithoutIt() async throws {
        let authority = try TestAuthority()
        let server = try RedisServer(tls: .init(try authority.issue(for: "IP:127.0.0.1")))
        let error = try await Self.error(server.address(password: "letmein", roots: authority.certificate))
        #expect(error.contains("check user and password") && !error.contains("letmein"), "\(error)")
    }

    @Test func aKilledServerIsAnErrorAndAnEmptyOneForgot() async throws {
        let authority = try TestAuthority()
        let server = try RedisServer(tls: .init(try authority.issue(for: "IP:127.0.0.1")))
        let lease = try Self.lease(server.address(roots: authority.certificate))
        #expect(try await lease.performPatiently(Leases.request(.acquire, 1)) == .granted)
        server.kill()
        for _ in 0..<3 {
            let error = await #expect(throws: LeaseKeeperError.self) {
                try await lease.performPatiently(Leases.request(.renew, 1))
            }
            #expect(
                error?.description.contains("see whether the server runs") == true, "\(error?.description ?? "none")")
        }
        try server.start()
        #expect(try await lease.performPatiently(Leases.request(.renew, 1)) == .refused)
        #expect(try await lease.performPatiently(Leases.request(.acquire, 1)) == .granted)
    }

    @Test func aStoppedServerCostsNoMoreThanTheTimeOut() async throws {
        let authority = try TestAuthority()
        let server = try RedisServer(tls: .init(try authority.issue(for: "IP:127.0.0.1")))
        let address = server.address(roots: authority.certificate)
        let (first, second) = (try Self.lease(address), try Self.lease(address))
        #expect(try await first.performPatiently(Leases.request(.release, 1)) == .refused)
        server.pause()
        let stopped = await #expect(throws: LeaseKeeperError.self) {
            try await first.performUntilAsked(Leases.request(.renew, 1))
        }
        #expect(stopped?.description.contains("no answer in time") == true)
        // A new connection times out too: the kernel accepts it, but the server does not reply.
        let new = await #expect(throws: LeaseKeeperError.self) {
            try await first.performUntilAsked(Leases.request(.renew, 1))
        }
        #expect(new?.description.contains("the TLS handshake timed out") == true)
        server.resume()
        #expect(try await second.performPatiently(Leases.request(.acquire, 1)) == .granted)
        #expect(try await second.performPatiently(Leases.request(.renew, 1)) == .granted)
    }

    /// The server accepts the connection and never replies. The call times out, and the connection is closed.
    @Test(.timeLimit(.minutes(1))) func aSilentServerCostsNoMoreThanTheTimeOut() async throws {
        let server = try SilentServer()
        let error = try await Self.error("rediss://:corr3ct@127.0.0.1:\(server.port)", timesOut: true)
        #expect(error.contains("the TLS handshake timed out"), "\(error)")
        let bytes = try #require(server.clientBytes(.seconds(30)), "the connection ends too")
        #expect(bytes > 0, "the greeting of TLS, and nothing of what hiredis said")
    }

    /// A connection cut at any offset, including in the handshake, gives an error or a complete reply, and the next
    /// call reconnects.
    @Test func aLineThatBreaksAnywhereIsAnError() async throws {
        let authority = try TestAuthority()
        let server = try RedisServer(tls: .init(try authority.issue(for: "IP:127.0.0.1")))
        let fuse = Fuse()
        let line = try FaultyProxy(to: server.port) { fuse.bytes }
        defer { line.end() }
        let lease = try Self.lease(server.address(port: line.port, roots: authority.certificate))
        try await fuse.expectErrorsWhereItBreaks(at: stride(from: 0, to: 3_000, by: 61), lease)
    }

    /// The connection is cut while the lease is held, and the test does not close the client.
    @Test func afterALineThatWasCutTheNextCallHasANewOne() async throws {
        let authority = try TestAuthority()
        let server = try RedisServer(tls: .init(try authority.issue(for: "IP:127.0.0.1")))
        let line = try FaultyProxy(to: server.port) { nil }
        defer { line.end() }
        let lease = try Self.lease(server.address(port: line.port, roots: authority.certificate))
        #expect(try await lease.performPatiently(Leases.request(.acquire, 1)) == .granted)
        line.cut()
        // Calls still succeed until the proxy's thread performs the cut.
        let deadline = Deadline(in: .seconds(60))
        var told: LeaseKeeperError?
        while told == nil, !deadline.isPast {
            do throws(LeaseKeeperError) {
                _ = try await lease.performPatiently(Leases.request(.renew, 1))
            } catch {
                told = error
            }
        }
        #expect(told?.description.contains("see whether the server runs") == true, "\(told?.description ?? "no error")")
        #expect(try await lease.performPatiently(Leases.request(.renew, 1)) == .granted)
    }
}
