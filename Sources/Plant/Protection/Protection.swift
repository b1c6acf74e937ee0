package import Ports
package import Telemetry

/// Says which limits guard a series, and whom their alarms reach (docs/develop/decisions/0066).
package struct Protection: Sendable {
    package enum Gap: Hashable, Sendable {
        /// The most urgent limit of the series reaches no receiver in these hours, or only the fallback.
        case nobody(Series, AlarmLimit, hours: Week, fallback: String?)
        case idleLimit(AlarmLimit)
        case noLimit(Series)
        /// A person has let the series stop for days without an alarm.
        case noSilence(Series, AlarmLimit)
    }

    let plant: PlantState
    let fittings: Fittings
    private(set) var hearing: any Hearing
    private var covers = Memo<[Guard], Cover>()
    private var alike = Memo<Likeness, Cover>()
    private var differences = Memo<[Cover], Cover>()

    package init(_ plant: PlantState, hearing: any Hearing) {
        (self.plant, self.hearing, fittings) = (plant, hearing, plant.names.fittings)
    }

    /// - Parameters:
    ///   - inventory: Of all places.
    ///   - isWanted: Selects the gaps by their place.
    /// - Returns: The gravest gaps first.
    package func gaps(in inventory: Inventory, where isWanted: (Place?) -> Bool) -> [Gap] {
        var (hearing, working, gaps) = (hearing, Set<String>(), [Gap]())
        let (names, mutes, fallback) = (plant.names, EndlessMutes(plant), plant.fallback)
        for device in inventory.sortedDevices {
            let isListed = !device.isOfDemo && isWanted(names.places[device])
            for series in series(of: device, in: inventory) where !plant.names.isDropped(series) {
                let own = plant.limitIndex.limits(of: series).filter { !bounds(of: $0, on: series).isEmpty }
                for limit in own { working.formUnion(ids(servedBy: limit)) }
                guard isListed else { continue }
                guard let limit = own.first else {
                    gaps.append(.noLimit(series))
                    continue
                }
                if names.roles.holding(of: series)?.hidesSilence == true { gaps.append(.noSilence(series, limit)) }
                var hearers = mutes.cover(series) ? [:] : hearing.hearers(of: series, limit.priority, names: names)
                guard !hearers.contains(where: { $0.key != .anybody && $0.value == .always }) else { continue }
                let isCaught = hearers.removeValue(forKey: .anybody) == .always
                let hours = hearers.values.reduce(limit.week) { $0.subtracting($1) }
                if !hours.isEmpty {
                    gaps.append(.nobody(series, limit, hours: hours, fallback: isCaught ? fallback : nil))
                }
            }
        }
        gaps += plant.limits.filter { !working.contains($0.id) && isWanted($0.home(in: names)) }.map(Gap.idleLimit)
        return Dictionary(grouping: gaps, by: \.rank).sorted { $0.key < $1.key }.flatMap(\.value)
    }

    /// Mutes do not count here, so that what a series loses while it is muted is noticed too.
    mutating func cover(of series: Series) -> Cover {
        guard !plant.limitIndex.isEmpty, !series.device.isOfDemo else { return Cover() }
        guard let likeness = likeness(of: series) else {
            return plant.names.isDropped(series) ? Cover() : ownCover(of: series)
        }
        return alike[likeness] ?? alike.keep(ownCover(of: series), for: likeness)
    }

    /// Series with the same likeness have the same cover.
    /// - Returns: nil if a fitting, a receiver's rule or a lack of real readings sets the series apart from its like.
    func likeness(of series: Series) -> Likeness? {
        guard !series.device.isOfDemo, !plant.names.isDropped(series), !hearing.singlesOut(series, names: plant.names)
        else {
            return nil
        }
        return Likeness(of: series, in: plant)
    }

    private mutating func ownCover(of series: Series) -> Cover {
        let guards = plant.limitIndex.limits(of: series).flatMap { limit in
            let (hearers, bounds) = (
                hearing.hearers(of: series, limit.priority, names: plant.names), bounds(of: limit, on: series)
            )
            return ids(servedBy: limit).map { Guard(limit: $0, bounds: bounds, week: limit.week, hearers: hearers) }
        }
        return covers(guards) { Cover(guards.flatMap(\.parts)) }
    }

    /// An exception goes on with the watch of the limit that it displaces, so only what it lacks of that is a loss.
    func ids(servedBy limit: AlarmLimit) -> [String] { [limit.id] + plant.originals(of: limit) }

    /// What the series lacks of a former cover, or its replacement once that has taken over.
    mutating func loss(of former: Cover, by series: Series, in inventory: Inventory) -> Loss {
        let heir = heir(of: series)
        guard heir != series else {
            let left = cover(of: series)
            return Loss(
                series, differences([former, left]) { former.subtracting(left) }, isUnfed: plant.names.isDropped(series)
            )
        }
        // A formula that a new sensor has taken over gets its first result only with the next reading.
        let operands = plant.names.formula(of: heir).map(\.operands)
        let isUnfed = inventory.misses(heir) && operands?.contains(where: inventory.misses) != false
        let isInService = self.series(of: series.device, in: inventory).contains(series)
        let left = isInService ? cover(of: series) : isUnfed ? Cover() : cover(of: heir)
        var loss = Loss(series, former.subtracting(left), isUnfed: isUnfed)
        if inventory.devices[heir.device] != nil { loss.series = heir }
        return loss
    }

    /// Those that can still get readings. A sensor that was taken out has none.
    func series(of device: DeviceID, in inventory: Inventory) -> [Series] {
        guard let (metrics, time) = inventory.devices[device], !fittings.isTakenOut(device, lastHeard: time) else {
            return []
        }
        let (all, ended) = (metrics.map { Series(device: device, metric: $0) }, plant.names.endedFormulas)
        return ended.isEmpty ? all : all.filter { !ended.contains($0, newest: inventory.time(of: $0)) }
    }

    func heir(of series: Series) -> Series { fittings.heir(of: series, isPresumed: true) }

    func formula(of series: Series) -> Formula? { plant.names.formulas[series.device]?[series.metric] }

    /// Whether the series has a formula, and none of its operands is dropped.
    func isDerived(_ series: Series) -> Bool {
        plant.names.formula(of: series).map { !$0.operands.contains(where: plant.names.isDropped) } ?? false
    }

    /// Those that a valid reading can break.
    private func bounds(of limit: AlarmLimit, on series: Series) -> [Watch.Bound] {
        let valid = plant.names.roles.validRange(of: series)
        var bounds: [Watch.Bound] = limit.states.isEmpty ? [] : [.states]
        if let low = limit.low, low > valid?.low ?? -.infinity { bounds.append(.low) }
        if let high = limit.high, high < valid?.high ?? .infinity { bounds.append(.high) }
        return bounds
    }
}

