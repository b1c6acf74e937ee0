package import NIOCore
package import Telemetry

extension JSONWriter {
    /// A copy of the buffered bytes.
    package var buffer: ByteBuffer { ByteBuffer(bytes: bytes) }

    /// Returns and clears the buffered bytes, for streamed responses.
    package mutating func takeBuffer() -> ByteBuffer {
        defer { clear() }
        return buffer
    }

    /// Like `takeBuffer`, but appends to an existing buffer.
    mutating func move(to buffer: inout ByteBuffer) {
        buffer.writeBytes(bytes)
        clear()
    }
}
