/// One request, with the limits of its answer.
package struct HTTPCall: Sendable {
    package enum Method: String, Sendable {
        case get = "GET"
        case post = "POST"
        case put = "PUT"
        case patch = "PATCH"
        case delete = "DELETE"
    }

    package internal(set) var method: Method
    package let url: String
    /// Values must hold no line break.
    package var headers: [(name: String, value: String)] = []
    package var body: [UInt8] = []
    /// The time for the request and its answer, including the wait for a free connection. A redirect starts it anew.
    package let timeout: Duration
    package let answerBytesMax: Int
    /// If set, the status is answer enough: a body that takes longer than this, is too large or breaks off counts as empty.
    package var bodyTimeout: Duration?

    package init(_ method: Method, _ url: String, timeout: Duration, answerBytesMax: Int) {
        self.method = method
        self.url = url
        self.timeout = timeout
        self.answerBytesMax = answerBytesMax
    }
}

package struct HTTPAnswer: Sendable {
    package let status: Int
    /// The text of the header `Retry-After`.
    package let retryAfter: String?
    /// Empty if the body of an error (400 and above) is too large or breaks off.
    package let body: [UInt8]
    /// The variable of the proxy that passed this answer on in clear text, and may have written it itself.
    package let proxyVariable: String?
    /// The absolute address to which a redirect leads.
    let location: String?
}

/// Why a call got no answer, in words for a person. It names no URL, because a URL may hold a secret.
package struct HTTPFailure: Error, Hashable, Sendable, CustomStringConvertible {
    package let description: String

    static let late = HTTPFailure(description: "no answer in time")
    static let cancelled = HTTPFailure(description: "cancelled")
    static let badAddress = HTTPFailure(description: "not a valid http:// or https:// address")
    static let noLibrary = HTTPFailure(description: "libcurl failed")
}
