package import Ports
package import Telemetry

/// A fitting as the plant keeps it, with all that its undo needs.
package struct FittingRecord: PlantSetting {
    /// A name that the fitting has set.
    struct Gift: Sendable {
        let former: FactValue
        let given: FactValue
    }

    package static let kind = "fitting"

    package var fitting: Fitting
    /// The matches that a person has given.
    var chosen: [Metric: Metric] = [:]
    var gifts: [FactKey: Gift] = [:]
    /// The ids of the limits by place or pattern that are written in the unit of the old sensor.
    var convertedLimits: Set<String> = []
    package var author: String?
    /// Where the new sensor was when the fitting was entered.
    package var place: String?
    /// When the new sensor's earlier readings begin; nil if it has none, or if a sensor that replaced it keeps them.
    var newFirstHeard: Instant?
    package var withdrawal: Alarm.Remark?
    /// Whether the store has retired the old sensor, or has brought it back after a withdrawal.
    package var isTidied = false
    /// When the old sensor was last heard before it was retired.
    package var oldLastHeard: Instant?

    init(_ fitting: Fitting) { self.fitting = fitting }

    package var key: FactKey { fitting.key }

    /// The fitting's line for the log, unless it is among these entries.
    package func line(missingIn entries: [JournalEntry], _ remark: Alarm.Remark? = nil) -> JournalEntry? {
        guard fitting.dating != .release, withdrawal == nil,
            !entries.contains(where: { isTold(by: $0) && $0.span.lowerBound == fitting.at })
        else { return nil }
        var entry = JournalEntry(.replacement, remark ?? Alarm.Remark(by: author ?? "", at: fitting.entered, note: ""))
        (entry.device, entry.link, entry.span) = (fitting.old, fitting.new.text, fitting.at..<fitting.at)
        return entry
    }

    func isTold(by entry: JournalEntry) -> Bool {
        entry.link == fitting.new.text && entry.remark.at >= fitting.entered
    }

    package var factValue: FactValue {
        func flag(_ isSet: Bool) -> String? { isSet ? "yes" : nil }
        var members: [(String, String?)] = [
            ("by", fitting.new.text), ("entered", fitting.entered.member), ("at", fitting.at.member),
            ("dating", fitting.dating.rawValue), ("begun", flag(fitting.hasBegun)), ("spare", flag(fitting.isSpare)),
            ("taken_over", fitting.takenOver?.member), ("reused", fitting.reused?.member), ("place", place),
            ("withdrawn", withdrawal?.at.member), ("withdrawn_by", withdrawal?.by), ("tidied", flag(isTidied)),
            ("author", author), ("old_last_heard", oldLastHeard?.member), ("new_first_heard", newFirstHeard?.member),
        ]
        for id in fitting.ownLimits.sorted() { members.append(("own_limit", id)) }
        for id in fitting.keptLimits.sorted() { members.append(("kept_limit", id)) }
        for id in fitting.leftLimits.sorted() { members.append(("left_limit", id)) }
        for id in fitting.unconvertedLimits.sorted() { members.append(("unconverted_limit", id)) }
        for id in convertedLimits.sorted() { members.append(("converted_limit", id)) }
        for match in fitting.matches.all {
            let row = FactValue([
                ("old", match.old.text), ("new", match.new?.text), ("old_unit", match.oldUnit),
                ("new_unit", match.newUnit), ("live", flag(match.isLive)), ("chosen", chosen[match.old]?.text),
            ])
            members.append(("match", row.text))
        }
        for (key, gift) in gifts.sorted(by: { $0.key < $1.key }) {
            let row = FactValue([
                ("device_id", key.subject), ("type", key.metric), ("field", key.field), ("former", gift.former.text),
                ("given", gift.given.text),
            ])
            members.append(("gift", row.text))
        }
        return FactValue(members)
    }

    package init?(_ key: FactKey, _ value: FactValue) {
        let lists = Dictionary(grouping: value.members, by: \.name).mapValues { $0.map(\.text) }
        func text(_ name: String) -> String? { lists[name]?.first }
        func time(_ name: String) -> Instant? { text(name).flatMap { Int64($0) }.map(Instant.init(microseconds:)) }
        func rows(_ name: String) -> [FactValue] { (lists[name] ?? []).map(FactValue.init(unchecked:)) }
        guard let old = DeviceID(key.subject), let new = text("by").flatMap({ DeviceID($0) }), old != new,
            let entered = time("entered")
        else { return nil }
        fitting = Fitting(old, by: new, entered: entered)
        (fitting.at, fitting.takenOver, fitting.reused) = (time("at") ?? entered, time("taken_over"), time("reused"))
        fitting.dating = text("dating").flatMap(Fitting.Dating.init) ?? .person
        (fitting.hasBegun, fitting.isSpare) = (text("begun") != nil, text("spare") != nil)
        (fitting.ownLimits, fitting.keptLimits) = (Set(lists["own_limit"] ?? []), Set(lists["kept_limit"] ?? []))
        (fitting.leftLimits, convertedLimits) = (Set(lists["left_limit"] ?? []), Set(lists["converted_limit"] ?? []))
        fitting.unconvertedLimits = Set(lists["unconverted_limit"] ?? [])
        (place, isTidied, author) = (text("place"), text("tidied") != nil, text("author"))
        (oldLastHeard, newFirstHeard) = (time("old_last_heard"), time("new_first_heard"))
        withdrawal = time("withdrawn").map { Alarm.Remark(by: text("withdrawn_by") ?? "", at: $0, note: "") }
        var matches: [MetricMatches.Match] = []
        for row in rows("match") {
            guard let old = Metric(row["old"] ?? "") else { continue }
            let units = (row["old_unit"] ?? "", row["new_unit"] ?? "")
            matches.append(.init(old, Metric(row["new"] ?? ""), units: units, isLive: row["live"] != nil))
            chosen[old] = Metric(row["chosen"] ?? "")
        }
        fitting.matches = MetricMatches(matches)
        for row in rows("gift") {
            let key = FactKey(
                NameEntry.kind, row["device_id"] ?? "", metric: row["type"] ?? "", field: row["field"] ?? "")
            gifts[key] = Gift(
                former: FactValue(unchecked: row["former"] ?? ""), given: FactValue(unchecked: row["given"] ?? ""))
        }
    }
}

