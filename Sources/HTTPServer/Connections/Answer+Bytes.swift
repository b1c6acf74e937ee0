import HTTPTypes
import NIOCore

extension Answer {
    /// Encodes the status line, the headers and a small body into `bytes`. A large body is returned as `rest`, to save a
    /// copy. `AnswerStream` writes a streamed body.
    func encoded(id: String, date: String, framing: Framing) -> (bytes: ByteBuffer, rest: ByteBuffer?) {
        var content = ByteBuffer()
        if case .buffer(let buffer) = body { content = buffer }
        let isSmall = content.readableBytes <= HTTPLimits.smallBodyBytesMax
        var bytes = ByteBufferAllocator().buffer(capacity: 320 + (isSmall ? content.readableBytes : 0))
        bytes.writeStaticString(framing.isOld ? "HTTP/1.0 " : "HTTP/1.1 ")
        bytes.writeString(String(status.code))
        bytes.writeStaticString(" ")
        bytes.writeString(status.reasonPhrase)
        for field in headers {
            bytes.writeStaticString("\r\n")
            bytes.writeString(field.name.rawName)
            bytes.writeStaticString(": ")
            bytes.writeString(field.value)
        }
        if status != .accepted { bytes.writeStaticString("\r\nX-Content-Type-Options: nosniff") }
        if case .stream = body {
            if !framing.isOld { bytes.writeStaticString("\r\ntransfer-encoding: chunked") }
        } else if status.code != 204, status.code != 304 {
            bytes.writeStaticString("\r\nContent-Length: ")
            bytes.writeString(String(content.readableBytes))
        }
        if framing.closes {
            bytes.writeStaticString("\r\nConnection: close")
        } else if framing.isOld {
            bytes.writeStaticString("\r\nConnection: keep-alive")
        }
        bytes.writeStaticString("\r\nX-Request-Id: ")
        bytes.writeString(id)
        bytes.writeStaticString("\r\nDate: ")
        bytes.writeString(date)
        bytes.writeStaticString("\r\n\r\n")
        if framing.isHead { return (bytes, nil) }
        guard isSmall else { return (bytes, content) }
        bytes.writeBuffer(&content)
        return (bytes, nil)
    }
}
