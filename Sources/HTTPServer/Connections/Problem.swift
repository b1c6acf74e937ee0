package import HTTPTypes
import NIOCore
import Telemetry

/// An RFC 9457 error response (`application/problem+json`) that explains the error and its remedy.
///
/// Handlers throw it. Its texts never include client input except names of parameters and devices, which the JSON
/// writer escapes.
package struct Problem: Error, Sendable {
    /// One rejected item of a request.
    package struct Item: Sendable {
        /// The zero-based index of the message or line, or nil for a query parameter.
        package var index: Int?
        package let field: String
        package let reason: String
        /// The line of a file as an editor counts it, from 1.
        package var line: Int?

        package init(index: Int? = nil, field: String, reason: String, line: Int? = nil) {
            self.index = index
            self.field = field
            self.reason = reason
            self.line = line
        }
    }

    package enum Kind: String, Sendable {
        case badRequest = "bad-request"
        case unauthorized
        case forbidden
        case notFound = "not-found"
        case conflict
        case methodNotAllowed = "method-not-allowed"
        case requestTimeout = "request-timeout"
        case tooLarge = "body-too-large"
        case mediaType = "unsupported-media-type"
        case headersTooLarge = "headers-too-large"
        case internalError = "internal-error"
        case overloaded
        case logFull = "log-full"
        case diskFull = "disk-full"
        case noCopy = "no-second-copy"
        case unfit = "not-taken-by-log"
        case logFailed = "log-failed"
        case draining = "draining"
        case storeUnavailable = "store-unavailable"
        case notReady = "not-ready"
        case clockBehind = "clock-behind"
        case streamsFull = "streams-full"
        case tooManyReadings = "too-many-readings"
        case tooManySeries = "too-many-series"

        var status: HTTPResponse.Status {
            switch self {
            case .badRequest: .badRequest
            case .unauthorized: .unauthorized
            case .forbidden: .forbidden
            case .notFound: .notFound
            case .conflict: .conflict
            case .methodNotAllowed: .methodNotAllowed
            case .requestTimeout: .requestTimeout
            case .tooLarge: HTTPResponse.Status(code: 413, reasonPhrase: "Payload Too Large")
            case .mediaType: .unsupportedMediaType
            case .headersTooLarge: .requestHeaderFieldsTooLarge
            case .internalError: .internalServerError
            case .tooManyReadings, .tooManySeries: .tooManyRequests
            case .overloaded, .logFull, .diskFull, .noCopy, .unfit, .logFailed, .draining: .serviceUnavailable
            case .storeUnavailable, .notReady, .clockBehind, .streamsFull: .serviceUnavailable
            }
        }

        var title: String {
            switch self {
            case .badRequest: "Bad request"
            case .unauthorized: "Key needed"
            case .forbidden: "Not allowed"
            case .notFound: "Not found"
            case .conflict: "Conflict"
            case .methodNotAllowed: "Method not allowed"
            case .requestTimeout: "Request timed out"
            case .tooLarge: "Body too large"
            case .mediaType: "Unsupported media type"
            case .headersTooLarge: "Headers too large"
            case .internalError: "Internal error"
            case .overloaded: "Overloaded"
            case .logFull: "Ingest log full"
            case .diskFull: "Disk full"
            case .noCopy: "No second copy"
            case .unfit: "Not taken by the ingest log"
            case .logFailed: "Disk failed"
            case .draining: "Shutting down"
            case .storeUnavailable: "Store unavailable"
            case .notReady: "Not ready"
            case .clockBehind: "Clock is behind"
            case .streamsFull: "Too many streams"
            case .tooManyReadings: "Too many readings"
            case .tooManySeries: "Too many series"
            }
        }
    }

    package let kind: Kind
    package let detail: String
    var items: [Item] = []
    var headers = HTTPFields()

    package init(kind: Kind, detail: String, items: [Item] = [], headers: HTTPFields = [:]) {
        self.kind = kind
        self.detail = detail
        self.items = items
        self.headers = headers
    }

    /// The same problem, about one item of a list.
    package func at(_ index: Int) -> Problem {
        var problem = self
        problem.items = [Item(index: index, field: items.first?.field ?? "id", reason: items.first?.reason ?? detail)]
        return problem
    }

    package static func badRequest(_ detail: String, items: [Item] = []) -> Problem {
        Problem(kind: .badRequest, detail: detail, items: items)
    }

    package static func badParameter(_ name: String, _ reason: String) -> Problem {
        Problem(
            kind: .badRequest, detail: "query parameter \(name) \(reason)",
            items: [Item(index: nil, field: name, reason: reason)])
    }

    package static func notFound(_ detail: String) -> Problem {
        Problem(kind: .notFound, detail: detail)
    }

    package static func retryLater(_ kind: Kind, _ detail: String, seconds: Int) -> Problem {
        Problem(kind: kind, detail: detail, headers: [.retryAfter: String(max(1, seconds))])
    }

    var body: ByteBuffer {
        var json = JSONWriter()
        json.object { json in
            json.key("type")
            json.value("urn:starling:problem:" + kind.rawValue)
            json.key("title")
            json.value(kind.title)
            json.key("status")
            json.value(kind.status.code)
            json.key("detail")
            json.value(detail)
            if !items.isEmpty {
                json.key("errors")
                json.array(items) { $0.write($1) }
            }
        }
        return json.buffer
    }
}

extension JSONWriter {
    mutating func write(_ item: Problem.Item) {
        object { json in
            if let index = item.index {
                json.key("index")
                json.value(index)
            }
            if let line = item.line {
                json.key("line")
                json.value(line)
            }
            json.key("field")
            json.value(item.field)
            json.key("reason")
            json.value(item.reason)
        }
    }
}

extension Problem {
    static let headersTooLarge = Problem(
        kind: .headersTooLarge,
        detail: """
            the request line and headers are limited to \(HTTPLimits.headerBytesMax >> 10) KiB in total, \
            \(HTTPLimits.headerFieldBytesMax >> 10) KiB each and \(HTTPLimits.headerCountMax) headers
            """)
    static let unparsable = Problem.badRequest("the request is not valid HTTP/1.1 (RFC 9112), or it ended too early")
}
