import Telemetry

/// Visits every value of a payload, and names it by its sender's rules.
struct PayloadWalk {
    /// Where a value is, and what the objects around it say.
    private struct Spot {
        var path: [String] = []
        /// The path with the positions in lists, where that differs.
        var formerPath: [String]?
        var time: Instant?
        /// The serial number of the sensor whose object holds the value.
        var serial: String?
        /// The unit that stands beside a `value`.
        var unit: String?
        var entry: EntryPaths?

        var asList: EntryPaths { entry ?? EntryPaths(list: path) }

        func inside(_ key: String) -> Spot {
            Spot(
                path: path + [key], formerPath: formerPath.map { $0 + [key] }, time: time,
                entry: entry?.inside(key))
        }
    }

    /// Maximum total length of the keys that lead to a value. It bounds the work for deeply nested payloads.
    private static let pathBytesMax = 1_024
    /// The names of lists that say only that their entries are past readings.
    private static let logKeys = Set("history data datalog log logs records readings measurements samples values".words)
    private static let noMeasurement = "is no measurement"

    private let payload: JSONTree
    private let sender: Sender
    private let device: DeviceID
    private let deviceName: String?
    private let receivedAt: Instant
    /// The texts at the top of the payload.
    private let texts: [String: String]
    private(set) var values = PayloadValues()

    init(_ payload: JSONTree, from sender: Sender, device: DeviceID, receivedAt: Instant) {
        self.payload = payload
        self.sender = sender
        self.device = device
        self.receivedAt = receivedAt
        deviceName = sender.deviceName(in: payload)
        texts = Dictionary(payload.members.compactMap { member in member.value.text.map { (member.key, $0) } }) { $1 }
    }

    mutating func run() {
        let time = PayloadTime(sender.time(in: payload), receivedAt: receivedAt)
        values.hasWrongTime = time == .wrong
        visit(payload, at: Spot(time: time.instant))
        let isUplink =
            sender.form == .ttn
            ? payload["uplink_message"] != nil : sender.form == .chirpstack && payload["data"] != nil
        let decoded = sender.form == .ttn ? payload[path: ["uplink_message", "decoded_payload"]] : payload["object"]
        guard isUplink, decoded?.members.isEmpty ?? true else { return }
        // The raw bytes are already counted with the envelope.
        values.unstored.add(
            Rejection(
                .unread, 0, of: device, field: "payload",
                reason: "is not decoded: give the device a payload decoder on its network server",
                sample: (payload["data"] ?? payload[path: ["uplink_message", "frm_payload"]])?.text))
    }

    private mutating func visit(_ node: JSONTree, at spot: Spot) {
        guard spot.path.reduce(0, { $0 + $1.utf8.count }) <= Self.pathBytesMax else {
            return leave(.unread, node, at: spot, "has keys of more than \(Self.pathBytesMax) bytes: shorten them")
        }
        switch node {
        case .object(let members):
            let serial = sender.form == .tasmota && spot.path.count == 1 ? node["Id"]?.text : nil
            let notes = ObjectNotes(node, receivedAt: receivedAt)
            // Elsewhere a time may be that of an event, such as the last restart.
            let isReading = spot.path.isEmpty ? spot.time == nil : notes.hasValue || Self.hasLogName(spot)
            let spot = isReading ? dated(spot, by: notes) : spot
            for member in members {
                var inner = spot.inside(member.key)
                inner.serial = serial
                visit(member, with: notes, at: inner)
            }
        case .array(let items) where isLog(items, at: spot): visit(log: items, at: spot)
        case .array(let items) where isUnevenLog(items, at: spot): visit(log: items, at: spot, wasList: true)
        case .array([]) where spot.path.last.map(KeyWords.isFault) == true && sender.name(at: spot.path) != nil:
            // The first fault of the list would else hold for ever.
            take(.text("none"), at: spot.inside("0"))
        case .array(let items): visit(list: items, at: spot)
        default: take(node, at: spot)
        }
    }

    private mutating func visit(_ member: JSONTree.Member, with notes: ObjectNotes, at spot: Spot) {
        if notes.disowns(member.key), isFreeForm(spot) {
            return leave(.unread, member.value, at: spot, "has a bad quality, says its sender: check the sensor")
        }
        var spot = spot
        spot.unit = notes.unit(of: member.key)
        visit(member.value, at: spot)
    }

