import Gate
import HTTPTypes
import NIOCore

/// A parsed request, as passed to the handlers.
struct Call: Sendable {
    let request: Request
    let caller: Caller
    let link: ConnectionLink
    let body: RequestBodyReader

    init(_ request: Request, of caller: Caller, on link: ConnectionLink) {
        self.request = request
        self.caller = caller
        self.link = link
        body = RequestBodyReader(request, on: link)
    }

    var method: HTTPRequest.Method { request.method }
    var headers: RequestHeaders { request.headers }
    var channel: any Channel { link.channel }
    /// The first and the last path parameter, still percent-encoded.
    var parameter: Substring { request.match?.parameters.first ?? "" }
    var lastParameter: Substring { request.match?.parameters.last ?? "" }
    var queryText: Substring { RequestTarget(request.target).query }

    func query() throws(Problem) -> Query { try request.query() }

    /// The path parameter `-` defers to a name in the query, if present: `/devices/-?device_id=..`. In a path, clients
    /// resolve `.` and `..` even when escaped, and some proxies reject an escaped `/`.
    var namesInQuery: Bool { parameter == "-" }

    /// Sends `100 Continue` if the client is waiting for it.
    func continueIfExpected() {
        guard request.expectsContinue else { return }
        channel.writeAndFlush(ByteBuffer(staticString: "HTTP/1.1 100 Continue\r\n\r\n"), promise: nil)
    }
}
