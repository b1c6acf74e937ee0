import Telemetry

/// Tells the entries of one list apart, whatever their positions are.
struct ListEntries {
    /// The keys whose values become part of a metric's name.
    static let sensorKeys = ["id", "sensor_id", "sensor", "name", "channel", "type"]
    /// More keys that say what an entry measures, in lower case and without `_`.
    private static let labelKeys = Set(
        "id name type sensor channel ch port address addr mac serial obis register".words
            + "measurement sensor channel probe param parameter data value metric point tag object device meter".words
            .flatMap { stem in "id name type no number".words.map { stem + $0 } })
    /// These do so only with a text, because a number there may be a measurement.
    private static let textKeys = Set(
        "n key label kind tag variable param parameter metric measurement quantity probe".words)
    /// These say what a bare value is. Beside values with names of their own, they only number the readings.
    private static let counterKeys = Set(
        "measurement data value".words.flatMap { stem in "id no number".words.map { stem + $0 } })
    private static let bareKeys = Set("v val data reading result measurement".words)

    /// The names of the entries in their metrics, if each has its own.
    let names: [String]?
    private let labels: [String?]
    private var labelCounts: [String: Int] = [:]
    /// How many entries have each key, by their label, and how many of them were visited.
    private var keyCounts: [[String?]: (all: Int, visited: Int)] = [:]
    /// The position of each entry among those that the same keys label.
    private(set) var ranks: [Int] = []

    init(_ items: [JSONTree]) {
        let sensors = items.map(Self.sensor)
        let counts = Dictionary(sensors.compactMap { $0.map { ($0, 1) } }, uniquingKeysWith: +)
        names = counts.count == items.count ? sensors.compactMap(\.self) : nil
        let unitsDiffer = Set(items.compactMap { $0["unit"]?.text }).count > 1
        labels = zip(items, sensors).map { item, sensor in
            Self.label(of: item, isNameShared: sensor.flatMap { counts[$0] } != 1)
                ?? (unitsDiffer ? item["unit"]?.text : nil)
        }
        var kinds: [Set<String>: Int] = [:]
        for (item, label) in zip(items, labels) {
            let kind = Set(item.members.filter(Self.isLabel).map(\.key))
            ranks.append(kinds[kind, default: 0])
            kinds[kind, default: 0] += 1
            if let label { labelCounts[label, default: 0] += 1 }
            for member in item.members { keyCounts[[label, member.key], default: (0, 0)].all += 1 }
        }
    }

    static func sensor(of entry: JSONTree) -> String? { sensorKeys.lazy.compactMap { entry[$0]?.shown }.first }

    /// All that the entry says about what it measures. Beside a sensor's own name, `type` says what happened.
    static func label(of entry: JSONTree, isNameShared: Bool) -> String? {
        let first = sensorKeys.first { entry[$0]?.shown != nil }
        let hasValue = entry.members.contains { $0.key.lowercased().hasSuffix("value") }
        if let first, !isNameShared, first != "type", first != "channel" || !hasValue { return entry[first]?.shown }
        // A tracker's scan for networks has other addresses each time.
        if first == nil, entry.members.count == 2, entry["rssi"] != nil { return nil }
        let isBare = hasValue || entry.members.contains { bareKeys.contains(plain($0.key)) }
        let more = entry.members.filter {
            $0.key != first && isLabel($0) && (isBare || !counterKeys.contains(plain($0.key)))
        }
        let parts = ([sensor(of: entry)] + more.sorted { $0.key < $1.key }.map(\.value.shown)).compactMap(\.self)
        return parts.isEmpty ? nil : parts.joined(separator: ".")
    }

    private static func plain(_ key: String) -> String { key.lowercased().filter { $0 != "_" } }

    private static func isLabel(_ member: JSONTree.Member) -> Bool {
        let key = plain(member.key)
        return labelKeys.contains(key) || textKeys.contains(key) && member.value.text != nil
    }

    /// Whether no two entries could be taken for each other.
    var areDistinct: Bool {
        labelCounts.values.allSatisfy { $0 == 1 } && keyCounts.values.allSatisfy { $0.all == 1 }
    }

    /// Call this for each key of each entry, in their order.
    /// - Returns: What stands for the entry in place of its position, and whether that is a label of its own.
    mutating func identify(_ key: String, at index: Int) -> (identity: String, isLabelled: Bool) {
        let label = labels[index]
        if let label, labelCounts[label] == 1 { return (label, true) }
        keyCounts[[label, key]]?.visited += 1
        let (all, visited) = keyCounts[[label, key]] ?? (1, 1)
        return (all == 1 ? label ?? "entry" : "\(label ?? "entry")-\(visited)-of-\(all)", false)
    }
}
