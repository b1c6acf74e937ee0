import Telemetry

/// The newest fact of each key. Copies share all but the parts that changed.
package struct FactTable: Sendable {
    private var kinds: [String: DeviceMap<[FactKey: Fact]>] = [:]
    private var counts: [String: (present: Int, removed: Int)] = [:]
    /// The sum of the facts' digests.
    package private(set) var digest: Int64 = 0

    package init() {}

    package subscript(key: FactKey) -> Fact? { kinds[key.kind]?[DeviceID(unchecked: key.subject)]?[key] }

    package func count(of kind: String) -> (present: Int, removed: Int) { counts[kind] ?? (0, 0) }

    /// All lists include the removed facts, and have no order.
    package var all: [Fact] { kinds.keys.flatMap(all(of:)) }
    package func all(of kind: String) -> [Fact] { kinds[kind]?.flatMap(\.value.values) ?? [] }

    package func all(of kind: String, about subject: String) -> [Fact] {
        kinds[kind]?[DeviceID(unchecked: subject)].map { Array($0.values) } ?? []
    }

    package func lacking(_ facts: [Fact]) -> [Fact] { facts.filter { $0.outdates(self[$0.key]) } }

    /// - Returns: The facts that were news.
    @discardableResult
    package mutating func merge(_ facts: [Fact]) -> [Fact] {
        facts.filter { fact in
            guard fact.outdates(self[fact.key]) else { return false }
            set(fact.key, to: fact)
            return true
        }
    }

    package mutating func forgetRemoved(of kind: String) {
        for fact in all(of: kind) where fact.value.isRemoved { set(fact.key, to: nil) }
    }

    private mutating func set(_ key: FactKey, to fact: Fact?) {
        let subject = DeviceID(unchecked: key.subject)
        var own = kinds[key.kind]?.removeValue(forKey: subject) ?? [:]
        if let old = exchange(&own[key], with: fact) { count(old, times: -1) }
        if let fact { count(fact, times: 1) }
        if !own.isEmpty { kinds[key.kind, default: DeviceMap()][subject] = own }
    }

    private mutating func count(_ fact: Fact, times: Int) {
        digest &+= Int64(times) * fact.digest
        let (present, removed) = count(of: fact.key.kind)
        counts[fact.key.kind] = fact.value.isRemoved ? (present, removed + times) : (present + times, removed)
    }
}
