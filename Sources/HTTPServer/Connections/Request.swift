import HTTPTypes
import NIOCore
import NIOHTTP1

/// The head of a request, with its id and route.
package struct Request: Sendable {
    let start = NIODeadline.now()
    let id: String
    let method: HTTPRequest.Method
    let target: String
    /// Nil for an unknown path.
    let match: RouteMatch?
    package let headers: RequestHeaders
    private(set) var framing: Framing

    /// - Returns: nil if the method is not a valid token.
    init?(_ head: HTTPRequestHead, router: Router, ids: RequestIDs) {
        guard let method = head.method == .POST ? .post : HTTPRequest.Method(head.method.rawValue) else { return nil }
        self.method = method
        target = head.uri
        match = router.match(target)
        headers = RequestHeaders(head.headers)
        id = ids.id(given: headers.requestID)
        framing = Framing(isOld: head.version == .http1_0, isHead: head.method == .HEAD, closes: !head.isKeepAlive)
        // The decoder parses nothing after a request to switch protocols, even if the server declines it.
        if head.method == .CONNECT || asksForUpgrade { framing.closes = true }
    }

    private var asksForUpgrade: Bool {
        !headers.isPlain && headers[.upgrade] != nil && headers[.connection]?.lowercased().contains("upgrade") == true
    }

    var route: Route? { match?.route }
    package var hasBody: Bool { headers.contentLength.map { $0 > 0 } ?? (headers[.transferEncoding] != nil) }
    var expectsContinue: Bool { !framing.isOld && headers[.expect]?.lowercased() == "100-continue" }

    /// The body, if there is one, is short, uncompressed and of known length, and the client sends it unasked.
    var isSmall: Bool { headers.isPlain && headers.contentLength ?? 0 <= HTTPLimits.smallBodyBytesMax }

    /// Whether the request posts readings in a body that is small enough to parse on the event loop.
    var isSmallWrite: Bool { route?.takesReadings == true && method == .post && isSmall && hasBody && !asksForDryRun }

    /// Any value but a clear no counts. Most senders' queries have no underscore, and are not parsed for this.
    var asksForDryRun: Bool {
        guard target.utf8.contains(UInt8(ascii: "_")), let query = try? query() else { return false }
        return (try? query.flag("dry_run")) ?? true
    }

    /// The query may hold a key, so neither it nor `target` may be logged.
    func query() throws(Problem) -> Query { try Query(RequestTarget(target).query) }
}

/// Determines how an answer is delimited on the wire (RFC 9112, 6 and 9).
struct Framing: Sendable {
    /// HTTP/1.0 or older: no chunks, no `100 Continue`.
    var isOld = false
    var isHead = false
    /// The server closes the connection after this answer.
    var closes: Bool
}
