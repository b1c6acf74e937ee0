import HTTPAPI
import HTTPTypes
import NIOCore
import Testing

extension HTTPAPI {
    /// Serves this API on a loopback port until `body` returns.
    func withClient<Value: Sendable>(_ body: (TestClient) async throws -> Value) async throws -> Value {
        try await withServer(self) { port, _ in try await body(TestClient(port: port)) }
    }
}

/// Sends each request on a connection of its own.
struct TestClient: Sendable {
    let port: Int

    func execute(
        uri: String, method: HTTPRequest.Method, headers: HTTPFields = [:], body: ByteBuffer? = nil
    ) async throws -> TestResponse {
        var head = "\(method.rawValue) \(uri) HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n"
        for field in headers { head += "\(field.name): \(field.value)\r\n" }
        if let body { head += "Content-Length: \(body.readableBytes)\r\n" }
        let request = Array((head + "\r\n").utf8) + Array(buffer: body ?? ByteBuffer())
        let received = try await onOwnThread {
            let connection = try RawConnection(port: port)
            try connection.send(request)
            _ = try connection.readToEnd()
            return connection.received
        }
        return try TestResponse(ByteBuffer(bytes: received), isHead: method == .head)
    }
}

struct TestResponse: Sendable {
    let status: HTTPResponse.Status
    private(set) var headers = HTTPFields()
    private(set) var body = ByteBuffer()

    /// Parses all that a connection delivered, and checks that the framing accounts for every byte.
    init(_ received: ByteBuffer, isHead: Bool) throws {
        var rest = received
        func line() throws -> String {
            let end = try #require(rest.readableBytesView.firstIndex(of: 0x0A), "the answer is cut off")
            return String((rest.readString(length: end + 1 - rest.readerIndex) ?? "").dropLast())
        }
        let code = Int(try line().dropFirst("HTTP/1.1 ".count).prefix(3))
        status = HTTPResponse.Status(code: try #require(code))
        while case let field = try line(), let colon = field.firstIndex(of: ":") {
            let name = try #require(HTTPField.Name(String(field[..<colon])))
            headers.append(HTTPField(name: name, value: String(field[colon...].dropFirst(2))))
        }
        guard headers[.transferEncoding] == "chunked", !isHead else {
            body = rest
            let announced = isHead ? 0 : Int(headers[.contentLength] ?? "0")
            #expect(rest.readableBytes == announced)
            return
        }
        while let count = Int(try line(), radix: 16), let chunk = rest.readSlice(length: count) {
            body.writeImmutableBuffer(chunk)
            _ = try line()
            if count == 0 { break }
        }
        #expect(rest.readableBytes == 0)
    }
}
