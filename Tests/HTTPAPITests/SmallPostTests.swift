import Gate
import HTTPAPI
import HTTPTypes
import Ports
import Telemetry
import Testing

@testable import APIKit

/// A client cannot tell whether the event loop or a task served its request.
@Suite struct SmallPostTests {
    /// Headers that do not change the answer: none, a browser's, and one that moves a post into a task.
    static let variants = ["", "Sec-Fetch-Site: none\r\n", "Content-Encoding: identity\r\n"]

    private static func post(_ device: String, id: String, _ headers: String = "") -> String {
        let body = "{\"device_id\":\"\(device)\",\"metrics\":[{\"type\":\"t\",\"value\":1}]}"
        return "POST /data HTTP/1.1\r\nHost: x\r\nContent-Type: application/json\r\nX-Request-Id: \(id)\r\n\(headers)"
            + "Content-Length: \(body.utf8.count)\r\n\r\n\(body)"
    }

    private static func get(_ path: String, id: String) -> String {
        "GET \(path) HTTP/1.1\r\nHost: x\r\nX-Request-Id: \(id)\r\n\r\n"
    }

    private func talk(
        _ node: FakeNode, _ talk: @escaping @Sendable (RawConnection) throws -> String
    ) async throws -> String {
        try await withServer(try makeAPI(node)) { port, _ in
            try await onOwnThread { try talk(RawConnection(port: port)) }
        }
    }

    private static func ids(_ answer: String) -> [String] {
        answer.split(separator: "\r\n").compactMap { line in
            line.lowercased().hasPrefix("x-request-id: ") ? String(line.dropFirst(14)) : nil
        }
    }

    private static func fields(_ answer: String) -> Set<String> {
        // Ignore `Date`, which may differ between the two responses.
        Set(answer.split(separator: "\r\n").map { $0.lowercased() }.filter { !$0.hasPrefix("date: ") })
    }

    /// Small posts and other requests in every order of four, sent in one piece, are answered in that order.
    @Test(arguments: 0..<16)
    func answersKeepTheOrderOfTheirRequests(_ pattern: Int) async throws {
        let node = FakeNode()
        let requests = (0..<4).map { place in
            pattern >> place & 1 == 0 ? Self.post("d\(place)", id: "\(place)") : Self.get("/latest", id: "\(place)")
        }
        let answer = try await talk(node) { connection in
            try connection.send(requests.joined())
            return try connection.read(until: "\r\n\r\n", times: 4)
        }
        #expect(Self.ids(answer) == ["0", "1", "2", "3"])
        let posted = (0..<4).filter { pattern >> $0 & 1 == 0 }.map { "d\($0)" }
        #expect(node.now.batches.map { $0.series[0].device.text } == posted)
    }

    @Test func aNodeThatTakesItsTimeIsWaitedFor() async throws {
        let node = FakeNode()
        node.change { $0.answersLater = true }
        let answer = try await withServer(try makeAPI(node)) { port, _ in
            try await onOwnThread {
                let connection = try RawConnection(port: port)
                try connection.send(Self.post("a", id: "1") + Self.get("/health", id: "2") + Self.post("b", id: "3"))
                // Nothing after the first reaches the node before the first is answered.
                node.waitForOffers(1)
                let other = try RawConnection(port: port)
                try other.send(Self.get("/health", id: "other"))
                try other.read(until: "healthy")
                #expect(node.now.batches.count == 1)
                node.answerAll()
                node.waitForOffers(2)
                try connection.read(until: "healthy")
                node.answerAll()
                return try connection.read(until: "\"rejected\":0}", times: 2)
            }
        }
        #expect(Self.ids(answer) == ["1", "2", "3"])
    }

    @Test func aClientThatSendsNoMoreIsStillAnswered() async throws {
        let node = FakeNode()
        node.change { $0.answersLater = true }
        let answer = try await withServer(try makeAPI(node)) { port, _ in
            try await onOwnThread {
                let connection = try RawConnection(port: port)
                try connection.send(Self.post("a", id: "1"))
                connection.finishSending()
                node.waitForOffers(1)
                node.answerAll()
                return try connection.readToEnd()
            }
        }
        #expect(answer.hasPrefix("HTTP/1.1 202 ") && answer.hasSuffix("\"rejected\":0}"))
    }

    @Test func aBodyInManyPiecesIsOneBody() async throws {
        let node = FakeNode()
        let answer = try await talk(node) { connection in
            for byte in Self.post("pieces", id: "1").utf8 { try connection.send([byte]) }
            return try connection.read(until: "\"rejected\":0}")
        }
        #expect(answer.hasPrefix("HTTP/1.1 202 "))
        #expect(node.now.batches.map { $0.series[0].device.text } == ["pieces"])
    }

    @Test(arguments: [
        nil, AcceptError.overloaded(retryAfterSeconds: 1), .logFull(retryAfterSeconds: 7),
        .diskFull(retryAfterSeconds: 7),
        .draining, .unfit("too large"), .logFailed("gone"),
    ])
    func bothWaysAnswerTheSame(_ refusal: AcceptError?) async throws {
        let node = FakeNode()
        node.change { $0.acceptError = refusal }
        let answers = try await withServer(try makeAPI(node)) { port, _ in
            try await onOwnThread {
                try Self.variants.map { header in
                    let connection = try RawConnection(port: port)
                    try connection.send(Self.post("d", id: "same", header))
                    return try connection.read(until: "}")
                }
            }
        }
        #expect(Set(answers.map(Self.fields)).count == 1)
        #expect(answers.allSatisfy { $0.lowercased().contains("\r\ndate: ") && $0.contains(" GMT\r\n") })
    }

