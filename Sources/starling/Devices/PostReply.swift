package import Formats

/// A `PostOutcome` with the details that a sender needs if it must not lose a reading.
package struct PostReply: Hashable, Sendable {
    package let outcome: PostOutcome
    /// nil if the server did not answer.
    package let status: Int?
    package let retry: RetryPoint?

    package init(_ outcome: PostOutcome, status: Int?, retry: RetryPoint? = nil) {
        self.outcome = outcome
        self.status = status
        self.retry = retry
    }
}
