import Formats
package import HTTPTypes
package import NIOCore
package import Telemetry

/// A handler's response, before compression and `HEAD` handling are applied.
package struct Answer: Sendable {
    package enum Body: Sendable {
        case empty
        case buffer(ByteBuffer)
        case stream(@Sendable @concurrent (inout AnswerStream) async throws -> Void)
    }

    var status: HTTPResponse.Status
    package var headers: HTTPFields
    package var body: Body
    /// Whether the body may be gzipped. False for precompressed files and for events, which must not be buffered.
    package var isCompressible = true

    package init(_ status: HTTPResponse.Status = .ok, headers: HTTPFields = [:], body: Body = .empty) {
        self.status = status
        self.headers = headers
        self.body = body
    }

    package init(_ status: HTTPResponse.Status = .ok, json: JSONWriter, headers: HTTPFields = [:]) {
        self.init(status, headers: headers, body: .buffer(json.buffer))
        self.headers[.contentType] = MediaType.json
    }

    init(_ problem: Problem) {
        self.init(problem.kind.status, headers: problem.headers, body: .buffer(problem.body))
        headers[.contentType] = MediaType.problem
        headers[.cacheControl] = "no-store"
    }
}

/// The writer for a response body that is too large to hold in memory.
package struct AnswerStream {
    let link: ConnectionLink
    let isChunked: Bool
    let gzip: GzipEncoder?
    /// Bytes sent since the task last waited for the event loop.
    var queuedCount = 0

    package mutating func write(_ buffer: ByteBuffer) async throws {
        if buffer.readableBytes > 0 { try await writeNonEmpty(gzip?.pack(buffer) ?? buffer) }
    }

    mutating func finish() async throws {
        if let gzip { try await writeNonEmpty(gzip.packEnd()) }
        if isChunked { try await send(ByteBuffer(staticString: "0\r\n\r\n")) }
    }

    /// An empty part would end a chunked body.
    private mutating func writeNonEmpty(_ buffer: ByteBuffer) async throws {
        guard buffer.readableBytes > 0 else { return }
        guard isChunked else { return try await send(buffer) }
        var chunk = ByteBuffer(string: String(buffer.readableBytes, radix: 16) + "\r\n")
        chunk.writeImmutableBuffer(buffer)
        chunk.writeStaticString("\r\n")
        try await send(chunk)
    }

    /// Suspends while the connection's write buffer is full or its event loop is behind.
    private mutating func send(_ bytes: ByteBuffer) async throws {
        let channel = link.channel
        if !channel.isWritable || queuedCount >= HTTPLimits.queuedAnswerBytesMax {
            _ = try await link.wait { _ -> Bool? in channel.isWritable || !channel.isActive ? true : nil }
            queuedCount = 0
        }
        guard channel.isActive else { throw ConnectionLost() }
        queuedCount += bytes.readableBytes
        channel.writeAndFlush(bytes, promise: nil)
    }
}
