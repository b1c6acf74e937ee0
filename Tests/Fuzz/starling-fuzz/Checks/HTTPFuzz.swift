import Formats
import HTTPTypes
import NIOCore
import NIOEmbedded
import NIOHTTP1
import Telemetry

@testable import HTTPServer

#if !FUZZING
    @testable import HTTPAPI
#endif

/// Feeds a client's bytes through the server's decoder and the parsers of heads, targets and queries. A body that the event
/// loop would parse must be complete and within its limit, and a client must be able to read the answer.
enum HTTPFuzz: FuzzCheck {
    static let ids = RequestIDs()

    // MARK: Targets

    static func encoded(_ text: String) -> Substring {
        let hex = Array("0123456789abcdef".utf8)
        var bytes: [UInt8] = []
        for byte in text.utf8 { bytes += [0x25, hex[Int(byte >> 4)], hex[Int(byte & 15)]] }
        return Substring(decoding: bytes, as: UTF8.self)
    }

    static func checkDecoded(_ text: Substring) {
        for plusIsSpace in [false, true] {
            guard let decoded = PercentCoding.decode(text, plusIsSpace: plusIsSpace) else { continue }
            precondition(decoded.utf8.count <= text.utf8.count, "\(text) became \(decoded)")
            let again = PercentCoding.decode(encoded(decoded), plusIsSpace: plusIsSpace)
            precondition(again.map { $0.utf8.elementsEqual(decoded.utf8) } == true, "\(decoded)")
        }
    }

    static func checkTarget(_ uri: String) {
        let target = RequestTarget(uri)
        precondition(target.path.utf8.count + target.query.utf8.count <= max(1, uri.utf8.count), "\(uri)")
        checkDecoded(target.path)
        if let match = RouteTable.router.match(uri) {
            let template = match.route.template
            precondition(match.parameters.count == template.count { $0 == "{" }, "\(uri) is \(template)")
            precondition(!match.parameters.contains(where: \.isEmpty), "\(uri) is \(template)")
            match.parameters.forEach(checkDecoded)
        }
        guard let query = try? Query(target.query) else { return }
        _ = try? query.flag("all")
        let range = 1...HTTPLimits.latestLimitMax
        if let limit = try? query.integer("limit", in: range) { precondition(range.contains(limit), "\(limit)") }
        if let device = try? query.device() { precondition(DeviceID(device.text) == device) }
        if let metric = try? query.metric() { precondition(Metric(metric.text) == metric) }
        _ = try? query.result()
        // Every timestamp that a query accepts must be printable.
        for name in ["from", "to"] {
            if let time = try? query.instant(name) { precondition(!time.description.isEmpty) }
        }
    }

    static func checkHeaders(_ headers: HTTPHeaders) {
        for (_, value) in headers {
            _ = MediaType.acceptsGzip(value)
            let offered = [MediaType.json, MediaType.csv, MediaType.ndjson]
            precondition(offered.contains(MediaType.preferred(of: offered, by: value)), "\(value)")
        }
    }

    // MARK: Small requests

    static func checkRequest(_ request: Request, _ head: HTTPRequestHead) {
        precondition(RequestIDs.isSane(request.id), "\(request.id)")
        precondition(request.headers.authorization == request.headers[.authorization], "\(head)")
        precondition((request.headers.authorization != nil) == head.headers.contains(name: "authorization"), "\(head)")
        let isFromBrowser = head.headers.contains(name: "origin") || head.headers.contains(name: "sec-fetch-site")
        precondition(request.headers.isFromBrowser == isFromBrowser, "\(head)")
        precondition(head.isKeepAlive || request.framing.closes, "\(head)")
        guard request.isSmall else { return }
        precondition((0...HTTPLimits.smallBodyBytesMax).contains(request.headers.contentLength ?? 0), "\(head)")
        for name in ["transfer-encoding", "content-encoding", "expect", "upgrade"] {
            precondition(!head.headers.contains(name: name), "\(head)")
        }
    }

