import Ports
import Telemetry

/// The names that a fitting gives to its new sensor, in that sensor's metrics and units.
struct Inheritance {
    private let fitting: Fitting
    private let settings: [NameField: String]

    init(_ fitting: Fitting, _ names: NameCatalogue) {
        (self.fitting, settings) = (fitting, names[fitting.old].settings)
    }

    /// The old sensor leaves its group of peers.
    var ofDevices: [NameEntry] {
        let peers = NameField.label(LabelKey(unchecked: "peers"))
        return settings.filter { $0.key.metric == nil }.map { NameEntry(fitting.new, $0.key, $0.value) }
            + (settings[peers] == nil ? [] : [NameEntry(fitting.old, peers, "")])
    }

    var ofMetrics: [NameEntry] {
        let units = fitting.matches.all.filter { $0.forward != nil }.compactMap { match in
            match.new.map { NameEntry(fitting.new, .unit($0), match.newUnit, isDiscovered: true) }
        }
        return settings.compactMap { entry($0.key, $0.value) } + units
    }

    private func entry(_ old: NameField, _ text: String) -> NameEntry? {
        guard let match = old.metric.map({ fitting.matches[old: $0] }), let metric = match.new,
            let field = NameField(metric: metric.text, field: old.stored.field)
        else { return nil }
        switch field {
        case .unit:
            // Until the new sensor has stated its unit, its announcement must be able to replace this one.
            return match.forward == nil ? NameEntry(fitting.new, field, text, isDiscovered: match.newUnit.isEmpty) : nil
        case .valid:
            return ValidRange(text)?.converted(match.forward).map { NameEntry(fitting.new, field, $0.text) }
        case .formula:
            return Formula(text).flatMap { formula($0) ?? namingOldSensor($0) }.map {
                NameEntry(fitting.new, field, $0.text)
            }
        case .service: return ServicePlan(text).map { NameEntry(fitting.new, field, $0.converted(match.forward).text) }
        default: return NameEntry(fitting.new, field, text)
        }
    }

    /// A term that names a sensor follows it to its successor, and converts that one's unit back. Only a joint formula has such.
    private func namingOldSensor(_ old: Formula) -> Formula? {
        guard old.isJoint, old.ownOperands.allSatisfy({ fitting.matches[old: $0].new != nil }) else { return nil }
        let terms = old.terms.map { Formula.Term($0.metric, of: $0.device ?? fitting.old) }
        return Formula(old.operation, terms: terms, scale: old.scale, offset: old.offset)
    }

    /// The formula that gives the same result from the new metrics; nil if there is none.
    private func formula(_ old: Formula) -> Formula? {
        let terms = old.terms.compactMap { term in
            term.device == nil ? fitting.matches[old: term.metric].new.map { Formula.Term($0) } : term
        }
        let back = old.terms.map { $0.device == nil ? fitting.matches[old: $0.metric].backward : nil }
        let (factors, zeros) = (back.map { $0?.distance(1) ?? 1 }, back.map { $0?(0) ?? 0 })
        guard terms.count == old.terms.count else { return nil }
        guard old.operation != .ratio else {
            let scale = old.scale * factors[0] / factors[1]
            return zeros == [0, 0] ? Formula(.ratio, terms: terms, scale: scale, offset: old.offset) : nil
        }
        guard Set(factors).count == 1, let offset = old.result(of: zeros) else { return nil }
        return Formula(old.operation, terms: terms, scale: old.scale * factors[0], offset: offset)
    }
}

extension FittingRecord {
    /// Sets the names, and takes back the earlier gifts to metrics that are not among them. What others set since stays.
    mutating func give(_ entries: [NameEntry], in draft: inout PlantDraft) {
        let wanted = Set(entries.map(\.key))
        takeBack(in: &draft) { !$0.metric.isEmpty && !wanted.contains($0) }
        var values: [FactKey: FactValue] = [:]
        for entry in entries {
            let (key, present) = (entry.key, draft.plant[entry.key])
            let own = gifts[key]?.given == present ? nil : NameEntry(draft.plant.facts[key])
            if let own, !own.isDiscovered, gifts[key] != nil || fitting.takenOver != nil { continue }
            if case .unit = entry.field, let own, !own.isDiscovered || own.value == entry.value { continue }
            gifts[key] = Gift(former: own == nil ? gifts[key]?.former ?? present : present, given: entry.factValue)
            values[key] = entry.factValue
        }
        draft.set(values)
    }

    mutating func takeBack(in draft: inout PlantDraft, where isMeant: (FactKey) -> Bool) {
        let meant = gifts.filter { isMeant($0.key) }
        let places = meant.isEmpty ? nil : PlaceTree(ifMovedIn: draft.plant)
        var values: [FactKey: FactValue] = [:]
        for (key, gift) in meant {
            func today(_ value: FactValue) -> FactValue { places.map { value.withPaths(of: key, $0.today) } ?? value }
            if [gift.given, today(gift.given)].contains(draft.plant[key]) { values[key] = today(gift.former) }
            gifts[key] = nil
        }
        draft.set(values)
    }
}
