/// What it means when a meter's total goes down. The detector and the sums both ask it.
package enum TotalDrop: Sendable {
    /// An error of rounding: the total has stayed the same.
    case dip
    /// The meter counts up from 0 again.
    case reset
    /// Another meter has taken over, or this one runs backwards.
    case fall

    /// A total that drops below this part of itself was reset.
    private static let resetPart = 0.25

    /// - Parameter rounding: The largest drop that the reader takes for a dip.
    /// - Returns: nil if the total has not gone down.
    package init?(from last: Double, to value: Double, rounding: Double) {
        guard value < last else { return nil }
        if value >= 0, value < Self.resetPart * last {
            self = .reset
        } else {
            self = last - value <= rounding && value / last > Self.resetPart ? .dip : .fall
        }
    }
}
