import Ports

/// Bounds the readings that the next owner must replay. Slots take turns to be saved early, which also spreads the writes.
package struct TrailBudget: Sendable {
    /// The readings in each slot's trails at the last flush.
    private var counts = [Int](repeating: 0, count: Slot.count)
    private var total = 0
    private var next = 0

    package init() {}

    package mutating func note(_ count: Int, in slot: Int) { total += count - exchange(&counts[slot], with: count) }

    /// The slots whose states the next flush must save.
    package mutating func takeDue(totalMax: Int) -> Set<Int> {
        var due: Set<Int> = []
        while total > totalMax {
            due.insert(next)
            note(0, in: next)
            next = (next + 1) % counts.count
        }
        return due
    }
}
