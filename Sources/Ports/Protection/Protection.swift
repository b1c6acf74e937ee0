package import Telemetry

/// Knows whom an alarm would reach.
package protocol Hearing: Sendable {
    /// The hours in which no receiver gets such an alarm, spelled as in rules: `sat|sun 00:00-06:00`.
    mutating func unheardHours(of series: Series, _ priority: AlarmPriority, names: NameCatalogue) -> [String]
}

/// Finds where a value can go wrong without a message to anybody (docs/use/alarms.md#protection).
package struct Protection: Sendable {
    package enum Gap: Hashable, Sendable {
        /// The most urgent limit of the series reaches no receiver in these hours.
        case nobody(Series, AlarmLimit, hours: [String])
        case idleLimit(AlarmLimit)
        case noLimit(Series)
    }

    package static let allHours = ["00:00-24:00"]

    private let limits: [AlarmLimit]
    private let names: NameCatalogue
    private let hearing: any Hearing
    /// A mute with an end lifts itself, and so is no gap.
    private var endlessMutes = SelectorIndex<Mute.Scope>()

    package init(limits: [AlarmLimit], mutes: [Mute], names: NameCatalogue, hearing: any Hearing) {
        (self.limits, self.names, self.hearing) = (limits, names, hearing)
        for mute in mutes where mute.until == nil { endlessMutes.add(mute.scope, for: mute.scope.selector) }
    }

    /// - Parameters:
    ///   - devices: All that have reported, in any place.
    ///   - isWanted: Selects the gaps by their place.
    /// - Returns: The gravest gaps first.
    package func gaps(of devices: [LatestDevice], where isWanted: (Place?) -> Bool) -> [Gap] {
        var index = LimitIndex(limits, places: names.places)
        index.fittings = names.fittings
        var hearing = hearing
        var working: Set<String> = []
        var gaps: [Gap] = []
        for device in devices where !isTakenOut(device) {
            let isListed = !device.device.isOfDemo && isWanted(names.places[device.device])
            for one in device.metrics {
                let series = Series(device: device.device, metric: one.metric)
                guard names.roles.role(of: series) != .dropped else { continue }
                let own = index.limits(of: series)
                working.formUnion(own.map(\.id))
                if isListed, let gap = gap(of: series, guardedBy: own.first, &hearing) { gaps.append(gap) }
            }
        }
        gaps += limits.filter { !working.contains($0.id) && isWanted($0.home(names.places)) }.map(Gap.idleLimit)
        return Dictionary(grouping: gaps, by: \.rank).sorted { $0.key < $1.key }.flatMap(\.value)
    }

    private func gap(of series: Series, guardedBy limit: AlarmLimit?, _ hearing: inout any Hearing) -> Gap? {
        guard let limit else { return .noLimit(series) }
        var hours = hearing.unheardHours(of: series, limit.priority, names: names)
        endlessMutes.forEach(covering: series.metric, of: .init(series.device)) { _ in hours = Self.allHours }
        return hours.isEmpty ? nil : .nobody(series, limit, hours: hours)
    }

    private func isTakenOut(_ device: LatestDevice) -> Bool {
        names.fittings.isTakenOut(device.device, lastHeard: device.time)
    }
}

extension Protection.Gap {
    /// Whether somebody asked for a watch that can never ring. Quiet hours, and low alarms that stay on the page, are choices.
    package var isFault: Bool {
        switch self {
        case .nobody(_, let limit, let hours): limit.priority > .low && hours == Protection.allHours
        case .idleLimit: true
        case .noLimit: false
        }
    }

    fileprivate var rank: Int {
        switch self {
        case .idleLimit: 0
        case .nobody: isFault ? 1 : 2
        case .noLimit: 3
        }
    }
}