extension Fitting {
    /// A sensor that is used again can be replaced again, so each entry has its own key.
    package var key: FactKey { FactKey(FittingRecord.kind, old.text, field: entered.member) }
}

extension Fittings {
    /// Whether an alarm ended while its sensor was still a spare.
    package func isOfShelf(_ episode: AnomalyEpisode) -> Bool {
        episode.kind.isOfDevice && heir(of: episode.series.device, at: episode.end ?? .distantFuture) == nil
    }
}

extension PlantState {
    /// A limit that names a replaced sensor, as it reads for the sensor of today. Until that has sent the metric, its
    /// name and unit there are guesses, which must not get into a kept file.
    package func today(_ limit: AlarmLimit) -> AlarmLimit {
        var limit = limit
        for fitting in names.fittings.onward(from: names.fittings.carrier(of: limit)) {
            let selector = limit.selector
            let covered = fitting.matches.all.filter { selector.covers($0.old) }
            guard fitting.takenOver != nil, covered.isEmpty || covered.contains(where: \.isLive),
                let next = limit.passed(through: fitting)
            else { break }
            limit = next
        }
        return limit.following(names.fittings)
    }

    /// A mute, and what it amounts to for the sensors that have replaced its own. A spare's mute stays on the shelf.
    func withHeirs(_ mute: Mute) -> [Mute] {
        guard let device = mute.scope.device else { return [mute] }
        return names.fittings.holders(of: device, mute.scope.metric, namedAt: mute.since).map {
            Mute(scope: .init(device: $0, metric: $1), since: mute.since, until: mute.until, reason: mute.reason)
        }
    }

    /// The entry of a replacement, withdrawn if its fitting is.
    package func today(_ entry: JournalEntry) -> JournalEntry {
        guard entry.kind == .replacement, entry.withdrawal == nil, let old = entry.device else { return entry }
        var entry = entry
        let own = fittingRecords[old, default: []].filter { $0.fitting.new.text == entry.link }
        func distance(_ record: FittingRecord) -> UInt64 {
            record.fitting.entered.microseconds(since: entry.remark.at).magnitude
        }
        entry.withdrawal = own.min { distance($0) < distance($1) }?.withdrawal
        return entry
    }

    /// The limits that have this device's id, and have not passed to an heir.
    package func limits(naming device: DeviceID) -> [AlarmLimit] {
        limitsByID.values.filter { $0.device == device && names.fittings.carrier(of: $0) == nil }
    }

    /// Whether the new sensor of a fitting that is about to begin has a name, a place or a predecessor of its own.
    func isOtherEquipment(_ fitting: Fitting) -> Bool {
        fitting.isSpare && names.fittings.exit(of: fitting.new) == nil
            && !([nil, names.places[fitting.old]].contains(names.places[fitting.new])
                && [nil, names[fitting.old].name].contains(names[fitting.new].name)
                && names.fittings.lineage(of: fitting.new).isEmpty)
    }

    package func record(of key: FactKey) -> FittingRecord? {
        fittingRecords[DeviceID(unchecked: key.subject)]?.first { $0.key == key }
    }
}

extension AlarmLimit {
    /// The one device that the limit names, or the sensor that has replaced it.
    package func device(_ fittings: Fittings) -> DeviceID? {
        fittings.onward(from: fittings.carrier(of: self)).last?.new ?? device
    }

    /// The place outside of which the limit can cover nothing, also after a replacement.
    package func home(in names: NameCatalogue) -> Place? {
        if let device = device(names.fittings) { names.places[device] } else { home(names.places) }
    }

    /// The limit with the sensor that shows its circumstance today.
    func following(_ fittings: Fittings) -> AlarmLimit {
        guard clauses.circumstance?.device != nil else { return self }
        var own = clauses
        own.circumstance = own.circumstance?.today(fittings)
        return with(own)
    }

    /// The limit for the other sensor of a fitting; nil if one limit cannot say the same there.
    func passed(through fitting: Fitting, isBack: Bool = false) -> AlarmLimit? {
        let (selector, device) = (selector, isBack ? fitting.old : fitting.new)
        let covered = fitting.matches.all.compactMap { match -> (from: Metric, to: Metric?, by: UnitConversion?)? in
            isBack ? match.new.map { ($0, match.old, match.backward) } : (match.old, match.new, match.forward)
        }.filter { selector.covers($0.from) }
        if covered.allSatisfy({ $0.from == $0.to && $0.by == covered[0].by }) {
            return converted(covered.first?.by, for: Series(device: device, metric: metric))
        }
        guard let one = covered.count == 1 ? covered.first : covered.first(where: { $0.from == metric }) else {
            return nil
        }
        return one.to.map { converted(one.by, for: Series(device: device, metric: $0)) }
    }
}
