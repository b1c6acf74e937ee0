import Telemetry

/// Numbers the distinct names of a body from 0, by their bytes: a name seen before costs a hash and a comparison, and
/// no `String`.
struct NameTable {
    private struct Entry {
        let start: Int
        let count: Int
    }

    private var places = OpenTable(reserving: 0)
    private var entries: [Entry] = []
    private var bytes: [UInt8] = []

    private static let nameBytesUsual = 16

    mutating func reserve(_ count: Int) {
        entries.reserveCapacity(count)
        bytes.reserveCapacity(count * Self.nameBytesUsual)
        places = OpenTable(reserving: count)
    }

    /// The number of `name`, nil if it is new. `hash` is `NameHash` of it.
    func index(of name: UnsafeRawBufferPointer, hash: UInt64) -> Int? {
        places.find(hash) { isName($0, equalTo: name) }
    }

    func isName(_ index: Int, equalTo name: UnsafeRawBufferPointer) -> Bool {
        let entry = entries[index]
        guard entry.count == name.count else { return false }
        return bytes.withUnsafeBytes { bytes in
            Self.isEqual(UnsafeRawBufferPointer(rebasing: bytes[entry.start..<entry.start + entry.count]), name)
        }
    }

    /// Adds a name that `index(of:)` did not find.
    mutating func add(_ name: UnsafeRawBufferPointer, hash: UInt64) {
        entries.append(Entry(start: bytes.count, count: name.count))
        bytes.append(contentsOf: name)
        places.insert(entries.count - 1, hash: hash)
    }

    /// The number of `name`, which is added if it is new.
    mutating func number(of name: UnsafeRawBufferPointer, hash: UInt64) -> Int {
        if let known = index(of: name, hash: hash) { return known }
        add(name, hash: hash)
        return entries.count - 1
    }

    /// - Precondition: both are equally long.
    static func isEqual(_ lhs: UnsafeRawBufferPointer, _ rhs: UnsafeRawBufferPointer) -> Bool {
        var offset = 0
        while offset + 8 <= rhs.count {
            let words = (
                lhs.loadUnaligned(fromByteOffset: offset, as: UInt64.self),
                rhs.loadUnaligned(fromByteOffset: offset, as: UInt64.self)
            )
            guard words.0 == words.1 else { return false }
            offset += 8
        }
        while offset < rhs.count {
            guard lhs[offset] == rhs[offset] else { return false }
            offset += 1
        }
        return true
    }
}

/// Numbers the distinct pairs of a body, such as (device, metric), from 0.
struct PairTable {
    private var places = OpenTable(reserving: 0)
    private var pairs: [UInt64] = []
    /// The earliest pair of each first member. Only later pairs are hashed, since many devices have one metric.
    private var earliest: [Int] = []
    private static let none = -1
    private let secret: UInt64

    init(secret: UInt64, reserving count: Int) {
        self.secret = secret
        pairs.reserveCapacity(count)
        earliest.reserveCapacity(count)
    }

    /// The number of the pair; nil if it is new.
    func known(_ first: Int, _ second: Int) -> Int? {
        guard first < earliest.count, earliest[first] != Self.none else { return nil }
        let pair = Self.pair(first, second)
        if pairs[earliest[first]] == pair { return earliest[first] }
        return places.find(SeededGenerator.mixed(pair ^ secret)) { pairs[$0] == pair }
    }

    /// Adds a pair that is not known, and numbers it.
    mutating func add(_ first: Int, _ second: Int) -> Int {
        let pair = Self.pair(first, second)
        pairs.append(pair)
        while earliest.count <= first { earliest.append(Self.none) }
        guard earliest[first] != Self.none else {
            earliest[first] = pairs.count - 1
            return pairs.count - 1
        }
        places.insert(pairs.count - 1, hash: SeededGenerator.mixed(pair ^ secret))
        return pairs.count - 1
    }

    private static func pair(_ first: Int, _ second: Int) -> UInt64 {
        UInt64(truncatingIfNeeded: first) << 32 | UInt64(truncatingIfNeeded: second)
    }
}
