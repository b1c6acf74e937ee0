/// An operator's feedback on a device's behaviour. Raw values are on the wire: never renumber.
package enum OperatorFeedback: UInt8, Hashable, Sendable, CaseIterable {
    /// Accepts the current behaviour as normal.
    case accept = 0
    /// Undoes an earlier acceptance.
    case reopen = 1
    /// Discards the learned baseline because the device was replaced or moved.
    case relearn = 2

    /// The result of applying feedback. Of several outcomes, the greatest is reported.
    package enum Outcome: UInt8, Comparable, Sendable, CaseIterable {
        /// The feedback applied to nothing.
        case nothing = 0
        // 1 is taken: 0.2 sent it.
        case done = 2

        package static func < (lhs: Self, rhs: Self) -> Bool { lhs.rawValue < rhs.rawValue }
    }
}
