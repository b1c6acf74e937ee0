import HTTPTypes
import NIOCore

// Stubs for the response types that the parsers need. The real server library takes minutes to build.

struct Problem: Error {
    let detail: String

    static func badRequest(_ detail: String) -> Problem { Problem(detail: detail) }
    static func badParameter(_ name: String, _ reason: String) -> Problem { Problem(detail: "\(name) \(reason)") }
}

struct Answer {
    enum Body {
        case empty
        case stream
        case buffer(ByteBuffer)
    }

    var status: HTTPResponse.Status
    var headers: HTTPFields
    var body: Body

    init(_ status: HTTPResponse.Status, headers: HTTPFields, body: Body) {
        self.status = status
        self.headers = headers
        self.body = body
    }
}

struct Call {}

/// Has a handler of every name, so that the fuzzer routes by the server's own table.
@dynamicMemberLookup struct Handlers {
    static subscript(dynamicMember name: String) -> Route.Handler { { _ in { _ in throw Problem(detail: name) } } }
}
