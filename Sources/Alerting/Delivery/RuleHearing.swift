package import Ports
package import Telemetry

/// Works out from the filters and rules when a broken limit reaches no receiver. A rule that only delays a message is no obstacle.
package struct RuleHearing: Hearing {
    /// All that the rules can tell apart. Thousands of series share a few of these.
    private struct Standing: Hashable {
        let priority: AlarmPriority
        /// The positions of the rules whose selectors cover the series.
        var coveredBy: Set<Int> = []
    }

    private let settings: AlertSettings
    private var selecting = SelectorIndex<Int>()
    private var known: [Standing: [String]] = [:]

    package init(_ settings: AlertSettings) {
        self.settings = settings
        for (position, rule) in settings.rules.enumerated() {
            if let selector = rule.selector { selecting.add(position, for: selector) }
        }
    }

    package mutating func unheardHours(of series: Series, _ priority: AlarmPriority, names: NameCatalogue) -> [String] {
        let subject = names.subject(ofAlarm: series.device)
        let metrics = names.fittings.names(of: series.metric, of: series.device)
        guard settings.filter.refusal(of: subject, metrics, knowsPlaces: true) == nil else {
            return Protection.allHours
        }
        var standing = Standing(priority: priority)
        for metric in metrics { selecting.forEach(covering: metric, of: subject) { standing.coveredBy.insert($0) } }
        let hours = known[standing] ?? unheardHours(standing)
        known[standing] = hours
        return hours
    }

    private func unheardHours(_ standing: Standing) -> [String] {
        var refusing = settings
        refusing.rules = settings.rules.enumerated().filter { position, rule in
            switch rule.condition {
            case .priorities(let priorities): !priorities.contains(standing.priority)
            case .only: !standing.coveredBy.contains(position)
            case .unseen, .repeats, .sends: false
            }
        }.map(\.element)
        return WeekHours.texts(commonTo: settings.targets.map { refusing.rules(of: $0).map(\.hours) })
    }
}
