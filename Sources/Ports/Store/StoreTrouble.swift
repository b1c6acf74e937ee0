/// A store problem that needs an operator's attention although the store answers.
package struct StoreTrouble: Hashable, Sendable {
    /// The kind of problem, used as a low-cardinality metric label.
    package enum Cause: String, Sendable, CaseIterable {
        /// The database server's background jobs are failing.
        case jobs
        /// The server's licence no longer covers features that the tables use.
        case license
        /// The server, or a proxy in front of it, is outdated or poorly configured.
        case server
        /// A part of the stored data cannot be read.
        case damage
    }

    package let cause: Cause
    /// What is wrong and what to do about it, in a sentence.
    package let advice: String

    package init(_ cause: Cause, _ advice: String) {
        self.cause = cause
        self.advice = advice
    }
}
