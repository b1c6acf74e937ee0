package import Gate
package import HTTPTypes
package import NIOCore

/// A parsed request, as passed to the handlers.
package struct Call: Sendable {
    package let request: Request
    package let caller: Caller
    let link: ConnectionLink
    package let body: RequestBodyReader

    init(_ request: Request, of caller: Caller, on link: ConnectionLink) {
        self.request = request
        self.caller = caller
        self.link = link
        body = RequestBodyReader(request, on: link)
    }

    package var method: HTTPRequest.Method { request.method }
    package var headers: RequestHeaders { request.headers }
    package var channel: any Channel { link.channel }
    /// The first and the last path parameter, still percent-encoded.
    package var parameter: Substring { request.match?.parameters.first ?? "" }
    package var lastParameter: Substring { request.match?.parameters.last ?? "" }
    package var queryText: Substring { RequestTarget(request.target).query }

    package func query() throws(Problem) -> Query { try request.query() }
    package var asksForDryRun: Bool { request.asksForDryRun }

    /// The path parameter `-` defers to a name in the query, if present: `/devices/-?device_id=..`. In a path, clients
    /// resolve `.` and `..` even when escaped, and some proxies reject an escaped `/`.
    package var namesInQuery: Bool { parameter == "-" }

    /// Sends `100 Continue` if the client is waiting for it.
    package func continueIfExpected() {
        guard request.expectsContinue else { return }
        channel.writeAndFlush(ByteBuffer(staticString: "HTTP/1.1 100 Continue\r\n\r\n"), promise: nil)
    }
}
