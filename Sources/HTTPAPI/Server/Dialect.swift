import Formats
import Gate

/// The conventions that the clients of a route expect: those of Starling's own API, or of a system that it stands in for.
enum Dialect: Sendable {
    case starling, influx

    /// The maximum size of a body, both before and after decompression.
    var bodyBytesMax: Int {
        switch self {
        case .starling: HTTPLimits.bodyBytesMax
        case .influx: LineLimits.bodyBytesMax
        }
    }

    var rating: AdmissionGate.Rating { self == .starling ? .eachMessage : .wholeBody }

    /// The status and the body in which these clients understand an error.
    func answer(_ problem: Problem) -> Answer {
        switch self {
        case .starling: Answer(problem)
        case .influx: Answer(influx: problem)
        }
    }
}

extension Request {
    var dialect: Dialect {
        switch route {
        case .writeV1, .writeV2, .writeV3, .ping, .query, .influxHealth: .influx
        default: .starling
        }
    }

    /// Whether the route serves devices and reveals nothing about the fleet.
    var isForSenders: Bool { route == .data || dialect != .starling }
}