    /// Whether a user's program or decoder has shaped this part, so that no maker's manual explains it.
    private func isFreeForm(_ spot: Spot) -> Bool {
        [.plain, .ttn, .chirpstack].contains(sender.form) && sender.name(at: spot.path + ["value"]) != nil
    }

    private mutating func dated(_ spot: Spot, by notes: ObjectNotes) -> Spot {
        guard notes.time != nil || notes.doubt != nil, isFreeForm(spot) else { return spot }
        var spot = spot
        if let time = notes.time, exchange(&spot.time, with: time) != time { values.guessedTimes.insert(time) }
        if let doubt = notes.doubt, !values.hasWrongTime { leave(.warning, .null, at: spot, doubt) }
        return spot
    }

    /// The order of the entries may change from one message to the next, and others may come between them.
    private mutating func visit(list items: [JSONTree], at spot: Spot) {
        let notes = items.map { ObjectNotes($0, receivedAt: receivedAt) }
        var entries = ListEntries(items, times: isFreeForm(spot) ? notes.map(\.time) : [])
        let nested = items.flatMap { item -> [JSONTree] in if case .array(let inner) = item { inner } else { [] } }
        let isOnlyGrouped = nested.allSatisfy { !$0.members.isEmpty } && ListEntries(nested).areDistinct
        for (index, item) in items.enumerated() {
            var entry = dated(spot, by: notes[index]).inside("\(index)")
            if let names = entries.names {
                (entry.path, entry.formerPath) = (spot.path + [names[index]], entry.formerPath ?? entry.path)
            }
            if case .array = item, isOnlyGrouped { entry.entry = spot.asList }
            if item.members.isEmpty { visit(item, at: entry) }
            for member in item.members {
                var inner = entry.inside(member.key)
                inner.entry = spot.asList.entry(entries.identify(member.key, at: index)).inside(member.key)
                inner.entry?.locate(member.key, at: index, of: entries, list: spot.path)
                visit(member, with: notes[index], at: inner)
            }
        }
    }

    private static func hasLogName(_ spot: Spot) -> Bool {
        spot.path.last.map { logKeys.contains($0.lowercased()) } ?? true
    }

    /// Whether the list holds readings with times of their own. Nameless entries of one time are several sensors.
    private func isLog(_ items: [JSONTree], at spot: Spot) -> Bool {
        guard !items.isEmpty, sender.form != .tasmota, sender.name(at: spot.path + ["value"]) != nil else {
            return false
        }
        let times = items.compactMap(ObjectNotes.statedTime)
        return times.count == items.count
            && (items.count == 1 || Set(times).count > 1 || EntryTraits.sensor(of: items[0]) != nil)
    }

    /// Whether the list is a log of nameless entries, although some lack a time or all share one.
    /// A key that comes twice at one time shows several sensors.
    private func isUnevenLog(_ items: [JSONTree], at spot: Spot) -> Bool {
        guard Self.hasLogName(spot), isFreeForm(spot) else { return false }
        let timed = items.filter { ObjectNotes.timeKey(of: $0) != nil }
        guard !timed.isEmpty, timed.allSatisfy({ ObjectNotes($0, receivedAt: receivedAt).time != nil }) else {
            return false
        }
        var seen: Set<[JSONTree?]> = []
        return items.allSatisfy { item in
            let (key, time) = (ObjectNotes.timeKey(of: item), ObjectNotes.statedTime(of: item))
            return !item.members.isEmpty && EntryTraits(item, isNamed: true).marks.isEmpty
                && item.members.allSatisfy { $0.key == key || seen.insert([time, .text($0.key)]).inserted }
        }
    }

    /// Only entries of one time show that they are different sensors.
    /// - Parameter wasList: Whether release 0.3 named the values by their positions.
    private mutating func visit(log items: [JSONTree], at spot: Spot, wasList: Bool = false) {
        let time = ObjectNotes.statedTime
        var moments = Dictionary(grouping: items, by: time).mapValues {
            (entries: ListEntries($0, isLog: true), next: 0)
        }
        for (index, item) in items.enumerated() {
            guard var moment = moments.removeValue(forKey: time(item)) else { continue }
            let traits = moment.entries.traits[moment.next]
            let isToldByName = !traits.isBare && traits.marks.map(\.text) == [EntryTraits.sensor(of: item) ?? ""]
            visit(entry: item, index, at: spot, wasList: wasList) { key in
                traits.marks.isEmpty || isToldByName ? nil : moment.entries.identify(key, at: moment.next)
            }
            moment.next += 1
            moments[time(item)] = moment
        }
    }

