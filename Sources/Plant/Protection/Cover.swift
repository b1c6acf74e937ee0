import Telemetry

/// One way for a series to ring: a bound of a limit, and somebody who hears of it.
struct Watch: Hashable, Comparable, Sendable {
    /// Raw values are stored.
    enum Bound: String, Sendable { case low, high, states }

    var limit: String
    var bound: Bound
    var hearer: Hearer

    static func < (one: Watch, other: Watch) -> Bool {
        guard one.hearer == other.hearer else { return one.hearer < other.hearer }
        return one.limit == other.limit ? one.bound.rawValue < other.bound.rawValue : one.limit < other.limit
    }
}

/// The watches of one series, each with its hours.
struct Cover: Hashable, Sendable {
    struct Part: Hashable, Sendable {
        let watch: Watch
        var hours: Week
    }

    /// Many series share a cover, and each looks it up in a `Memo`.
    private var digest = 0
    /// In the order of their watches, with one for each.
    private(set) var parts: [Part] = []

    init() {}

    init(_ given: [Part]) {
        guard !given.isEmpty else { return }
        if given.indices.dropFirst().allSatisfy({ given[$0 - 1].watch < given[$0].watch }) {
            parts = given
        } else {
            let hours = Dictionary(given.map { ($0.watch, $0.hours) }) { $0.union($1) }
            parts = hours.sorted { $0.key < $1.key }.map { Part(watch: $0.key, hours: $0.value) }
        }
        digest = parts.hashValue
    }

    var isEmpty: Bool { parts.isEmpty }

    func union(_ other: Cover) -> Cover {
        guard !isEmpty else { return other }
        return other.subtracting(self).isEmpty ? self : Cover(parts + other.parts)
    }

    func filter(_ isKept: (Watch) -> Bool) -> Cover {
        parts.allSatisfy { isKept($0.watch) } ? self : Cover(parts.filter { isKept($0.watch) })
    }

    func subtracting(_ other: Cover) -> Cover {
        var (rest, theirs) = ([Part](), other.parts[...])
        for var part in parts {
            theirs = theirs.drop { $0.watch < part.watch }
            if let same = theirs.first, same.watch == part.watch { part.hours = part.hours.subtracting(same.hours) }
            if !part.hours.isEmpty { rest.append(part) }
        }
        return Cover(rest)
    }

    func hash(into hasher: inout Hasher) { hasher.combine(digest) }
}
