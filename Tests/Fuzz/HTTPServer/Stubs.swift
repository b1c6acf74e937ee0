import HTTPTypes
import NIOCore

// Stubs for the response types that the parsers need. The real server library takes minutes to build.

package struct Problem: Error {
    let detail: String

    static func badRequest(_ detail: String) -> Problem { Problem(detail: detail) }
    static func badParameter(_ name: String, _ reason: String) -> Problem { Problem(detail: "\(name) \(reason)") }
}

package struct Answer {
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

package struct Call {}
