import Foundation
import Harness
import Testing

@testable import Store
@testable import StoreKit

/// A server that is busy must be waited for, and one that is gone must not.
@Suite(.timeLimit(.minutes(3)), .enabled(if: Server.isInstalled, .noPostgres)) struct SlowServerTests {
    private static func link(to server: PostgresServer) throws -> Link {
        let url = try PostgresURL(server.address(try server.database()))
        return try Connector(url: url, passwordFile: nil).connect("test", toWrite: true)
    }

    /// While the first statement sleeps, the second one fills the buffers of the connection.
    @Test func aLargeWriteWaitsForABusyServer() throws {
        let large = [String](repeating: String(repeating: "d", count: 1 << 10), count: 16 << 10)
        let answers = try Self.link(to: try Server.shared()).pipeline([
            .init("SELECT 1 FROM pg_sleep(20)"), .init("SELECT cardinality($1)::text", [.texts(large)]),
        ])
        #expect(answers.last?.text(0, 0) == "\(large.count)")
    }

    @Test func aMachineThatIsGoneIsGivenUpBeforeABusyOne() throws {
        let server = try PostgresServer(try #require(PostgresPrograms.found))
        let link = try Self.link(to: server)
        try #require(try Self.deafenConnections(to: server.port) == 1)
        let failure = #expect(throws: Failure.self) { try link.query("SELECT 1") }
        #expect(String(describing: failure).contains("acknowledges nothing"), "\(String(describing: failure))")
        withExtendedLifetime(server) {}
    }

    /// Makes this process's connections to a port drop all that arrives, acknowledgements too.
    /// - Returns: Their number.
    private static func deafenConnections(to port: UInt16) throws -> Int {
        let descriptors = try FileManager.default.contentsOfDirectory(atPath: "/proc/self/fd").compactMap { Int32($0) }
        // The one instruction of the filter is `ret #0`, and its program is a `sock_fprog` of length 1.
        var instruction: (code: UInt16, jumps: UInt16, value: UInt32) = (6, 0, 0)
        return descriptors.count { descriptor in
            var (peer, length) = (sockaddr_in(), socklen_t(MemoryLayout<sockaddr_in>.size))
            let isKnown = withUnsafeMutableBytes(of: &peer) {
                getpeername(descriptor, $0.baseAddress?.assumingMemoryBound(to: sockaddr.self), &length) == 0
            }
            guard isKnown, peer.sin_family == AF_INET, peer.sin_port == port.bigEndian else { return false }
            return withUnsafeBytes(of: &instruction) { filter in
                var program = (length: UInt16(1), filter: filter.baseAddress)
                let size = socklen_t(MemoryLayout.size(ofValue: program))
                return withUnsafeBytes(of: &program) {
                    setsockopt(descriptor, SOL_SOCKET, SO_ATTACH_FILTER, $0.baseAddress, size) == 0
                }
            }
        }
    }
}
