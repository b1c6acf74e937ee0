/// Finds the values whose selectors cover a series, without trying the others.
///
/// It files a selector under its metric, and then under what narrows its devices most: an id, a place, a kind, or the start
/// or end of a pattern. A search tries only the selectors that agree with the series in both.
package struct SelectorIndex<Value: Hashable & Sendable>: Hashable, Sendable {
    private struct Entry: Hashable, Sendable {
        let selector: Selector
        let value: Value
    }

    private typealias Shelves = [Facet: SplitMap<ShelfKey, [Entry]>]

    private var named = SplitMap<Metric, Shelves>()
    /// The selectors of all metrics, or of a pattern.
    private var unnamed: Shelves = [:]
    private var reachingStatesCount = 0

    package init() {}

    package var isEmpty: Bool { named.isEmpty && unnamed.isEmpty }

    package mutating func add(_ value: Value, for selector: Selector) {
        edit(selector) { $0.append(Entry(selector: selector, value: value)) }
    }

    package mutating func remove(_ value: Value, for selector: Selector) {
        edit(selector) { $0.removeAll { $0.value == value } }
    }

    private mutating func edit(_ selector: Selector, _ change: (inout [Entry]) -> Void) {
        var growth = 0
        func edit(_ shelves: inout Shelves) {
            for (facet, hash) in Facet.keys(of: selector) {
                let key = ShelfKey(hash: hash)
                var entries = shelves[facet]?.removeValue(forKey: key) ?? []
                growth -= entries.count
                change(&entries)
                growth += entries.count
                if !entries.isEmpty { shelves[facet, default: SplitMap()][key] = entries }
                if shelves[facet]?.isEmpty == true { shelves[facet] = nil }
            }
        }
        if let metrics = selector.metrics, metrics.allSatisfy(\.isLiteral) {
            for metric in metrics.map({ Metric(unchecked: $0.unescaped) }) {
                var shelves = named.removeValue(forKey: metric) ?? [:]
                edit(&shelves)
                if !shelves.isEmpty { named[metric] = shelves }
            }
        } else {
            edit(&unnamed)
        }
        if selector.reach == .states { reachingStatesCount += growth }
    }

    /// Visits the values in no order. A selector that fits by several choices or aliases may be visited for each.
    /// - Returns: How many selectors the search tried.
    @discardableResult
    package func forEach(
        covering metric: Metric, of subject: @autoclosure () -> Selector.Subject, _ visit: (Value) -> Void
    ) -> Int {
        var triedCount = 0
        func search(_ shelves: Shelves, _ subject: Selector.Subject, _ hasMetric: (Selector) -> Bool) {
            for (facet, shelf) in shelves {
                facet.forEachKey(of: subject) { key in
                    guard let entries = shelf[ShelfKey(hash: key)] else { return }
                    triedCount += entries.count
                    for entry in entries where hasMetric(entry.selector) && entry.selector.covers(subject) {
                        visit(entry.value)
                    }
                }
            }
        }
        metric.forEachName(withStates: reachingStatesCount > 0) { name, needed in
            if let shelves = named[name] { search(shelves, subject()) { $0.reach.includes(needed) } }
        }
        if !unnamed.isEmpty { search(unnamed, subject()) { $0.covers(metric) } }
        return triedCount
    }
}

/// Saves a dictionary the SipHash of what is a hash already.
private struct ShelfKey: Hashable {
    let hash: UInt64

    func _rawHashValue(seed: Int) -> Int {
        Int(truncatingIfNeeded: SeededGenerator.mixed(hash &+ UInt64(truncatingIfNeeded: seed)))
    }
}

/// A device's kind, or a part of its id or place. Its keys are hashes, and a collision only costs one more try.
private enum Facet: Hashable, Sendable {
    case nothing
    case id
    case kind
    case start(bytes: Int)
    case end(bytes: Int)
    case place(levels: Int)

    static func keys(of selector: Selector) -> [(Facet, UInt64)] {
        if let places = selector.places, selector.devices?.allSatisfy(\.isLiteral) != true {
            return places.map { (.place(levels: $0.depth), $0.key(ofLevels: $0.depth)) }
        }
        if let kind = selector.kind, selector.devices ?? [.all] == [.all] { return [(.kind, key(kind.key.utf8))] }
        return (selector.devices ?? [.all]).map { pattern in
            let (start, end) = pattern.ends
            if pattern.isLiteral { return (.id, key(start)) }
            if end.count > start.count { return (.end(bytes: end.count), key(end)) }
            return start.isEmpty ? (.nothing, 0) : (.start(bytes: start.count), key(start))
        }
    }

    func forEachKey(of subject: Selector.Subject, _ visit: (UInt64) -> Void) {
        switch self {
        case .nothing: visit(0)
        case .kind: if let kind = subject.kind { visit(Self.key(kind.key.utf8)) }
        case .place(let levels): visit((subject.place ?? .whole).key(ofLevels: levels))
        case .id, .start, .end:
            visit(key(ofName: subject.device.text))
            for alias in subject.aliases { visit(key(ofName: alias)) }
        }
    }

    private func key(ofName name: String) -> UInt64 {
        var name = name
        return name.withUTF8 { bytes in
            switch self {
            case .start(let count): Self.key(bytes.prefix(count))
            case .end(let count): Self.key(bytes.suffix(count))
            default: Self.key(bytes)
            }
        }
    }

    private static func key(_ bytes: some Sequence<UInt8>) -> UInt64 {
        var hash = FNV1a()
        hash.combine(bytes)
        return hash.value
    }
}
