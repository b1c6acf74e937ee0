package import Ports
package import Telemetry

extension NameEntry: PlantSetting {
    package static let kind = "name"

    package var key: FactKey {
        let (metric, field) = field.stored
        return FactKey(Self.kind, device.text, metric: metric, field: field)
    }

    /// A text that a person has removed stays as an empty one, so that no announcement brings it back.
    package var factValue: FactValue { FactValue([(isDiscovered ? "announced" : "text", value)]) }

    /// A removed value gives an entry without a text.
    package init?(_ key: FactKey, _ value: FactValue) {
        guard let field = NameField(metric: key.metric, field: key.field) else { return nil }
        // Without the optimiser, `first` costs as much as the parsing.
        let members = value.members
        let (name, text) = members.count > 0 ? members[0] : ("", "")
        self.init(DeviceID(unchecked: key.subject), field, text, isDiscovered: name != "text")
    }
}

extension AlarmLimit: PlantSetting {
    package static let kind = "limit"

    package var key: FactKey { FactKey(Self.kind, id) }

    package var factValue: FactValue {
        let members: [(String, String?)] = [
            ("type", metric.text), ("devices", devices.text), ("place", place), ("low", low?.description),
            ("high", high?.description), ("hysteresis", hysteresis?.description), ("patience", "\(patience)"),
            ("priority", priority.name), ("kind", clauses.kind), ("instead_of", clauses.insteadOf),
            ("hours", clauses.hours?.text), ("advice", clauses.advice),
        ]
        return FactValue(members + states.map { ("is", $0) } + (clauses.circumstance?.factMembers ?? []))
    }

    package init?(_ key: FactKey, _ value: FactValue) {
        guard let metric = value["type"].flatMap({ Metric($0) }) else { return nil }
        let priority = value["priority"]
        let more = Dictionary(value.members) { first, _ in first }
        self.init(
            id: key.subject, metric: metric, devices: GlobPattern(escaped: value["devices"] ?? "*"),
            place: value["place"], low: value.number("low"), high: value.number("high"), states: value.list("is"),
            hysteresis: value.number("hysteresis"), patience: value.whole("patience") ?? Self.patienceUsual,
            priority: AlarmPriority.allCases.first { $0.name == priority } ?? .medium,
            clauses: LimitClauses(
                kind: more["kind"], insteadOf: more["instead_of"], hours: more["hours"].flatMap(LimitHours.init),
                circumstance: more["while_type"].flatMap { Metric($0) }.map { Circumstance($0, value) },
                advice: more["advice"]))
    }
}

extension Circumstance {
    fileprivate var factMembers: [(String, String?)] {
        let members: [(String, String?)] = [
            ("while_device", device?.text), ("while_type", metric.text), ("while_low", test.low?.description),
            ("while_high", test.high?.description), ("settling", "\(settling)"), ("rest_max", restMax?.description),
        ]
        return members + test.states.map { ("while_is", $0) }
    }

    fileprivate init(_ metric: Metric, _ value: FactValue) {
        func length(_ name: String) -> Int64? { value.whole(name).map { min(max(0, $0), Self.lengthMax) } }
        let test = Test(
            states: value.list("while_is"), low: value.number("while_low"), high: value.number("while_high"))
        self.init(
            of: value["while_device"].flatMap { DeviceID($0) }, metric, test, settling: length("settling") ?? 0,
            restMax: length("rest_max"))
    }
}

extension Mute.Scope {
    package var key: FactKey { FactKey(Mute.kind, device?.text ?? "", metric: metric?.text ?? "") }

    init(_ key: FactKey) { self.init(device: DeviceID(key.subject), metric: Metric(key.metric)) }
}

extension Mute: PlantSetting {
    package static let kind = "mute"

    package var key: FactKey { scope.key }

    package var factValue: FactValue {
        FactValue([("since", since.member), ("until", until?.member), ("reason", reason)])
    }

    package init?(_ key: FactKey, _ value: FactValue) {
        guard let since = value.time("since") else { return nil }
        self.init(scope: Scope(key), since: since, until: value.time("until"), reason: value["reason"] ?? "")
    }
}

/// Planned work. The journal shows it among its other entries.
package struct Work: PlantSetting {
    package static let kind = "work"

    package var entry: JournalEntry

    package init(_ entry: JournalEntry) { self.entry = entry }

    /// The entry with the span in which it holds alarms back, which a withdrawal ends.
    var effective: JournalEntry {
        var cut = entry
        if let end = entry.withdrawal?.at { cut.span = entry.span.clamped(to: min(end, entry.span.lowerBound)..<end) }
        return cut
    }

    package var key: FactKey { FactKey(Self.kind, entry.id) }

    package var factValue: FactValue {
        FactValue([
            ("device_id", entry.device?.text), ("place", entry.place), ("from", entry.span.lowerBound.member),
            ("until", entry.span.upperBound.member), ("by", entry.remark.by), ("written", entry.remark.at.member),
            ("note", entry.remark.note), ("withdrawn_by", entry.withdrawal?.by),
            ("withdrawn", entry.withdrawal?.at.member),
        ])
    }

    package init?(_ key: FactKey, _ value: FactValue) {
        guard let from = value.time("from"), let until = value.time("until"), let written = value.time("written")
        else { return nil }
        entry = JournalEntry(.work, Alarm.Remark(by: value["by"] ?? "", at: written, note: value["note"] ?? ""))
        (entry.id, entry.place, entry.span) = (key.subject, value["place"], from..<max(from, until))
        entry.device = value["device_id"].map(DeviceID.init(unchecked:))
        entry.withdrawal = value.time("withdrawn").map {
            Alarm.Remark(by: value["withdrawn_by"] ?? "", at: $0, note: "")
        }
    }
}

extension Instant {
    /// The text that `FactValue.time` reads.
    package var member: String { "\(microseconds)" }
}
