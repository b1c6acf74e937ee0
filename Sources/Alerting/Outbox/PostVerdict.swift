package import Ports

/// What a receiver's answer means for a delivery. No refusal is final: a proxy restarts, and a token is renewed.
package enum PostVerdict: Hashable, Sendable {
    case delivered
    /// Retry. `after` is the delay that the receiver requested, if any, in microseconds.
    case again(reason: String, after: Int64?)

    package init(_ answer: PostAnswer) {
        switch answer {
        case .unanswered(let reason), .withheld(let reason), .undelivered(let reason):
            self = .again(reason: reason, after: nil)
        case .answered(200..<300, _, _), .queued: self = .delivered
        case .answered(let status, _, _) where (300..<400).contains(status):
            self = .again(
                reason: "answered \(status), and redirects are not followed: a secret must not travel elsewhere; "
                    + "give the address that it leads to", after: nil)
        case .answered(let status, let retryAfter, let words):
            self = .again(
                reason: "answered \(status)" + (words.isEmpty ? "" : ": \(words)"),
                after: status == 429 || status == 503 ? retryAfter : nil)
        }
    }
}
