import Foundation
import HTTPAPI
import Testing

@testable import APIKit

/// The server pauses reading and accepting at its limits, and resumes afterwards.
@Suite struct FlowControlTests {
    private static let health = "GET /health HTTP/1.1\r\nHost: x\r\n\r\n"

    private func talk(
        _ node: FakeNode = FakeNode(), settings: (inout HTTPSettings) -> Void = { _ in },
        _ talk: @escaping @Sendable (_ port: Int) throws -> String
    ) async throws -> String {
        try await withServer(try makeAPI(node, settings: settings)) { port, _ in
            try await onOwnThread { try talk(port) }
        }
    }

    @Test func aLongPipelineIsAnsweredCompletely() async throws {
        let answer = try await talk { port in
            let connection = try RawConnection(port: port)
            try connection.send(String(repeating: Self.health, count: 2_500))
            connection.finishSending()
            return try connection.readToEnd()
        }
        #expect(answer.components(separatedBy: "healthy").count == 2_501)
    }

    @Test func aBodyBehindAnUnansweredRequestStaysInTheSocket() async throws {
        let node = FakeNode()
        node.change { $0.answersLater = true }
        let answer = try await talk(node) { port in
            let connection = try RawConnection(port: port)
            try connection.send(ConnectionTests.post(ConnectionTests.reading))
            try connection.send("POST /data HTTP/1.1\r\nHost: x\r\nContent-Length: 60000000\r\n\r\n")
            node.waitForOffers(1)
            let sent = connection.sendUntilStuck([UInt8](repeating: 0x20, count: 1 << 16), bytesMax: 48 << 20)
            node.answerAll()
            return sent < 48 << 20 ? try connection.read(until: "\"status\":415") : "the server read it all"
        }
        #expect(answer.hasPrefix("HTTP/1.1 202 "))
    }

    @Test func aConnectionBeyondTheLimitIsServedWhenAnotherCloses() async throws {
        let answer = try await talk(settings: { $0.connectionsMax = 1 }) { port in
            let first = try RawConnection(port: port)
            try first.send(Self.health)
            try first.read(until: "healthy")
            let second = try RawConnection(port: port)
            try second.send("GET /metrics HTTP/1.1\r\nHost: x\r\nConnection: close\r\n\r\n")
            try first.send(String(repeating: Self.health, count: 20))
            first.finishSending()
            _ = try first.readToEnd()
            return try second.readToEnd()
        }
        #expect(answer.contains(#"route="/health",status="200"} 21"#))
    }

    @Test(arguments: [
        "GET /health HTTP/1.1\r\nHost: x\r\nConnection: Upgrade\r\nUpgrade: h2c\r\n\r\n",
        "GET /livez HTTP/1.0\r\nConnection: keep-alive\r\n\r\nGET HTTP://x/health HTTP/1.0\r\n\r\n",
    ])
    func theLastAnswerAnnouncesTheClose(requests: String) async throws {
        let answer = try await talk { port in
            let connection = try RawConnection(port: port)
            try connection.send(requests)
            return try connection.readToEnd()
        }
        #expect(answer.ranges(of: "Connection: close").count == 1 && answer.hasSuffix("\"healthy\"}"))
    }

    @Test func aLargeBodyThatBreaksOffIs400() async throws {
        let answer = try await talk { port in
            let connection = try RawConnection(port: port)
            try connection.send(Array(ConnectionTests.post(String(repeating: " ", count: 1 << 20)).utf8.dropLast()))
            connection.finishSending()
            return try connection.readToEnd()
        }
        #expect(answer.hasPrefix("HTTP/1.1 400 ") && answer.contains("ended too early"))
    }
}