    static func checkSmallPost(_ head: HTTPRequestHead, received: Int) {
        let announced = Int(head.headers.first(name: "content-length")?.filter(\.isNumber) ?? "") ?? 0
        let paths =
            ["/data", "/api/v1/write", "/v1/metrics"]
            + ["ttn", "chirpstack", "ecowitt", "json"].map { "/ingest/" + $0 }
            + ["/write", "/api/v2/write", "/api/v3/write_lp"].flatMap { [$0, "/influx" + $0] }
        precondition(head.method == .POST && paths.contains(String(RequestTarget(head.uri).path)), "\(head)")
        precondition((1...HTTPLimits.smallBodyBytesMax).contains(announced), "\(announced) bytes")
        precondition(received == announced, "\(received) of \(announced) bytes")
        precondition(!head.headers.contains(name: "transfer-encoding"), "\(head)")
    }

    /// Checks that an HTTP client decodes the response correctly.
    static func checkAnswer(_ request: Request) {
        let content = ByteBuffer(string: "{\"status\":\"Data accepted\"}")
        let answer = Answer(
            .accepted, headers: [.contentType: MediaType.json, .retryAfter: "5"], body: .buffer(content))
        let bytes = answer.encoded(id: request.id, date: "Sun, 22 Nov 2026 15:04:05 GMT", framing: request.framing)
            .bytes
        let channel = EmbeddedChannel()
        defer { _ = try? channel.finish(acceptAlreadyClosed: true) }
        do {
            try channel.pipeline.syncOperations.addHandlers([
                HTTPRequestEncoder(), ByteToMessageHandler(HTTPResponseDecoder()),
            ])
            try channel.writeOutbound(
                HTTPClientRequestPart.head(HTTPRequestHead(version: .http1_1, method: .POST, uri: "/data")))
            try channel.writeInbound(bytes)
            var body = ByteBuffer()
            var id: String?
            while let part = try channel.readInbound(as: HTTPClientResponsePart.self) {
                switch part {
                case .head(let head): id = head.status == .accepted ? head.headers.first(name: "X-Request-Id") : nil
                case .body(let part): body.writeImmutableBuffer(part)
                case .end: break
                }
            }
            precondition(id == request.id && body == content, "an answer to \(request.id) says \(body)")
        } catch {
            preconditionFailure("a client cannot read the answer: \(error)")
        }
    }

    // MARK: Connections

    static func checkConnection(_ bytes: UnsafeRawBufferPointer) {
        let channel = EmbeddedChannel()
        defer { _ = try? channel.finish(acceptAlreadyClosed: true) }
        try? channel.pipeline.syncOperations.addHandler(ByteToMessageHandler(HTTPRequestDecoder()))
        // Requests decoded before an error are still checked.
        _ = try? channel.writeInbound(ByteBuffer(bytes: bytes))
        var current: (request: Request, head: HTTPRequestHead, received: Int)?
        while let part = try? channel.readInbound(as: HTTPServerRequestPart.self) {
            switch part {
            case .head(let head):
                checkTarget(head.uri)
                checkHeaders(head.headers)
                current = Request(head, router: RouteTable.router, ids: ids).map { ($0, head, 0) }
                if let current { checkRequest(current.request, head) }
            case .body(let bytes): current?.received += bytes.readableBytes
            case .end:
                guard let (request, head, received) = current, request.isSmallWrite else { continue }
                checkSmallPost(head, received: received)
                checkAnswer(request)
            }
        }
    }

    static func run(_ bytes: UnsafeRawBufferPointer) {
        guard let (first, rest) = bytes.divided() else { return }
        // The fuzzer reaches the target parser faster without a full request line.
        if first & 1 == 0 { checkConnection(rest) } else { checkTarget(String(decoding: rest, as: UTF8.self)) }
    }
}
