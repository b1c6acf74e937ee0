import Ports

/// One way for a series to ring: a bound of a limit, and somebody who hears of it.
struct Watch: Hashable, Comparable, Sendable {
    /// Raw values are stored.
    enum Bound: String, Sendable { case low, high, states }

    var limit: String
    var bound: Bound
    var hearer: Hearer

    static func < (one: Watch, other: Watch) -> Bool {
        (one.hearer, one.limit, one.bound.rawValue) < (other.hearer, other.limit, other.bound.rawValue)
    }
}

/// The watches of one series, each with its hours.
struct Cover: Hashable, Sendable {
    var hours: [Watch: Week] = [:]

    var isEmpty: Bool { hours.isEmpty }

    func union(_ other: Cover) -> Cover { Cover(hours: hours.merging(other.hours) { $0 == $1 ? $0 : $0.union($1) }) }

    func filter(_ isKept: (Watch) -> Bool) -> Cover { Cover(hours: hours.filter { isKept($0.key) }) }

    func subtracting(_ other: Cover) -> Cover {
        guard self != other else { return Cover() }
        var rest = Cover()
        for (watch, own) in hours where own != other.hours[watch] {
            let left = other.hours[watch].map(own.subtracting) ?? own
            if !left.isEmpty { rest.hours[watch] = left }
        }
        return rest
    }

    /// Leaves out the hours, which are slow to hash and seldom the only difference.
    func hash(into hasher: inout Hasher) { hasher.combine(hours.keys.reduce(0) { $0 &+ $1.hashValue }) }
}
