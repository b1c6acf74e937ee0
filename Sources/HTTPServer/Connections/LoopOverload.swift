package import NIOCore

/// Decides when an event loop refuses readings because they queue in its sockets, where the node cannot see them.
///
/// As in CoDel, only a delay that lasts is an overload. A frozen process is not one, and neither is a slow machine with
/// few clients.
package struct LoopOverload {
    /// The longest that a request may have waited during an overload.
    static let waitMax = TimeAmount.milliseconds(50)
    /// An overload begins when requests have waited longer than that for this long.
    static let lasting = TimeAmount.milliseconds(300)
    /// It ends this long after its last refusal.
    static let remembered = TimeAmount.seconds(2)
    /// Waits count only if the loop has this many posts to serve in one iteration.
    static let requestsMin = 64

    private var late: ClosedRange<NIODeadline>?
    private var refusedAt: NIODeadline?

    package init() {}

    /// - Parameter requests: How many posts the loop's current or previous iteration has served.
    package mutating func refuses(waited: TimeAmount, among requests: Int, at now: NIODeadline) -> Bool {
        guard waited > Self.waitMax, requests >= Self.requestsMin else {
            late = nil
            return false
        }
        // A long gap between two requests means that the process stood still.
        let since = late.flatMap { now - $0.upperBound < Self.lasting ? $0.lowerBound : nil } ?? now
        late = min(since, now)...now
        guard now - since >= Self.lasting || refusedAt.map({ now - $0 < Self.remembered }) == true else { return false }
        refusedAt = now
        return true
    }
}
