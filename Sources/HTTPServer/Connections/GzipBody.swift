import Formats
import HTTPTypes
import NIOCore

/// The body of a request that may be gzipped.
package enum GzipBody {
    package static func isPacked(_ headers: RequestHeaders) throws(Problem) -> Bool {
        guard let coding = headers[.contentEncoding] else { return false }
        if MediaType.isEssence("identity", of: coding) { return false }
        if MediaType.isEssence("gzip", of: coding) || MediaType.isEssence("x-gzip", of: coding) { return true }
        throw Problem(
            kind: .mediaType, detail: "the only supported Content-Encoding is gzip", headers: [.acceptEncoding: "gzip"])
    }

    /// Decompresses chunk by chunk, so that a decompression bomb is stopped as soon as it reaches the limit.
    package static func unpacked(
        _ body: RequestBodyReader, bytesMax: Int, tooLarge: Problem
    ) async throws -> [UInt8] {
        let decoder = GzipDecoder(limitBytes: bytesMax)
        var unpacked: [UInt8] = []
        do {
            try await body.forEach { part in
                try part.withUnsafeReadableBytes { try decoder.decode($0, into: &unpacked) }
            }
            try decoder.finish()
        } catch let error as GzipError {
            if case .tooLarge = error { throw tooLarge }
            throw Problem.badRequest(error.description)
        }
        return unpacked
    }
}
