import Formats
import HTTPTypes
package import Ports

extension Problem {
    static let foreignDevices = Problem(
        kind: .forbidden, detail: "this key is bound to other devices: use a key that covers these")

    /// Senders drop a body after a 400, although this one would pass once the clock is set.
    package static let clockBehind = Problem.retryLater(
        .clockBehind,
        """
        nothing was accepted, because the body has times that are ahead of this node's clock, which is behind and not \
        synchronised yet: send it again later, or to another node
        """, seconds: HTTPLimits.retryAfterSeconds)

    static let tooManyInBody = Problem(
        kind: .tooLarge,
        detail: """
            a body may have at most \(LineLimits.readingsMax) readings of \(LineLimits.namesMax) series, and fewer in \
            JSON: send it in smaller parts
            """)

    /// The status and headers for the clients of other systems. They drop their batch after most 4xx statuses, and
    /// some after a 500, so every error that a retry can mend becomes a 503.
    var forSenders: (status: HTTPResponse.Status, headers: HTTPFields) {
        let status = kind.status
        guard status.kind == .serverError || status == .tooManyRequests || status == .requestTimeout else {
            return (status, headers)
        }
        var all = headers
        all[.retryAfter] = all[.retryAfter] ?? String(HTTPLimits.retryAfterSeconds)
        return (.serviceUnavailable, all)
    }

    /// Maps each refusal to a problem that suggests a remedy: another node, a later retry, or operator action.
    package init(_ error: AcceptError) {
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
        case .noCopy(let seconds):
            self = .retryLater(
                .noCopy,
                """
                --copies is 2, and no other node keeps the second copy: send again later, or to another node; check \
                that another node runs and has room on its disk
                """,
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
