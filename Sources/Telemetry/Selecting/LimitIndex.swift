/// Finds the limits that cover a series. Most series have none.
package struct LimitIndex: Hashable, Sendable {
    private var index = SelectorIndex<AlarmLimit>()
    /// The place of each device that has one.
    package var places: DeviceMap<Place>
    package var kinds = DeviceMap<EquipmentKind>()
    package var calendars: [Place: PlaceCalendar] = [:]
    package var fittings = Fittings()
    /// Only owners and the alerting node fill it in.
    package var situation = Situation()
    /// The limits that have a circumstance, by their ids.
    package private(set) var circumstantial = SplitMap<String, AlarmLimit>()

    package init(_ limits: some Sequence<AlarmLimit> = [], places: DeviceMap<Place> = DeviceMap()) {
        self.places = places
        for limit in limits { add(limit) }
    }

    package var isEmpty: Bool { index.isEmpty }

    package func `in`(_ situation: Situation) -> LimitIndex {
        var index = self
        index.situation = situation
        return index
    }

    package mutating func add(_ limit: AlarmLimit) {
        index.add(limit, for: limit.selector)
        if limit.clauses.circumstance != nil { circumstantial[limit.id] = limit }
    }

    package mutating func remove(_ limit: AlarmLimit) {
        index.remove(limit, for: limit.selector)
        circumstantial[limit.id] = nil
    }

    /// - Parameter isForRecord: Whether to give a spare the limits of its place before it has reported from there.
    /// - Returns: The limits in the unit of the series, highest priority first, without those that an exception displaces.
    package func limits(of series: Series, isForRecord: Bool = false) -> [AlarmLimit] {
        guard !isEmpty else { return [] }
        var found =
            fittings[series.device].isEmpty
            ? spelled(for: series, at: series.device) : fitted(to: series, isForRecord: isForRecord).map(\.held)
        if found.count > 1 {
            found.removeDisplaced()
            found.sort { ($1.priority, $0.id) < ($0.priority, $1.id) }
        }
        for index in found.indices where found[index].clauses.canRest {
            found[index].rests = rests(of: found[index].clauses, on: series.device)
        }
        return found
    }

    private func rests(of clauses: LimitClauses, on device: DeviceID) -> Rests {
        let pauses = clauses.circumstance.flatMap { situation.pauses[$0.cue(beside: device, fittings)] }
        let own = clauses.hours?.opening == nil ? [] : calendars.around(places[device] ?? .whole)
        var rests = Rests(of: clauses, pauses: pauses ?? CuePauses(), calendars: own, on: situation.clock)
        if !situation.awaited.isEmpty { rests.awaitedSince = clauses.circumstance.flatMap { situation.awaited[$0] } }
        return rests
    }

    /// - Parameter local: The time on the clocks of the device's place.
    package func isHoliday(for device: DeviceID, at local: Instant) -> Bool {
        calendars.around(places[device] ?? .whole).contains { $0.isHoliday(at: local) }
    }

    /// Those of `limits(of:)` that apply at a time.
    package func limits(of series: Series, at time: Instant) -> [AlarmLimit] {
        limits(of: series).filter { $0.applies(at: time) }
    }

    /// The limits whose own words cover a series in the place of a device.
    package func spelled(for series: Series, at device: DeviceID) -> [AlarmLimit] {
        var found: [AlarmLimit] = []
        index.forEach(covering: series.metric, of: .init(series.device, in: places[device], of: kinds[device])) {
            found.append($0)
        }
        return found
    }

    /// The limits of `limits(of:)` and those that they displace, with their conversions and in no order.
    package func fitted(to series: Series, isForRecord: Bool = false) -> [FittedLimit] {
        let (device, lineage) = (series.device, fittings.lineage(of: series.device))
        var found = inherited(by: series, through: lineage[...], at: device)
        if !isForRecord, let entry = lineage.first, entry.isSpare, entry.takenOver == nil {
            return found.filter { entry.ownLimits.contains($0.written.id) }
        }
        // A limit that names the new sensor guards the old one too: the new one may be reporting from a bench.
        var (metric, matches) = (series.metric, [MetricMatches.Match]())
        for fitting in fittings.onward(from: fittings.exit(of: device)) {
            let match = fitting.matches[old: metric]
            guard let next = match.new else { break }
            if fitting.dating == .release, fitting.takenOver != nil, match.isLive { return [] }
            (metric, matches) = (next, [match] + matches)
            for limit in spelled(for: Series(device: fitting.new, metric: metric), at: device)
            where limit.device != nil && !fitting.ownLimits.contains(limit.id)
                && !isLeft(limit, before: fitting.entered) && !found.contains(where: { $0.written.id == limit.id })
            {
                found.append(matches.reduce(FittedLimit(limit)) { $0.passed(through: $1, isBack: true) })
            }
        }
        return found
    }

    /// A limit that covers several sensors of a chain is in the unit of the oldest, unless a fitting says otherwise.
    private func inherited(
        by series: Series, through lineage: ArraySlice<Fitting>, at device: DeviceID, until exit: Fitting? = nil
    ) -> [FittedLimit] {
        let own = spelled(for: series, at: device).filter { limit in
            guard limit.device != nil else { return true }
            guard lineage.first?.leftLimits.contains(limit.id) != true else { return false }
            let carrier = fittings.carrier(of: limit)
            return exit.map { $0.entered == carrier?.entered } ?? (carrier?.reused == nil)
        }.map(FittedLimit.init)
        guard let fitting = lineage.first, let match = fitting.matches[new: series.metric] else { return own }
        let older = inherited(
            by: Series(device: fitting.old, metric: match.old), through: lineage.dropFirst(), at: device, until: fitting
        )
        let passed = older.map { limit in
            let isAsWritten = limit.written.device == nil && fitting.unconvertedLimits.contains(limit.written.id)
            return isAsWritten ? FittedLimit(limit.written) : limit.passed(through: match)
        }
        return passed + own.filter { limit in !older.contains { $0.written.id == limit.written.id } }
    }

    /// Whether the limit has stayed in a place that its device left before this time.
    private func isLeft(_ limit: AlarmLimit, before time: Instant) -> Bool {
        fittings.carrier(of: limit).map { $0.entered < time } ?? false
    }
}

