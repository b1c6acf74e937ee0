package import Telemetry

/// One line in the plant's history. Its edits apply together or not at all.
package struct PlantChange: Sendable {
    /// A logical clock: a change has a higher id than all that its author's store had.
    package typealias ID = Int64

    /// Neither value has its secret.
    package struct Edit: Sendable {
        package let key: FactKey
        package let old: FactValue
        package let new: FactValue

        package init(_ key: FactKey, from old: FactValue, to new: FactValue) {
            (self.key, self.old, self.new) = (key, old, new)
        }
    }

    package let id: ID
    package let at: Instant
    /// From when it holds.
    package var since: Instant
    package let by: String
    /// Words for people. No code reads them.
    package var reason = ""
    package var undoes: ID?
    package var edits: [Edit] = []
    /// How many edits `ChangeQuery.namesMax` has left out.
    package var unreadCount = 0

    package init(_ id: ID, at: Instant, by: String) { (self.id, self.at, since, self.by) = (id, at, at, by) }

    private static let saltBits: Int64 = 10

    /// - Parameters:
    ///   - tick: The time in microseconds, unless an earlier change has a later one.
    ///   - salt: A random number, which tells apart changes that did not know of each other.
    package static func id(at tick: Int64, salt: Int64 = 0) -> ID {
        min(max(0, tick), .max >> saltBits) << saltBits | salt & (1 << saltBits - 1)
    }

    package static func tick(of id: ID) -> Int64 { id >> saltBits }
}

package struct ChangeQuery: Sendable {
    package var ids: ClosedRange<PlantChange.ID> = 0 ... .max
    /// Selects the changes that edit one of these, and of each only those edits.
    package var subjects: [String]?
    /// Without `subjects`, the store may leave out the edits of names after so many of a change. A sheet has very many.
    package var namesMax = Int.max
    package var limit: Int

    package init(limit: Int) { self.limit = limit }
}
