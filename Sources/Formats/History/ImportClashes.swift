package import Telemetry

/// Warns where an import almost fits what a node has.
package enum ImportClashes {
    /// The metrics of a file that one device has under a nearly equal name.
    package static func lookalikes(among own: [String], beside known: [String]) -> [String] {
        let new = Set(own).subtracting(known)
        return SeriesCatalog.lookalikes(among: known + new).compactMap { names in
            guard let last = names.last, new.contains(last), !new.contains(names[0]) else { return nil }
            return "'\(last)' beside '\(names[0])'"
        }
    }

    package static func warning(ofLookalikes pairs: [String]) -> String? {
        guard !pairs.isEmpty else { return nil }
        return
            "The import starts \(Set(pairs).sorted().abridged). To continue the node's series, pass --value-column COLUMN=METRIC"
    }

    package static func difference(of series: Series, _ unit: String?, from known: String?) -> String? {
        guard let unit, let known, unit != known else { return nil }
        return "\(series.device) \(series.metric) (\(known), not \(unit))"
    }

    /// Stops a column from joining a series whose heading had something else in its brackets.
    package static func question(of series: Series, _ unit: String?, from known: String?) -> String? {
        guard let unit, let known, UnitText.differ(unit, known) else { return nil }
        return
            "the node has \(series.device) \(series.metric) in \(known), and the file has it in \(unit): to keep them "
            + "apart, name another metric with --value-column COLUMN=METRIC or --type. To join them, name the same"
    }

    /// - Parameter keptFrom: The node drops older readings.
    package static func warning(ofFirst first: Instant, keptFrom: Instant?) -> String? {
        guard let keptFrom, first < keptFrom else { return nil }
        return
            "The node's --retention drops the readings from before \(keptFrom.description.prefix(10)) again, within minutes"
    }

    package static func warning(ofUnits differences: [String]) -> String? {
        differences.isEmpty ? nil : "The node keeps its units, and values are not converted: \(differences.abridged)"
    }
}