    /// For a missing key, wrong key or wrong scheme on any route, both paths respond alike and keep the connection.
    @Test(arguments: ["", "Authorization: Bearer wrong\r\n", "Authorization: Basic eDp5\r\n"])
    func strangersAreToldTheSameOnBothWays(_ authorization: String) async throws {
        let book = KeyRegistry(try KeyEntry.parseList(AccessTests.keys))
        let closed = AccessTests.doors.filter { $0.scope != nil && $0.method != .head }
        let targets =
            closed.map { "\($0.method.rawValue) \($0.path)" } + [
                "GET /nothing", "PATCH /latest", "GET http://x/latest", "GET HTTP://x/health", "GET HTTP://x/",
                "GET //x/health",
            ]
        let api = try makeAPI(FakeNode()) {
            $0.keys = book
            $0.origins = ["https://page.example"]
        }
        try await withServer(api) { port, _ in
            try await onOwnThread {
                for target in targets {
                    let answers = try Self.variants.map { header in
                        let connection = try RawConnection(port: port)
                        let head = "\(target) HTTP/1.1\r\nHost: x\r\nX-Request-Id: same\r\n"
                        try connection.send(head + authorization + header + "\r\n")
                        try connection.read(until: "\r\n\r\n")
                        try connection.send(Self.get("/health", id: "last"))
                        // Some routes refuse in plain text, so only the next answer shows where this one ends.
                        let both = try connection.read(until: "healthy")
                        return String(both[..<(both.ranges(of: "HTTP/1.1 ").last?.lowerBound ?? both.endIndex)])
                    }
                    #expect(Set(answers.map(Self.fields)).count == 1, "\(target)")
                }
            }
        }
    }

    /// On both paths, an overloaded node drains the body without parsing it.
    @Test(arguments: Self.variants)
    func aBusyNodeLooksIntoNothing(_ header: String) async throws {
        let node = FakeNode()
        node.change { $0.busy = .overloaded(retryAfterSeconds: 1) }
        let answer = try await talk(node) { connection in
            let body = "no JSON at all"
            let post =
                "POST /data HTTP/1.1\r\nHost: x\r\nContent-Type: application/json\r\n\(header)"
                + "Content-Length: \(body.utf8.count)\r\n\r\n\(body)"
            try connection.send(post)
            let refused = try connection.read(until: "}")
            node.change { $0.busy = nil }
            try connection.send(Self.post("a", id: "1", header))
            return refused + (try connection.read(until: "\"rejected\":0}"))
        }
        #expect(answer.hasPrefix("HTTP/1.1 503 ") && answer.lowercased().contains("\r\nretry-after: 1\r\n"))
        #expect(node.now.batches.count == 1)
    }

    /// Requests pipelined behind a delayed refusal wait for it and are answered in order.
    @Test func requestsPipelinedAfterARefusalKeepOrder() async throws {
        let node = FakeNode()
        node.change { $0.busy = .overloaded(retryAfterSeconds: 1) }
        let answer = try await talk(node) { connection in
            try connection.send(Self.post("a", id: "1") + Self.get("/health", id: "2") + Self.post("b", id: "3"))
            return try connection.read(until: "Retry-After: 1", times: 2)
        }
        #expect(Self.ids(answer) == ["1", "2", "3"])
        #expect(node.now.batches.isEmpty)
    }

    /// The server stops reading from a client that reads no responses, so they cannot fill its memory.
    @Test func unreadResponsesPauseReading() async throws {
        let book = KeyRegistry(try KeyEntry.parseList("ingest:good"))
        try await withServer(try makeAPI(FakeNode()) { $0.keys = book }) { port, _ in
            try await onOwnThread {
                let connection = try RawConnection(port: port, receiveBytes: 4_096)
                let requests = Array(String(repeating: Self.get("/latest", id: "x"), count: 1_000).utf8)
                let sent = connection.sendUntilStuck(requests, bytesMax: 24 << 20)
                #expect(sent < 24 << 20, "both sockets together hold less")
            }
        }
    }

    /// The body of a request refused by its headers is skipped, and the next request is served.
    @Test func theBodyOfAStrangerIsNoRequest() async throws {
        let book = KeyRegistry(try KeyEntry.parseList("ingest:good"))
        let inner = Self.get("/health", id: "inner")
        let answer = try await withServer(try makeAPI(FakeNode()) { $0.keys = book }) { port, _ in
            try await onOwnThread {
                let connection = try RawConnection(port: port)
                try connection.send(
                    "POST /data HTTP/1.1\r\nHost: x\r\nX-Request-Id: outer\r\nContent-Type: application/json\r\n"
                        + "Content-Length: \(inner.utf8.count)\r\n\r\n\(inner)" + Self.get("/livez", id: "next"))
                return try connection.read(until: "alive")
            }
        }
        #expect(Self.ids(answer) == ["outer", "next"])
    }

    @Test func whatIsRefusedIsCountedAndTold() async throws {
        let node = FakeNode()
        let answer = try await talk(node) { connection in
            let body = #"[{"device_id":"","metrics":[]}]"#
            try connection.send(
                "POST /data HTTP/1.1\r\nHost: x\r\nContent-Type: application/json\r\n"
                    + "Content-Length: \(body.utf8.count)\r\n\r\n\(body)" + Self.get("/metrics", id: "2"))
            return try connection.read(until: "starling_node_ready 1")
        }
        #expect(answer.hasPrefix("HTTP/1.1 400 ") && answer.contains("application/problem+json"))
        #expect(answer.contains(#"starling_http_requests_total{method="POST",route="/data",status="400"} 1"#))
        #expect(node.now.rejected == 1 && node.now.batches.isEmpty)
    }
}
