/// A `PostOutcome` with the details that a sender needs if it must not lose a reading.
package struct PostReply: Hashable, Sendable {
    /// The place at which a rate limit began to refuse the messages of an accepted body.
    package struct Limit: Hashable, Sendable {
        private static let secondsMax: Int64 = 3600

        package let message: Int
        /// The errors of earlier messages, which are final.
        package let rejectedBefore: Int
        package let waitMicroseconds: Int64

        /// A 202 has no `Retry-After`. The reasons of its errors end with "send it again in 3 s" instead.
        package init?(errors: [(message: Int, reason: String)]) {
            guard let first = errors.firstIndex(where: { $0.reason.contains("send it again in ") }) else { return nil }
            let seconds = errors[first].reason.split(separator: " ").dropLast().last.flatMap { Int64($0) } ?? 1
            message = errors[first].message
            rejectedBefore = first
            waitMicroseconds = min(max(1, seconds), Self.secondsMax) * 1_000_000
        }
    }

    package let outcome: PostOutcome
    /// nil if the server did not answer.
    package let status: Int?
    package let limit: Limit?

    package init(_ outcome: PostOutcome, status: Int?, limit: Limit? = nil) {
        self.outcome = outcome
        self.status = status
        self.limit = limit
    }
}
