import Telemetry

/// What one entry of a list says about its sensor, and which part of that lasts.
struct EntryTraits {
    private enum Role {
        /// The entry's own name or id, which is part of its metrics' names.
        case name
        case serial, channel, port
        /// What is measured: as a number that the maker has fixed, as a word, or as a word that may mean something else.
        case code, quantity, type
        /// A code beside a bare value. Elsewhere it only numbers the readings.
        case counter
        /// A text that a person can edit.
        case caption
    }

    /// The texts of a `Sample.Probe.Mark`.
    struct Mark {
        var text: String
        var detail: String?
        var isShared = false
    }

    /// The keys whose values become part of a metric's name.
    static let sensorKeys = ["id", "sensor_id", "sensor", "name", "channel", "type"]
    /// By keys in lower case and without `_`.
    private static let roles: [String: Role] = {
        func keys(_ stems: String, _ ends: String = "id no number") -> [String] {
            stems.words.flatMap { stem in ends.words.map { stem + $0 } }
        }
        let (things, measures) = ("sensor probe device meter", "param parameter metric point tag object")
        let groups: [(Role, [String])] = [
            (.serial, "id sensor address addr mac macaddress serial sn lsid probe rom eui deveui".words),
            (.serial, keys("\(things) serial rom")),
            (.channel, "channel ch".words + keys("channel")), (.port, ["port"] + keys("port")),
            (.code, "obis register".words + keys(measures)), (.counter, keys("measurement data value")),
            (.quantity, "n key tag variable param parameter metric measurement quantity".words),
            (.quantity, keys("\(measures) measurement data value", "name")),
            (.type, "type kind".words + keys("\(things) \(measures) channel measurement data value", "type")),
            (.caption, "name label".words + keys("\(things) channel", "name")),
        ]
        return Dictionary(groups.flatMap { role, keys in keys.map { ($0, role) } }) { $1 }
    }()
    /// A number under one of these keys may be a measurement.
    private static let textKeys = Set(
        "n key label kind tag variable param parameter metric measurement quantity probe sn rom".words)
    private static let bareKeys = Set("v val data reading result measurement".words)
    /// Words that say why or how a value was sent.
    private static let occasions = Set(
        """
        report telemetry periodic regular scheduled heartbeat event change alarm alert warning normal ok int integer \
        float double
        """.words)
    /// Labels that may say how a sensor is, and not which it is.
    private static let conditions = Set("high low critical error fault".words)
    /// How the names of common quantities begin.
    private static let quantities =
        "temp hum moist press batt volt current power energy flow level light speed distance weight rssi".words

    /// All that the entry says about its sensor; nil if that is nothing.
    private(set) var description: String?
    /// The parts by which the sensor is known again when its description changes, the surest first.
    private(set) var marks: [Mark] = []
    /// The label and the port of an entry that may change either.
    private(set) var plug: (label: String, port: String)?
    /// Whether the mark is an id, which no other sensor takes over.
    private(set) var isFirm = false
    /// Whether the entry has a value whose key does not say what it is.
    let isBare: Bool
    private var traits: [(role: Role, text: String)] = []

    static func sensor(of entry: JSONTree) -> String? { sensorKeys.lazy.compactMap { entry[$0]?.shown }.first }

    private static func plain(_ key: String) -> String { key.lowercased().filter { $0 != "_" } }

    /// - Parameter isNamed: Whether the entry's metrics are named after its `sensor`.
    init(_ entry: JSONTree, isNamed: Bool) {
        let members = entry.members.map {
            (key: $0.key, plain: Self.plain($0.key), value: $0.value, digits: $0.digits)
        }
        isBare = members.contains { $0.plain.hasSuffix("value") || Self.bareKeys.contains($0.plain) }
        let first = Self.sensorKeys.first { entry[$0]?.shown != nil }
        // A tracker's scan for networks has other addresses each time.
        if first == nil, members.count == 2, entry["rssi"] != nil { return }
        for (key, plain, value, digits) in members.filter({ Self.roles[$0.plain] != nil }).sorted(by: {
            $0.key < $1.key
        }) {
            guard var role = Self.roles[plain], var text = digits ?? value.shown, !text.isEmpty,
                value.text != nil || !Self.textKeys.contains(plain), isBare || role != .counter
            else { continue }
            if key == first, role != .channel, role != .type { role = .name }
            // A number alone would pass for a position.
            if key != first, Int(text) != nil { text = "\(key)-\(text)" }
            traits.append((role, text))
        }
        let unit = isBare || members.count == 2 ? entry["unit"]?.text.map(UnitConversion.base) : nil
        let whole = (traits.map(\.text) + [unit ?? ""]).filter { !$0.isEmpty }.joined(separator: ".")
        findMarks(first: first, isNamed: isNamed)
        if marks.isEmpty, !whole.isEmpty, isNamed || isBare || unit != nil { marks = [Mark(text: Self.bounded(whole))] }
        if !marks.isEmpty { description = Self.bounded(whole) }
    }

