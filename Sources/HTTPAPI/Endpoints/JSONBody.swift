import HTTPServer
import HTTPTypes
import NIOCore

/// Reads complete bodies, gzipped or not, for routes other than `POST /data`.
extension Handlers {
    func jsonBody(_ call: Call, bytesMax: Int) async throws -> ByteBuffer {
        try await body(call, of: [MediaType.json], bytesMax: bytesMax)
    }

    func body(_ call: Call, of types: [String], bytesMax: Int) async throws -> ByteBuffer {
        guard let type = call.headers[.contentType], types.contains(where: { MediaType.isEssence($0, of: type) }) else {
            throw Problem(kind: .mediaType, detail: "send Content-Type: \(types.first ?? MediaType.json)")
        }
        return try await plainBody(call, bytesMax: bytesMax)
    }

    /// Collects a body of any media type, and decompresses it.
    func plainBody(_ call: Call, bytesMax: Int) async throws -> ByteBuffer {
        let isPacked = try GzipBody.isPacked(call.headers)
        let tooLarge = Problem(kind: .tooLarge, detail: "the body must be at most \(bytesMax >> 10) KiB")
        guard isPacked else { return try await wholeBody(call, bytesMax: bytesMax, tooLarge: tooLarge) }
        try begin(call, bytesMax: bytesMax, tooLarge: tooLarge)
        return ByteBuffer(bytes: try await GzipBody.unpacked(call.body, bytesMax: bytesMax, tooLarge: tooLarge))
    }

    private func begin(_ call: Call, bytesMax: Int, tooLarge: Problem) throws(Problem) {
        if let announced = call.body.announcedCount, announced > bytesMax { throw tooLarge }
        call.continueIfExpected()
    }

    /// Collects the body without decompressing it.
    func wholeBody(_ call: Call, bytesMax: Int, tooLarge: Problem) async throws -> ByteBuffer {
        try begin(call, bytesMax: bytesMax, tooLarge: tooLarge)
        var bytes = ByteBuffer()
        try await call.body.forEach { part in
            guard bytes.readableBytes + part.readableBytes <= bytesMax else { throw tooLarge }
            bytes.writeBuffer(&part)
        }
        return bytes
    }
}
