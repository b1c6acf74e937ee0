import HTTPServer
import Ports

extension Problem {
    /// The answer to a request that the store has failed.
    init(ofStore error: StoreError) {
        let seconds = HTTPLimits.retryAfterSeconds
        switch error.code {
        case .unknownSeries:
            self = .notFound("no reading of this device and type was ever stored: /devices lists the known ones")
        case .unavailable where error == .onlyInMemory: self = .retryLater(.diskFull, error.message, seconds: seconds)
        case .unavailable, .refused, .conflict, .fenced:
            self = .retryLater(
                .storeUnavailable, "the store does not answer: readings are still accepted; retry this request later",
                seconds: seconds)
        case .unusable:
            self = Problem(kind: .internalError, detail: "the store cannot be used: the node's log says why")
        }
    }
}
