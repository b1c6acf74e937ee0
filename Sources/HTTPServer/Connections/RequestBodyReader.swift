package import NIOCore

/// Reads the body of one request, once and in order, within the limits of size and time.
///
/// Unchecked `Sendable`: only the task that serves the request uses it.
package final class RequestBodyReader: @unchecked Sendable {
    private let link: ConnectionLink
    /// The request's `Content-Length`, if any.
    package let announcedCount: Int?
    let bytesMax: Int
    private var receivedCount = 0
    package private(set) var isAtEnd: Bool

    init(_ request: Request, on link: ConnectionLink) {
        self.link = link
        announcedCount = request.headers.contentLength
        bytesMax = request.route?.purpose == .upload ? HTTPLimits.uploadBytesMax : request.dialect.bodyBytesMax
        isAtEnd = !request.hasBody
    }

    var tooLarge: Problem { .bodyTooLarge(bytesMax: bytesMax) }

    private func next() async throws -> ByteBuffer? {
        if isAtEnd { return nil }
        let part = try await link.wait { try $0.takeBody() }
        receivedCount += part.readableBytes
        isAtEnd = part.readableBytes == 0 || receivedCount == announcedCount
        return part.readableBytes == 0 ? nil : part
    }

    /// Hands every part to `take` until the end, the size limit, or the time limit.
    package func forEach(_ take: (inout ByteBuffer) throws -> Void) async throws {
        if let announcedCount, announcedCount > bytesMax { throw tooLarge }
        var deadline: ContinuousClock.Instant?
        while var part = try await next() {
            if receivedCount > bytesMax { throw tooLarge }
            try take(&part)
            if isAtEnd { return }
            // Most bodies arrive in one part, so the clock is read only for the others.
            let now = ContinuousClock.now
            guard let end = deadline else {
                deadline = now.advanced(by: .seconds(HTTPLimits.bodySecondsMax))
                continue
            }
            if now > end { throw Problem.bodyTooSlow }
        }
    }

    func collect() async throws -> ByteBuffer {
        var collected: ByteBuffer?
        try await forEach { part in
            if collected == nil { collected = part } else { collected?.writeBuffer(&part) }
        }
        return collected ?? ByteBuffer()
    }
}

extension Problem {
    static func bodyTooLarge(bytesMax: Int) -> Problem {
        Problem(
            kind: .tooLarge,
            detail: "the body must be at most \(bytesMax >> 20) MiB, also after decompression: send it in smaller parts"
        )
    }

    static let bodyTooSlow = Problem(
        kind: .requestTimeout, detail: "the body did not arrive within \(HTTPLimits.bodySecondsMax) seconds")
}
