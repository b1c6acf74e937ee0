import Plant
package import Ports
import Synchronization

/// A store of the plant in memory. A test can take its content and put it back, as a backup does.
package final class MemoryPlant: PlantStore {
    package struct Content: Sendable {
        package fileprivate(set) var facts = FactTable()
        fileprivate var head = PlantHead()
        fileprivate var writes: [PlantParcel] = []

        package init() {}

        fileprivate mutating func write(_ parcel: PlantParcel) {
            guard !parcel.isEmpty else { return }
            facts.merge(parcel.facts)
            if parcel.facts.contains(where: { $0.key == .sweep }) { facts.forgetRemoved(of: NameEntry.kind) }
            writes.append(parcel)
            (head.sequence, head.digest) = (Int64(writes.count), facts.digest)
            head.clock = parcel.changes.reduce(head.clock) { max($0, $1.id) }
        }
    }

    /// In a tuple, each access would wrap the closure once more.
    private struct State {
        var content = Content()
        var failure: @Sendable () -> StoreError? = { nil }
    }

    private let state = Mutex(State())

    package init() {}

    package var content: Content {
        get { state.withLock { $0.content } }
        set { state.withLock { $0.content = newValue } }
    }

    /// Calls fail while this gives an error.
    package func fail(with failure: @escaping @Sendable () -> StoreError?) { state.withLock { $0.failure = failure } }

    package var isReachable: Bool { state.withLock { $0.failure }() == nil }

    private func access<Value: Sendable>(_ body: (inout Content) -> Value) throws(StoreError) -> Value {
        if let error = state.withLock({ $0.failure })() { throw error }
        return state.withLock { body(&$0.content) }
    }

    package func news(after sequence: Int64) throws(StoreError) -> (PlantHead, PlantParcel) {
        try access { content in
            let writes = content.writes.dropFirst(Int(sequence))
            let facts = writes.flatMap(\.facts).filter { content.facts[$0.key] == $0 }
            return (content.head, PlantParcel(facts, changes: writes.flatMap(\.changes)))
        }
    }

    package func commit(_ parcel: PlantParcel, at clock: Int64, replacing: Int64) throws(StoreError) -> PlantHead? {
        try access { content in
            let found = parcel.facts.reduce(0) { $0 + (content.facts[$1.key]?.digest ?? 0) }
            guard content.head.clock == clock, found == replacing else { return nil }
            content.write(parcel)
            return content.head
        }
    }

    package func merge(_ parcel: PlantParcel) throws(StoreError) {
        try access { content in
            let known = Set(content.writes.flatMap(\.changes).map(\.id))
            content.write(
                PlantParcel(
                    content.facts.lacking(parcel.facts), changes: parcel.changes.filter { !known.contains($0.id) }))
        }
    }

    package func changes(_ query: ChangeQuery) throws(StoreError) -> [PlantChange] {
        var all = try access { $0.writes.flatMap(\.changes) }.filter { query.ids.contains($0.id) }
        for index in all.indices { all[index].edits.removeAll { query.subjects?.contains($0.key.subject) == false } }
        return Array(all.filter { !$0.edits.isEmpty }.sorted { $0.id > $1.id }.prefix(query.limit))
    }
}
