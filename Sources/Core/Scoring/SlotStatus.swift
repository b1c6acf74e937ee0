/// What a driver asks of all slots again and again.
package struct SlotStatus: Hashable, Sendable {
    /// Whether this node's ring gives it the slot.
    package let isOwned: Bool
    package private(set) var isOpen = false
    package private(set) var awaitsRows = false
    package private(set) var isWarming = false
    package private(set) var hasWaitingCalls = false
    /// Both are 0 while the slot is not open.
    package private(set) var devicesCount = 0
    package private(set) var seriesCount = 0

    /// Whether `RollCall.states` gives its series.
    package var isLoaded: Bool { isOwned && isOpen && !awaitsRows }

    /// - Parameter slot: Unchanged. Passing it by value would copy it out of its array.
    package init(of slot: inout SlotCore) {
        isOwned = slot.holder == .me
        if let open = slot.contents.open?.glance() {
            isOpen = true
            (awaitsRows, devicesCount, seriesCount) = open
        } else if case .warming(let warming) = slot.state {
            (isWarming, awaitsRows, hasWaitingCalls) = (true, slot.awaitsRows, !warming.calls.isEmpty)
        }
    }
}

extension SlotCore.Open {
    /// It changes nothing, but a call that is not `mutating` would copy the slot.
    @inline(__always) fileprivate mutating func glance() -> (awaitsRows: Bool, devicesCount: Int, seriesCount: Int) {
        (rowsAskedAt != nil, series.devicesCount, series.count)
    }
}