/// What one limit gives to a series.
private struct Guard: Hashable, Sendable {
    let limit: String
    let bounds: [Watch.Bound]
    let week: Week
    let hearers: [Hearer: Week]

    var parts: [Cover.Part] {
        (Array(hearers) + [(.page, .always)]).flatMap { hearer, heard -> [Cover.Part] in
            let hours = week == .always ? heard : heard.intersection(week)
            guard !hours.isEmpty else { return [] }
            return bounds.map { Cover.Part(watch: Watch(limit: limit, bound: $0, hearer: hearer), hours: hours) }
        }
    }

    func hash(into hasher: inout Hasher) {
        hasher.combine(limit)
        hasher.combine(hearers.keys.reduce(0) { $0 &+ $1.hashValue })
    }
}

/// A mute with an end lifts itself, and so is neither a gap nor a loss.
struct EndlessMutes {
    private var index = SelectorIndex<Mute.Scope>()

    init(_ plant: PlantState) {
        for mute in plant.mutes(at: .distantFuture) { index.add(mute.scope, for: mute.scope.selector) }
    }

    func cover(_ series: Series) -> Bool {
        var isCovered = false
        index.forEach(covering: series.metric, of: .init(series.device)) { _ in isCovered = true }
        return isCovered
    }
}

extension Protection.Gap {
    /// Whether somebody asked for a watch that can never ring. Quiet hours, and low alarms that stay on the page, are choices.
    package var isFault: Bool {
        switch self {
        case .nobody(_, let limit, let hours, let fallback):
            limit.priority > .low && hours == limit.week && fallback == nil
        case .idleLimit: true
        case .noLimit, .noSilence: false
        }
    }

    fileprivate var rank: Int {
        switch self {
        case .idleLimit: 0
        case .nobody: isFault ? 1 : 2
        case .noSilence: 3
        case .noLimit: 4
        }
    }
}

extension AlarmLimit {
    fileprivate var week: Week { rests?.week ?? .always }
}