extension AlarmLimit {
    /// The same limit in another unit, and perhaps for another series.
    package func converted(_ conversion: UnitConversion?, for series: Series? = nil, id: String? = nil) -> AlarmLimit {
        guard conversion != nil || series != nil else { return self }
        func value(_ old: Double) -> Double { conversion?.reading(old) ?? old }
        return AlarmLimit(
            id: id ?? self.id, metric: series?.metric ?? metric,
            devices: series.map { GlobPattern(literal: $0.device.text) } ?? devices, place: place, low: low.map(value),
            high: high.map(value), states: states, hysteresis: hysteresis.map { conversion?.distance($0) ?? $0 },
            patience: patience, priority: priority, clauses: clauses)
    }

    /// The one device that the limit names; nil for a pattern.
    package var device: DeviceID? { devices.isLiteral ? DeviceID(unchecked: devices.unescaped) : nil }

    package var selector: Selector {
        let isPattern = metric.text.utf8.contains(UInt8(ascii: "*"))
        return Selector(
            devices: [devices], places: place.map { [Place($0)] }, kind: clauses.kind.map(EquipmentKind.init),
            metrics: [isPattern ? GlobPattern(escaped: metric.text) : GlobPattern(literal: metric.text)],
            reach: states.isEmpty ? .family : .states)
    }

    /// The place outside of which the limit can cover nothing.
    package func home(_ places: DeviceMap<Place>) -> Place? {
        if let device { places[device] } else { place.map(Place.init) }
    }
}

extension [AlarmLimit] {
    /// A circle of exceptions would displace all of its limits, and so displaces none.
    fileprivate mutating func removeDisplaced() {
        guard contains(where: { $0.clauses.insteadOf != nil }) else { return }
        let targets = Dictionary(map { ($0.id, $0.clauses.insteadOf) }) { first, _ in first }
        var (standing, displaced) = (Set(targets.keys).subtracting(targets.values.compactMap(\.self)), Set<String>())
        while let id = standing.popFirst() {
            if let target = targets[id] ?? nil, displaced.insert(target).inserted { standing.insert(target) }
        }
        removeAll { displaced.contains($0.id) }
    }
}
