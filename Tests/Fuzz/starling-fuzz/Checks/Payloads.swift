import NIOCore
import Ports
import Telemetry

@testable import Transport

/// Exposes the payload codecs of messages between nodes to a fuzzer, which only handles bytes.
enum Payloads {
    static func request(role: String, number: UInt16, arguments: [UInt8]) -> ByteBuffer {
        var writer = ByteWriter()
        writer.write(bytes: arguments)
        return RequestBytes.encode(role: role, number: number, arguments: writer)
    }

    /// - Returns: the re-encoded request, or nil if the payload is not a request.
    static func request(_ payload: ByteBuffer) -> ByteBuffer? {
        guard let request = try? RequestBytes(decoding: payload) else { return nil }
        return self.request(
            role: request.role, number: request.number, arguments: Array(request.arguments.readableBytesView))
    }

    static func failure(_ error: ClusterActorError) -> ByteBuffer {
        FailureBytes.encode(error, version: "0.1.0")
    }

    static func failure(_ payload: ByteBuffer) -> ClusterActorError {
        FailureBytes.decode(payload, from: "n0#1/scoring")
    }
}
