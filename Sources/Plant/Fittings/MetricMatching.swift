import Ports
import Telemetry

/// Finds the metric of a new sensor that continues each of the old one. It leaves what is in doubt to a person.
struct MetricMatching {
    private let record: FittingRecord
    private let plant: PlantState
    private let old: Set<Metric>
    private let sent: Set<Metric>

    /// The most metrics on either side among which it guesses.
    private static let guessedMax = 64
    private static let stems = ["temp": "temperature", "hum": "humidity", "rh": "humidity"]
    private static let unitsByName = ["tempc": "°C", "temperaturec": "°C", "tempf": "°F", "temperaturef": "°F"]

    /// - Parameters:
    ///   - old: The metrics that the old sensor has sent.
    ///   - new: Those that the new sensor has sent.
    init(_ record: FittingRecord, in plant: PlantState, old: [Metric], new: [Metric]) {
        (self.record, self.plant) = (record, plant)
        let known = record.fitting.matches.all
        self.old = Set(old + known.map(\.old) + record.chosen.keys)
        sent = Set(new + known.filter(\.isLive).compactMap(\.new))
    }

    var matches: MetricMatches {
        var (pairs, taken) = (record.chosen, Set(record.chosen.values))
        func pair(by choice: (Metric) -> Metric?) {
            for metric in old.sorted() where pairs[metric] == nil {
                if let new = choice(metric), taken.insert(new).inserted { pairs[metric] = new }
            }
        }
        pair { Self.relative(of: $0, in: record.chosen) }
        pair { sent.contains($0) || plant.names.formulas[record.fitting.old]?[$0] != nil ? $0 : nil }
        pair { record.fitting.matches[old: $0].isLive ? record.fitting.matches[old: $0].new : nil }
        let guesses = guesses(among: old.filter { pairs[$0] == nil }, sent.subtracting(taken).subtracting(old))
        let found = pairs.merging(guesses) { $1 }
        pair { found[$0] ?? Self.relative(of: $0, in: found) }
        pair { $0 }
        // A probe's first word begins a series of states, which needs its limits at once.
        for (from, to) in pairs where from != to && StateWord.origin(of: from) == nil {
            guard let states = StateWord.sibling(of: from), pairs[states] == nil else { continue }
            pairs[states] = StateWord.sibling(of: to).flatMap { taken.contains($0) ? nil : $0 }
        }
        return MetricMatches(
            old.union(pairs.keys).map { metric in pairs[metric].flatMap { match(metric, $0) } ?? .init(metric, nil) })
    }

    /// `t[1]` and `t.state` go where `t` goes.
    private static func relative(of metric: Metric, in pairs: [Metric: Metric]) -> Metric? {
        if let origin = StateWord.origin(of: metric) {
            return (pairs[origin] ?? relative(of: origin, in: pairs)).flatMap(StateWord.sibling)
        }
        guard let family = metric.family, let new = pairs[family] else { return nil }
        return Metric(new.text + String(decoding: metric.text.utf8.dropFirst(family.text.utf8.count), as: UTF8.self))
    }

    /// The pairs in which each metric is like the other, and like no third.
    private func guesses(among old: Set<Metric>, _ new: Set<Metric>) -> [Metric: Metric] {
        guard max(old.count, new.count) <= Self.guessedMax else { return [:] }
        let alike = old.flatMap { one in new.filter { areAlike(one, $0) }.map { (old: one, new: $0) } }
        let (byOld, byNew) = (Dictionary(grouping: alike, by: \.old), Dictionary(grouping: alike, by: \.new))
        return byOld.compactMapValues { $0.count == 1 && byNew[$0[0].new]?.count == 1 ? $0[0].new : nil }
    }

    private func areAlike(_ old: Metric, _ new: Metric) -> Bool {
        let (from, to) = units(old, new)
        if UnitConversion(from: from, to: to) != nil { return true }
        return Self.stem(old) == Self.stem(new) && from != "°F" && to != "°F"
    }

    /// - Returns: nil if the units measure different things.
    private func match(_ old: Metric, _ new: Metric) -> MetricMatches.Match? {
        let (from, to) = units(old, new)
        let areKnown = [from, to].allSatisfy {
            UnitConversion(from: $0, to: $0) != nil || UnitConversion.areSame($0, "%")
        }
        guard !areKnown || UnitConversion.base(of: from) == UnitConversion.base(of: to) else { return nil }
        return .init(
            old, new, units: (from, to),
            isLive: sent.contains(new) || StateWord.origin(of: new).map(sent.contains) == true)
    }

    /// An unknown unit is empty. The record keeps the old one, because that sensor may be deleted or used for something else.
    private func units(_ old: Metric, _ new: Metric) -> (String, String) {
        let fitting = record.fitting
        func entry(_ device: DeviceID, _ field: NameField) -> NameEntry? {
            NameEntry(plant.facts[NameEntry(device, field, "").key]).flatMap { $0.value.isEmpty ? nil : $0 }
        }
        var from =
            (fitting.reused == nil ? entry(fitting.old, .unit(old))?.value : nil) ?? fitting.matches[old: old].oldUnit
        if from.isEmpty { from = Self.unitsByName[Self.folded(old)] ?? "" }
        let stated = entry(fitting.new, .sentUnit(new))?.value
        let own = entry(fitting.new, .unit(new)).flatMap { record.gifts[$0.key]?.given == $0.factValue ? nil : $0 }
        if let own, !own.isDiscovered { return (from, own.value) }
        // A person's correction of the old sensor's label holds for a new sensor that sends the same label.
        if stated != nil, stated == entry(fitting.old, .sentUnit(old))?.value { return (from, from) }
        let named = old == new ? nil : Self.unitsByName[Self.folded(new)]
        // The new sensor too may have been replaced and deleted since.
        let recorded = plant.names.fittings.onward(from: fitting).count > 1 ? fitting.matches[new: new]?.newUnit : nil
        return (from, own?.value ?? stated ?? named ?? recorded ?? "")
    }

    private static func folded(_ metric: Metric) -> String { metric.text.lowercased().filter { !" _-.°".contains($0) } }

    private static func stem(_ metric: Metric) -> String {
        let name = folded(metric)
        return unitsByName[name] == nil ? stems[name] ?? name : "temperature"
    }
}