    private mutating func visit(
        entry: JSONTree, _ index: Int, at list: Spot, wasList: Bool, identify: (String) -> ListEntries.Identity?
    ) {
        let (timeKey, stated) = (ObjectNotes.timeKey(of: entry), ObjectNotes.statedTime(of: entry))
        let time = PayloadTime(stated, receivedAt: receivedAt).instant
        guard time != nil || stated == nil else {
            return leave(
                .unread, entry, at: list,
                "has past readings with a wrong time: set the clock, and send epochs or a zone",
                sample: stated?.shown)
        }
        let isNamed = !Self.hasLogName(list)
        let notes = ObjectNotes(entry, receivedAt: receivedAt)
        var spot = Spot(path: isNamed ? list.path : list.path.dropLast(), time: time ?? list.time)
        // Lists such as `data` and `history` fill the same metrics.
        let paths = list.entry ?? EntryPaths(list: spot.path)
        if let sensor = EntryTraits.sensor(of: entry) {
            (spot.path, spot.formerPath) = (spot.path + [sensor], list.path + ["\(index)"])
        }
        let isNamedByType = EntryTraits.sensorKeys.first { entry[$0]?.shown != nil } == "type"
        for member in entry.members {
            var inner = spot.inside(member.key)
            inner.entry = identify(member.key).map { paths.entry($0).inside(member.key) }
            if wasList { inner.formerPath = list.path + ["\(index)", member.key] }
            // Beside a sensor's name, `type` says what happened.
            let isName = EntryTraits.sensorKeys.contains(member.key) && (member.key != "type" || isNamedByType)
            let isKey = member.key == timeKey || spot.formerPath != nil && isName
            if member.key == "value", isNamed || spot.formerPath != nil { inner.path = spot.path }
            if isKey {
                leave(.dropped, member.value, at: inner, Self.noMeasurement)
            } else {
                visit(member, with: notes, at: inner)
            }
        }
    }

    private mutating func take(_ scalar: JSONTree, at spot: Spot) {
        guard let name = sender.name(at: spot.path) else {
            return leave(.dropped, scalar, at: spot, Self.noMeasurement)
        }
        guard let metric = Sender.metric([name.family], in: name.instance) else {
            return leave(.unread, scalar, at: spot, "has no name, or a control character in it: give it a key")
        }
        let series = Series(device: device, metric: metric)
        let key = spot.path.last { Int($0) == nil } ?? sender.type
        let text = ValueText(scalar, key: key)
        guard var sample = text.sample(of: series, at: spot.time) else {
            if let left = text.rejection(of: series, sample: scalar.shown) { values.unstored.add(left) }
            return
        }
        let written = sample.labels.unit ?? spot.unit
        sample.labels = sender.labels(at: spot.path, texts: texts)
        sample.labels.device = deviceName
        if KeyWords.isDate(sample.value, key: key) { sample.labels.role = .stored }
        if let written { (sample.labels.unit, sample.labels.isUnitImplied) = (written, false) }
        let former = spot.formerPath.flatMap(sender.metric) ?? sender.formerMetric(at: spot.path)
        sample.former = former.map { Series(device: device, metric: $0) }
        sample.probe = spot.entry?.probe(of: sender) ?? spot.serial.flatMap { probe($0, name.family, at: spot.path[0]) }
        values.add(sample)
    }

    /// Tasmota numbers several probes by their position, as in `DS18B20-2`.
    private func probe(_ serial: String, _ family: String, at sensor: String) -> Sample.Probe? {
        let kind = sensor.prefix { $0 != "-" && $0 != "_" }
        return Sender.metric([family], in: "\(kind)-\(serial)").map {
            Sample.Probe(metric: $0, kind: kind == sensor ? .alone : .labelled)
        }
    }

    private mutating func leave(
        _ outcome: Rejection.Outcome, _ node: JSONTree, at spot: Spot, _ reason: String, sample: String? = nil
    ) {
        let field = spot.path.isEmpty ? "payload" : spot.path.joined(separator: ".").cut(toBytes: Metric.utf8CountMax)
        // The envelope of a message may hold a credential.
        let shown = outcome == .dropped ? nil : sample ?? node.shown
        values.unstored.add(
            Rejection(outcome, node.valuesCount, of: device, field: field, reason: reason, sample: shown))
    }
}
