import HTTPServer
import Ports

extension Problem {
    static let unsavedAction = Problem.retryLater(
        .diskFull,
        "no disk has taken this action, so a restart can undo it: make room on the disk or repair it, then repeat the action",
        seconds: HTTPLimits.retryAfterSeconds)

    /// The answer to a request that the store has failed.
    init(ofStore error: StoreError) {
        switch error.code {
        case .unknownSeries:
            self = .notFound("no reading of this device and type was ever stored: /devices lists the known ones")
        case .unavailable, .refused, .conflict, .fenced:
            self = .retryLater(
                .storeUnavailable, "the store does not answer: readings are still accepted; retry this request later",
                seconds: HTTPLimits.retryAfterSeconds)
        case .unusable:
            self = Problem(kind: .internalError, detail: "the store cannot be used: the node's log says why")
        }
    }
}
