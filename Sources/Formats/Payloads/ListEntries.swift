import Telemetry

/// Tells the entries of one list apart, whatever their positions are.
struct ListEntries {
    /// What stands for an entry in place of its position.
    struct Identity {
        let text: String
        let isLabelled: Bool
        let isFirm: Bool
        let marks: [EntryTraits.Mark]
        let portCounts: [String: Int]
    }

    /// The entries that have one key: the first and the last position, and a hash of who stands where after the first.
    struct Column {
        let first: Int
        var last = 0
        var digest: UInt64 = 0
    }

    /// The names of the entries in their metrics, if each has its own.
    let names: [String]?
    /// The names that no other entry has.
    let ownNames: [String?]
    let traits: [EntryTraits]
    private(set) var columns: [String: Column] = [:]
    /// How many entries have each key, by their description, and how many of them were visited.
    private var keyCounts: [[String?]: (all: Int, visited: Int)] = [:]
    /// How many entries have each key, by their marks.
    private var markCounts: [[String]: Int] = [:]
    private let portCounts: [String: Int]
    private let isLog: Bool

    /// - Parameters:
    ///   - isLog: Whether the entries are past readings of one time. Equal ones are then of one sensor.
    ///   - times: The entries' own times, which show whether a name that comes twice is one sensor.
    init(_ items: [JSONTree], isLog: Bool = false, times: [Instant?] = []) {
        let sensors = items.map(EntryTraits.sensor)
        let counts = Dictionary(sensors.compactMap { $0.map { ($0, 1) } }, uniquingKeysWith: +)
        let hasRepeats = counts.count < items.count && !sensors.contains(nil) && Self.areRepeats(items, at: times)
        let isNamed = counts.count == items.count || hasRepeats
        self.isLog = isLog || hasRepeats
        names = isNamed ? sensors.compactMap(\.self) : nil
        ownNames = sensors.map { $0.flatMap { counts[$0] == 1 ? $0 : nil } }
        traits = zip(items, sensors).map { EntryTraits($0, isNamed: isNamed || isLog && $1 != nil) }
        portCounts = Dictionary(grouping: traits.compactMap(\.plug), by: \.label).mapValues {
            Set($0.map(\.port)).count
        }
        for (index, (item, own)) in zip(items, traits).enumerated() {
            for member in item.members {
                keyCounts[[own.description, member.key], default: (0, 0)].all += 1
                for mark in own.marks { markCounts[[mark.text, member.key], default: 0] += 1 }
                var column = columns[member.key] ?? Column(first: index)
                column.last = index
                column.digest = FNV1a.hash(
                    own.marks.last?.text ?? "", seed: column.digest &* 31 &+ UInt64(index - column.first))
                columns[member.key] = column
            }
        }
    }

    /// Whether the entries that share a name are readings of one sensor at several times.
    private static func areRepeats(_ items: [JSONTree], at times: [Instant?]) -> Bool {
        let groups = Dictionary(grouping: zip(items, times)) { EntryTraits.sensor(of: $0.0) }.values
        return !groups.isEmpty
            && groups.filter { $0.count > 1 }.allSatisfy { group in
                let (entries, times) = (Set(group.map(\.0)), Set(group.map(\.1)))
                return !times.contains(nil) && (times.count > 1 || entries.count == 1)
                    && Set(entries.map { EntryTraits($0, isNamed: true).description }).count == 1
            }
    }

    /// Whether no two entries could be taken for each other.
    var areDistinct: Bool { keyCounts.values.allSatisfy { $0.all == 1 } && markCounts.values.allSatisfy { $0 == 1 } }

    /// Call this for each key of each entry, in their order.
    mutating func identify(_ key: String, at index: Int) -> Identity {
        let own = traits[index]
        keyCounts[[own.description, key]]?.visited += 1
        let (all, visited) = keyCounts[[own.description, key]] ?? (1, 1)
        let (text, isSingle) = (own.description ?? "entry", all == 1 || isLog)
        let marks = own.marks.map {
            EntryTraits.Mark(
                text: isSingle || visited == 1 ? $0.text : "\($0.text)~\(visited)", detail: $0.detail,
                isShared: markCounts[[$0.text, key]] != all)
        }
        return Identity(
            text: isSingle ? text : "\(text)-\(visited)-of-\(all)", isLabelled: own.description != nil,
            isFirm: own.isFirm && isSingle, marks: marks, portCounts: portCounts)
    }
}
