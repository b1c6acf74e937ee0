import Ports
import Telemetry

/// A rule `only device` or `only type` also admits the heirs of what it names. A file holds no replacements, so there the
/// rule must name them.
package struct PortableRules {
    private let fittings: Fittings
    private let heirs: [DeviceID]

    package init(_ plant: PlantState) {
        fittings = plant.names.fittings
        heirs = Set(plant.fittingRecords.values.joined().map(\.fitting.new)).sorted()
    }

    package func text(of rule: String) -> String {
        if let own = RuleChoices(rule, of: .device) {
            let selector = Selector(devices: own.choices.map { GlobPattern($0) })
            let added = Self.admitted(among: heirs.map(fittings.ancestry)) { selector.covers(Selector.Subject($0)) }
            return own.text(adding: added)
        }
        guard let own = RuleChoices(rule, of: .type) else { return rule }
        let selector = Selector(metrics: own.choices.map { GlobPattern($0) }, reach: .states)
        let lines = heirs.flatMap { heir in
            fittings.lineage(of: heir).flatMap(\.matches.all).compactMap(\.new).map { fittings.names(of: $0, of: heir) }
        }
        let added = Set(Self.admitted(among: lines) { selector.covers($0) })
        // A metric's name also admits its series of states.
        return own.text(
            adding: added.filter { !added.contains(StateWord.origin(of: Metric(unchecked: $0))?.text ?? "") })
    }

    /// The names that a rule admits only by a former one.
    /// - Parameter lines: Each has a name, and then its former ones.
    private static func admitted<Name: ByteText>(among lines: [[Name]], by covers: (Name) -> Bool) -> [String] {
        lines.filter { $0.contains(where: covers) }.compactMap(\.first).filter { !covers($0) }.map(\.text)
    }
}
