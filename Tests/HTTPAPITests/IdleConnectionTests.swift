import Foundation
import HTTPAPI
import HTTPServer
import NIOCore
import Testing

@testable import APIKit

/// How long a connection may wait for its next request.
@Suite struct IdleConnectionTests {
    private static let triesMax = 20

    /// A connection whose first request was answered. On a busy machine, one may time out before it has sent that.
    private static func connection(to port: Int, after request: String) throws -> RawConnection {
        for _ in 0..<triesMax {
            let connection = try RawConnection(port: port)
            try connection.send(request)
            if (try? connection.read(until: "}")) != nil { return connection }
        }
        throw RawConnection.Failure(description: "no answer to \(request)")
    }

    /// A proxy may keep its connection alive, but a connection without a successful request is closed.
    @Test func anIdleConnectionIsClosedUnlessItWasOfUse() async throws {
        let api = try makeAPI(FakeNode()) {
            $0.idle.unproven = .milliseconds(100)
            $0.idle.whileScarce = .milliseconds(20)
        }
        try await withServer(api) { port, _ in
            try await onOwnThread {
                let request = "GET /health HTTP/1.1\r\nHost: x\r\n\r\n"
                let proxies = try [request, ConnectionTests.post(ConnectionTests.reading)].map {
                    try Self.connection(to: port, after: $0)
                }
                // These connections become idle after the proxies' connections, yet are closed before them.
                for begun in [
                    "", "GET /health HTT", "GET /no HTTP/1.1\r\nHost: x\r\n\r\n",
                    String(ConnectionTests.post(ConnectionTests.reading).dropLast()),
                ] {
                    let connection = try RawConnection(port: port)
                    try connection.send(begun)
                    try connection.waitForClose()
                }
                for connection in proxies {
                    try connection.send(request)
                    try connection.read(until: "HTTP/1.1 2", times: 2)
                }
            }
        }
    }

    @Test func connectionsBetweenRequestsAreClosedInTheEnd() async throws {
        let api = try makeAPI(FakeNode()) {
            $0.idle.betweenRequests = .milliseconds(100)
            $0.idle.whileScarce = .milliseconds(20)
        }
        let answer = try await withServer(api) { port, _ in
            try await onOwnThread {
                let connection = try RawConnection(port: port)
                try connection.send("GET /health HTTP/1.1\r\nHost: x\r\n\r\n")
                return try connection.readToEnd()
            }
        }
        #expect(answer.hasPrefix("HTTP/1.1 200 "))
        // The longest that a proxy keeps a connection: Envoy's default, and the most that an AWS load balancer takes.
        #expect(HTTPLimits.keepAliveSecondsMax > max(3_600, 4_000))
    }
}
