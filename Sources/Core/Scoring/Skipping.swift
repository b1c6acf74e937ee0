import Ports

/// Which changed series a flush leaves to a later one (docs/develop/decisions/0047).
package struct Skipping: Sendable {
    /// See `UnsavedChanges.skip`.
    private let busy: Bool
    /// Those whose newest reading is calm history. An import that goes on changes them again.
    private let imported: Bool

    package static let none = Skipping()

    package init(busy: Bool = false, imported: Bool = false) { (self.busy, self.imported) = (busy, imported) }

    /// - Returns: false if the state must be saved now.
    func skips(_ state: inout SeriesState?) -> Bool {
        (imported && state?.isCalmHistory() == true) || (busy && state?.unsaved.skip() == true)
    }
}

/// Lets the slots take turns in saving their imported states, however far each flush gets.
package struct ImportTurns: Sendable {
    /// The slot whose turn it is.
    private var next = 0
    /// How many more rows this flush may save; nil if no import is going on.
    private var room: Int?

    package init() {}

    /// - Parameter slot: The one that the flush visits first. It visits the others in their order.
    package mutating func begin(at slot: Int, room: Int?) {
        if self.room == nil { next = slot }
        self.room = room
    }

    package func skips(in slot: Int) -> Bool { room.map { $0 <= 0 || slot != next } ?? false }

    /// Call it when the flush is through with a slot.
    package mutating func note(_ rowsCount: Int, in slot: Int) {
        guard let left = room, !skips(in: slot) else { return }
        (room, next) = (left - rowsCount, (slot + 1) % Slot.count)
    }
}
