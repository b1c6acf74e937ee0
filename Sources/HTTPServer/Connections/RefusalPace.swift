package import NIOCore

/// Spaces out an event loop's answers of overload. A refused client asks again once it has its answer, so thousands of them
/// would otherwise spend the node's time on refusals (docs/develop/decisions/0024).
package struct RefusalPace {
    /// A refusal costs about a fiftieth of this.
    private static let spacing = TimeAmount.milliseconds(2)
    /// A sender that gives up before its answer never learns when to come back.
    private static let pauseMax = TimeAmount.seconds(2)

    private var lastDue = NIODeadline.distantPast

    package init() {}

    /// - Returns: How long the answer to a request that is refused now must wait.
    package mutating func pause(at now: NIODeadline) -> TimeAmount {
        lastDue = min(max(now + HTTPLimits.busyPause, lastDue + Self.spacing), now + Self.pauseMax)
        return lastDue - now
    }
}