    /// Each value of the entry carries the text, so a long one would multiply the work.
    private static func bounded(_ text: String) -> String {
        Sender.metric([text])?.text ?? String(FNV1a.hash(text), radix: 16)
    }

    private func texts(_ roles: Role...) -> [String] { traits.filter { roles.contains($0.role) }.map(\.text) }

    private static func isOccasion(_ text: String) -> Bool {
        !text.contains(where: \.isNumber) && KeyWords.words(of: text).allSatisfy(occasions.contains)
    }

    private static func isCondition(_ text: String) -> Bool { conditions.contains(text) || StateWord.isOfPair(text) }

    private static func joined(_ parts: [String]) -> String? {
        parts.isEmpty ? nil : bounded(parts.joined(separator: "."))
    }

    private static func quantity(in text: String) -> String? {
        KeyWords.words(of: text).reversed().lazy.compactMap { word in quantities.first(where: word.hasPrefix) }.first
    }

    /// A mark says which sensor it is, and what that measures.
    private mutating func findMarks(first: String?, isNamed: Bool) {
        let (name, serial, channel, port) = (texts(.name), texts(.serial), texts(.channel), texts(.port))
        let code = name.isEmpty ? texts(.code, .counter) : isBare ? texts(.code) : []
        let (id, place) = (name.isEmpty ? serial : name, channel.isEmpty ? port : channel)
        let types = texts(.type).filter { !Self.isOccasion($0) }
        var captions = texts(.caption).filter { !Self.isOccasion($0) }
        var measure = code
        if code.isEmpty {
            // Beside an id, or a value that has a name, a type is more likely the sensor's model or condition.
            let isTyped = first == "type" || id.isEmpty && (isBare || place.isEmpty)
            let words = isTyped ? types : types.filter { isBare && Self.quantity(in: $0) != nil }
            measure = (words + (isBare || id.isEmpty && place.isEmpty ? texts(.quantity) : [])).map { $0.lowercased() }
            if measure.isEmpty, isBare, name.isEmpty { measure = captions.compactMap(Self.quantity) }
        } else if place.isEmpty {
            captions = []
        }
        let labels = captions.map(StateWord.key)
        var sensors = [place.isEmpty ? labels : place]
        if !name.isEmpty {
            sensors = [name + (isBare ? channel : [])]
            let other = serial.isEmpty ? place : serial + channel
            if first == "name", !isNamed, !other.isEmpty, !isBare { sensors.append(other) }
            isFirm = sensors.count == 1
        } else if first == "channel" {
            isFirm = serial.isEmpty && (!isBare || !code.isEmpty)
        } else if !serial.isEmpty {
            // The label of a bare value may be all that says what the sensor measures.
            (sensors, isFirm) = ([serial + channel], !isBare || !code.isEmpty || labels.isEmpty)
        } else if channel.isEmpty, !port.isEmpty, captions.contains(where: { Self.quantity(in: $0) == nil }) {
            sensors = [labels, port]
        } else {
            isFirm = !code.isEmpty
        }
        let details = isFirm ? [] : id + place + labels.filter { !Self.isCondition($0) }
        marks = sensors.compactMap { sensor in
            let known = Set(sensor)
            return Self.joined(sensor + measure).map {
                Mark(text: $0, detail: Self.joined(details.filter { !known.contains($0) }))
            }
        }
        if sensors.count > 1 || sensors == [port], let label = marks.last?.detail, let port = Self.joined(place) {
            plug = (label, port)
        }
    }
}
