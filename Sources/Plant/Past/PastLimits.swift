package import Ports
package import Telemetry

/// All versions of all limits, with today's paths (docs/develop/decisions/0075).
package struct PastLimits: Sendable {
    /// The limits that a series gets within so many microseconds of its first count as its first too.
    private static let sitting = CalendarUnit.hour.length

    private typealias Version = (limit: AlarmLimit, span: Range<Instant>)
    /// From when on a limit that names a reused sensor stays with that fitting's heir, or means the sensor itself.
    private typealias Turn = (since: Instant, fitting: FactKey, isKept: Bool)

    private let plant: PlantState
    private var fittings: Fittings { plant.names.fittings }
    private var versions: [Version] = []
    /// The versions that begin without an edit. No line would tell of it if one reached back.
    private var unlisted: Set<Int> = []
    private var index = SelectorIndex<Int>()
    /// By the ids of the limits, oldest first.
    private let turns: [String: [Turn]]
    /// Oldest first. `today` is the edit with today's paths.
    let edits: [(change: PlantChange, edit: PlantChange.Edit, today: PlantChange.Edit)]

    package init(_ plant: PlantState, from service: any PlantService) async throws(StoreError) {
        let keys = plant.facts.all(of: AlarmLimit.kind).map(\.key)
        let history = PlaceHistory(plant)
        let changes = try await service.allChanges(
            since: .epoch, of: keys.map(\.subject) + plant.fittingRecords.keys.map(\.text))
        self.plant = plant
        edits = changes.flatMap { change in
            change.edits.filter { $0.key.kind == AlarmLimit.kind }.map { (change, $0, history.today($0, of: change)) }
        }
        turns = Self.turns(in: changes)
        let byKey = Dictionary(grouping: edits, by: \.edit.key)
        for key in keys {
            let own = byKey[key] ?? []
            let values = own.map(\.today.old) + [plant[key]]
            let timeline = zip(own, values.dropFirst()).reduce(into: Timeline(values[0])) {
                $0.set($1.1, from: $1.0.change.since)
            }
            // A change that is dated back may leave nothing of a version. The log must still list that change.
            let replaced = Set(values).subtracting(timeline.steps.map(\.value))
            let never = Instant.distantFuture ..< .distantFuture
            for (span, value) in timeline.spans + replaced.map({ (never, $0) })
            where value[ReleasedFittings.original] == nil {
                guard let limit = AlarmLimit(key, value) else { continue }
                let cuts = Set(turns[limit.id, default: []].map(\.since).filter(span.contains) + [span.lowerBound])
                    .sorted()
                for (from, to) in zip(cuts, cuts.dropFirst() + [span.upperBound]) {
                    if from > span.lowerBound { unlisted.insert(versions.count) }
                    index.add(versions.count, for: limit.selector)
                    versions.append((limit, from..<to))
                }
            }
        }
    }

    /// What has held since each of `edits`. It differs from the edit's value where a fitting, whose steps have no history,
    /// has rewritten the limit.
    var valuesHeld: [FactValue] {
        var found: [FactKey: FactValue] = [:]
        return edits.reversed().map { exchange(&found[$0.edit.key], with: $0.today.old) ?? plant[$0.edit.key] }
            .reversed()
    }

    /// The devices that have ever been named in a circumstance, and those that they replace or are replaced by.
    package var cueDevices: Set<DeviceID> {
        Set(Set(versions.compactMap(\.limit.clauses.circumstance?.device)).flatMap(fittings.relatives))
    }

    /// A limit that is set again for a reused sensor means its new place, even in the same words. An undo gives it back.
    private static func turns(in changes: [PlantChange]) -> [String: [Turn]] {
        var turns: [String: [Turn]] = [:]
        for change in changes {
            for edit in change.edits where edit.key.kind == FittingRecord.kind {
                guard let old = FittingRecord(edit.key, edit.old)?.fitting, old.reused != nil else { continue }
                let kept = FittingRecord(edit.key, edit.new)?.fitting.keptLimits ?? []
                for id in old.keptLimits.symmetricDifference(kept) {
                    turns[id, default: []].append((change.since, edit.key, kept.contains(id)))
                }
            }
        }
        return turns
    }

    private func wasKept(_ id: String, by fitting: Fitting, at time: Instant) -> Bool {
        let own = turns[id, default: []].filter { $0.fitting == fitting.key }
        return time < fitting.reused ?? .distantPast
            || own.last { $0.since <= time }?.isKept ?? own.first.map { !$0.isKept } ?? fitting.keptLimits.contains(id)
    }

    /// The limits that have ever covered a posting, the gravest first.
    /// - Returns: Each as it was written, and in the unit of the series.
    package func limits(of posting: Posting) -> [(written: AlarmLimit, dated: DatedLimit)] {
        let found = covering(posting).merging(namingSuccessor(of: posting)) { own, _ in own }
            .sorted { ($0.value.span.lowerBound, $0.key) < ($1.value.span.lowerBound, $1.key) }
        guard let first = found.first?.value.span.lowerBound else { return [] }
        var ids: Set<String> = []
        let all = found.map { number, own in
            let (limit, (held, span)) = (versions[number].limit, own)
            let isFirst =
                ids.insert(limit.id).inserted && !unlisted.contains(number) && first < posting.settled.upperBound
                && span.lowerBound.microseconds(since: first) <= Self.sitting
            return (written: limit, held: held, spans: (isFirst ? [.distantPast..<first] : []) + [span])
        }
        let exceptions = Dictionary(grouping: all, by: \.written.clauses.insteadOf)
        return all.map { written, held, spans in
            let displaced = TimeSpans(exceptions[written.id, default: []].flatMap(\.spans))
            return (written: written, dated: DatedLimit(held, in: TimeSpans(spans).subtracting(displaced).all))
        }.sorted { ($1.written.priority, $0.written.id) < ($0.written.priority, $1.written.id) }
    }

    /// A limit that names the new sensor guards the old one too, for as long as the replacement stands.
    private func namingSuccessor(of posting: Posting) -> [Int: Version] {
        var found: [Int: Version] = [:]
        for record in plant.fittingRecords[posting.series.device] ?? [] {
            let (fitting, match) = (record.fitting, record.fitting.matches[old: posting.series.metric])
            let stood =
                fitting.entered..<max(fitting.entered, record.withdrawal?.at ?? fitting.takenOver ?? .distantFuture)
            guard let metric = match.new, stood.overlaps(posting.span) else { continue }
            let hasServed = fittings[fitting.new].contains { $0.entered < fitting.entered }
            index.forEach(covering: metric, of: .init(fitting.new, in: Place(posting.home.path), of: posting.kind)) {
                number in
                let (limit, span) = versions[number]
                guard limit.device != nil, span.overlaps(stood), !hasServed || fitting.entered < span.lowerBound,
                    !fitting.ownLimits.contains(limit.id)
                else { return }
                found[number] = (limit.converted(match.backward), span.clamped(to: stood))
            }
        }
        return found
    }

    /// By the numbers of the versions. Only the fittings up to the posting's own count.
    private func covering(_ posting: Posting) -> [Int: Version] {
        let series = posting.series
        var (sensors, next) = ([series], posting.fitting)
        while let fitting = next, let last = sensors.last, fitting.new == last.device,
            sensors.count <= Fittings.chainMax,
            let match = fitting.matches[new: last.metric]
        {
            sensors.append(Series(device: fitting.old, metric: match.old))
            next = fittings.before(fitting)
        }
        var found: [Int: Version] = [:]
        for one in sensors {
            for area in posting.home.areas {
                index.forEach(covering: one.metric, of: .init(one.device, in: area, of: posting.kind)) {
                    if Place(versions[$0].limit.place ?? "") == area { found[$0] = versions[$0] }
                }
            }
        }
        guard let entered = posting.fitting?.entered else { return found }
        let known = Set(sensors.flatMap { fittings[$0.device] }.filter { $0.entered <= entered })
        for (number, (limit, span)) in found {
            var then = LimitIndex([limit])
            then.places[series.device] = Place(limit.place ?? posting.home.path)
            then.kinds[series.device] = posting.kind
            for var fitting in known {
                fitting.keptLimits = wasKept(limit.id, by: fitting, at: span.lowerBound) ? [limit.id] : []
                then.fittings.add(fitting)
            }
            found[number] = then.limits(of: series, isForRecord: true).first.map { ($0, span) }
        }
        return found
    }
}
