package import Telemetry

/// A node's row in the store. It advances only in a store that has all which the node saw (docs/develop/decisions/0060).
package struct StoreMark: Hashable, Sendable {
    package var count: Int64
    /// When the mark last advanced.
    package var time: Instant
    /// Since when the node has used this store without a step back.
    package var since: Instant
    /// The node's readings that steps back have lost for good.
    package var lost: UInt64
    /// The last step back that the node has told.
    package var step: StepBack?

    package init(count: Int64, time: Instant, since: Instant, lost: UInt64) {
        (self.count, self.time, self.since, self.lost) = (count, time, since, lost)
    }
}

/// What a node last saw in its store.
package struct StoreSight: Hashable, Sendable {
    package var node = ""
    /// The count of the node's mark; 0 until it has one.
    package var count: Int64 = 0
    package var log = LogID(high: 0, low: 0)
    package var position = LogPosition.start

    package init() {}

    package func isContinued(by view: StoreView) -> Bool {
        (view.marks[node]?.count ?? 0) >= count && (view.positions[log] ?? .start) >= position
    }
}

/// What the store holds now.
package struct StoreView: Hashable, Sendable {
    package let flock: FlockID
    package var marks: [String: StoreMark] = [:]
    package var positions: [LogID: LogPosition] = [:]

    package init(flock: FlockID) { self.flock = flock }
}

/// Lets a node notice and repair a step back of its store.
package protocol ContinuityStore: Sendable {
    /// Gives access to what transactions must find. Performs no I/O.
    @discardableResult
    func withSight(_ change: (inout StoreSight) -> Void) -> StoreSight

    /// While there is a reason, every call of the store fails with it, except those that read and write marks.
    func shut(because reason: String?)

    func forgetCaches()

    func view(of logs: Set<LogID>) async throws(StoreError) -> StoreView

    /// Makes or advances this node's mark, as each write of a setting does.
    func advanceMark() async throws(StoreError)

    /// Writes this node's mark, provided that its count in the store is still `old`.
    func put(_ mark: StoreMark, replacing old: Int64?) async throws(StoreError) -> Bool

    /// Adds the step to this node's mark, where the other nodes see it.
    func show(_ step: StepBack) async throws(StoreError)

    /// The newest finished deeds from this id on that fit the limits of `Deed`, unless they are the `known` ones.
    /// - Returns: also the id before which no deed fits.
    func deeds(from first: Deed.ID, unless known: Set<Deed.ID>) async throws(StoreError) -> (
        ids: Set<Deed.ID>, first: Deed.ID
    )?
    func deed(_ id: Deed.ID) async throws(StoreError) -> Deed?

    /// From now on, commits leave out what the erasure covers.
    func begin(_ erasure: Erasure) async throws(StoreError)

    /// - Throws: if the store has stepped back to before `begin`.
    func finish(_ erasure: Erasure) async throws(StoreError)

    /// Repeats the deed, unless the store has it as finished. Several nodes may do so at once.
    func redo(_ deed: Deed) async throws(StoreError)
}

/// The part of a node that remembers what the store must hold.
package protocol StoreWitness: Sendable {
    /// Returns once the node would notice the loss of its writes so far, even after a crash.
    func save() async

    /// Remembers a deed that the store has as finished.
    func keep(_ deed: Deed) async

    /// For how many microseconds the ledgers of running nodes have shown all that the store lacks. Negative just after a step back.
    func calmFor() async throws(StoreError) -> Int64
}
