import Formats
import Gate

/// The conventions that the clients of a route expect: those of Starling's own API, or of a system that it stands in for.
enum Dialect: Hashable, Sendable {
    case starling, influx, prometheus
    case otlp(OTLPParser.Encoding)

    /// The maximum size of a body, both before and after decompression.
    var bodyBytesMax: Int {
        switch self {
        case .starling: HTTPLimits.bodyBytesMax
        case .influx, .prometheus, .otlp: LineLimits.bodyBytesMax
        }
    }

    var rating: AdmissionGate.Rating { self == .starling ? .eachMessage : .wholeBody }

    /// The status and the body in which these clients understand an error.
    func answer(_ problem: Problem) -> Answer {
        switch self {
        case .starling: Answer(problem)
        case .influx: Answer(influx: problem)
        case .prometheus: Answer(prometheus: problem)
        case .otlp(let encoding): Answer(otlp: problem, encoding)
        }
    }
}

extension Request {
    var dialect: Dialect {
        switch route?.senders {
        case .starling, .webhooks, nil: .starling
        case .influx: .influx
        case .prometheus: .prometheus
        case .otlp: .otlp(OTLPParser.Encoding(headers) ?? .json)
        }
    }

    /// Whether the route serves devices and reveals nothing about the fleet.
    var isForSenders: Bool { route?.senders != nil }
}
