import Telemetry

/// The newest fact of each key. Copies share all but the parts that changed.
package struct FactTable: Sendable {
    private var kinds: [String: Kind] = [:]
    /// The sum of the facts' digests.
    package var digest: Int64 { kinds.values.reduce(0) { $0 &+ $1.digest } }

    package init() {}

    package subscript(key: FactKey) -> Fact? { kinds[key.kind]?.facts[DeviceID(unchecked: key.subject)]?[key] }

    package func count(of kind: String) -> (present: Int, removed: Int) { kinds[kind]?.count ?? (0, 0) }

    /// All lists include the removed facts, and have no order.
    package var all: [Fact] { Self.facts(of: Array(kinds.values)) }
    package func all(of kind: String) -> [Fact] { kinds[kind].map { Self.facts(of: [$0]) } ?? [] }

    private static func facts(of kinds: [Kind]) -> [Fact] {
        var all: [Fact] = []
        all.reserveCapacity(kinds.reduce(0) { $0 + $1.count.present + $1.count.removed })
        for kind in kinds {
            for (_, own) in kind.facts { all += own.values }
        }
        return all
    }

    package func all(of kind: String, about subject: String) -> [Fact] {
        kinds[kind]?.facts[DeviceID(unchecked: subject)].map { Array($0.values) } ?? []
    }

    package func lacking(_ facts: [Fact]) -> [Fact] { facts.filter { $0.outdates(self[$0.key]) } }

    /// - Returns: The facts that were news.
    @discardableResult
    package mutating func merge(_ facts: [Fact]) -> [Fact] {
        var news: [Fact] = []
        news.reserveCapacity(facts.count)
        for fact in facts where kinds[fact.key.kind, default: Kind()].merge(fact) { news.append(fact) }
        return news
    }

    package mutating func forgetRemoved(of kind: String) {
        for fact in all(of: kind) where fact.value.isRemoved { kinds[kind]?.forget(fact) }
    }
}

/// The facts of one kind, by their subjects.
private struct Kind: Sendable {
    private(set) var facts = DeviceMap<[FactKey: Fact]>()
    private(set) var count = (present: 0, removed: 0)
    private(set) var digest: Int64 = 0

    /// - Returns: Whether the fact was news.
    mutating func merge(_ fact: Fact) -> Bool {
        let subject = DeviceID(unchecked: fact.key.subject)
        // Most subjects are devices with a name and a place, and a dictionary that grows hashes its keys again.
        let (old, isNews): (Fact?, Bool) = facts.update(subject, default: .init(minimumCapacity: 2)) {
            let old = $0[fact.key]
            guard fact.outdates(old) else { return (old, false) }
            $0[fact.key] = fact
            return (old, true)
        }
        guard isNews else { return false }
        if let old { count(old, times: -1) }
        count(fact, times: 1)
        return true
    }

    mutating func forget(_ fact: Fact) {
        let subject = DeviceID(unchecked: fact.key.subject)
        facts.update(subject, default: [:]) { $0[fact.key] = nil }
        if facts[subject]?.isEmpty == true { facts[subject] = nil }
        count(fact, times: -1)
    }

    private mutating func count(_ fact: Fact, times: Int) {
        digest &+= Int64(times) * fact.digest
        if fact.value.isRemoved { count.removed += times } else { count.present += times }
    }
}
