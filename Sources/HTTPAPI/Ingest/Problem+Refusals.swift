import Core

extension Problem {
    static let foreignDevices = Problem(
        kind: .forbidden, detail: "this key is bound to other devices: use a key that covers these")

    /// Maps each refusal to a problem that suggests a remedy: another node, a later retry, or operator action.
    init(_ error: AcceptError) {
        switch error {
        case .overloaded(let seconds):
            self = .retryLater(
                .overloaded,
                "this node is overloaded: send again later, or to another node; if this persists, add nodes",
                seconds: seconds)
        case .logFull(let seconds):
            self = .retryLater(
                .logFull,
                """
                the store is behind, and this node's backlog has reached --log-limit: send again later, or to \
                another node; check why the store is behind, or raise --log-limit
                """,
                seconds: seconds)
        case .diskFull(let seconds):
            self = .retryLater(
                .diskFull,
                "the disk with this node's data folder is full: make room on it; send again later, or to another node",
                seconds: seconds)
        case .draining:
            self = .retryLater(
                .draining, "this node is shutting down: send to another one", seconds: HTTPLimits.retryAfterSeconds)
        case .unfit:
            self = .retryLater(
                .unfit,
                """
                this node's ingest log refused these readings but still accepts others: send them again in smaller \
                parts, or to another node; the node's log says why
                """,
                seconds: HTTPLimits.retryAfterSeconds)
        case .logFailed:
            self = .retryLater(
                .logFailed,
                """
                this node's disk failed, and the node refuses readings until it is restarted: send to another \
                node; this node's log says what failed
                """,
                seconds: HTTPLimits.retryAfterSeconds)
        }
    }
}
