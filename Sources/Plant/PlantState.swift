package import Ports
package import Telemetry

/// All that holds in the plant: the facts, and the forms in which a node reads them often (docs/develop/decisions/0064).
package struct PlantState: Sendable {
    package private(set) var facts = FactTable()
    package private(set) var names = NameCatalogue()
    package private(set) var limitIndex = LimitIndex()
    private(set) var limitsByID = SplitMap<String, AlarmLimit>()
    private(set) var limitPatterns = DevicePatterns()
    /// The limits that only nodes of 0.3 read.
    private(set) var copiedLimits: Set<FactKey> = []
    /// By their old sensors, with those that were withdrawn.
    package private(set) var fittingRecords: [DeviceID: [FittingRecord]] = [:]
    private(set) var mutes: [FactKey: Mute] = [:]
    /// The mutes that recent changes have lifted, replaced or cleared away, each with its true end.
    private var pastMutes: [Mute] = []
    private var limitEdits = RecentLimitEdits()
    private var work = WorkCalendar()
    private var kindsBesideNames: Set<String> = []
    private(set) var census = PlaceCensus()

    /// An exception can have exceptions of its own, to this depth.
    static let exceptionsDepthMax = 8

    /// The plant of a node that has heard of it from nowhere yet.
    package init() {}

    package init(_ facts: [Fact]) { merge(facts) }

    package var isKnown: Bool { names.isKnown }

    package subscript(key: FactKey) -> FactValue { facts[key]?.value ?? .removed }

    /// With the removed ones and without the record of watches, in no order.
    var factsBesideNames: [Fact] { kindsBesideNames.subtracting(FactKey.recordKinds).flatMap(facts.all(of:)) }

    /// Ordered by key.
    package func all<Setting: PlantSetting>(_: Setting.Type) -> [Setting] {
        facts.all(of: Setting.kind).filter { !$0.value.isRemoved }.sorted { $0.key < $1.key }.compactMap { Setting($0) }
    }

    package func limit(_ id: String) -> AlarmLimit? { limitsByID[id] }
    package var limits: [AlarmLimit] { ByteOrder.sorted(limitsByID.keys).compactMap(limit) }

    /// The id that a limit is an exception to, the id that this one is an exception to, and so on.
    func originals(of limit: AlarmLimit) -> [String] {
        guard let first = limit.clauses.insteadOf else { return [] }
        return Array(sequence(first: first) { self.limit($0)?.clauses.insteadOf }.prefix(Self.exceptionsDepthMax + 1))
    }

    /// Ordered by their end, with the endless ones last.
    package func mutes(at time: Instant) -> [Mute] {
        mutes.values.filter { $0.isInForce(at: time) }.flatMap(withHeirs).sorted {
            ($0.until ?? .distantFuture, $0.key) < ($1.until ?? .distantFuture, $1.key)
        }
    }

    /// Those in force and those that are over, whose readings may still be on their way.
    package func mutes(upTo time: Instant) -> [Mute] {
        mutes(at: .distantPast) + pastMutes.filter { !$0.isInForce(at: time) }.flatMap(withHeirs)
    }

    /// Keeps what the facts alone do not tell.
    mutating func note(_ change: PlantChange) {
        keepMutes(endedBy: change)
        limitEdits.note(change)
    }

    /// The limits that have been replaced after a recent time, oldest first.
    package func formerLimits(since time: Instant) -> [FormerLimits] { limitEdits.limits(of: self, since: time) }

    private mutating func keepMutes(endedBy change: PlantChange) {
        let ended = change.edits.filter { $0.key.kind == Mute.kind }.compactMap { Mute($0.key, $0.old) }.map {
            Mute(scope: $0.scope, since: $0.since, until: min($0.until ?? change.at, change.at), reason: $0.reason)
        }
        guard !ended.isEmpty else { return }
        let oldest = change.at.advanced(byMicroseconds: -ReadingBatch.bufferedAgeMax)
        pastMutes = (pastMutes + ended).filter { $0.isInForce(at: oldest) }.suffix(PlantCopy.changesMax)
    }

    /// What planned and recurring work holds back at this time.
    package func shelvings(at time: Instant, on clock: LocalClock) -> [Shelving] {
        allWork(touching: time...time, on: clock).filter { $0.withdrawal == nil && $0.span.contains(time) }
            .sorted { $0.id < $1.id }.flatMap(shelvings)
    }

    /// What past work has held back. Its readings may still be on their way.
    package func shelvings(endedIn span: ClosedRange<Instant>, on clock: LocalClock) -> [Shelving] {
        allWork(touching: span, on: clock).filter { span.contains($0.span.upperBound) }.flatMap(shelvings)
    }

    /// It may have further entries.
    private func allWork(touching span: ClosedRange<Instant>, on clock: LocalClock) -> [JournalEntry] {
        let calendars = limitIndex.calendars
        return work.recent(at: span.lowerBound)
            + calendars.filter { !$1.work.isEmpty }.flatMap { $1.work(touching: span, calendars.around($0), on: clock) }
    }

    private func shelvings(of work: JournalEntry) -> [Shelving] {
        let devices =
            work.device.map { names.fittings.holders(of: $0, namedAt: work.remark.at).map(\.device) }
            ?? work.place.map { census.devices(in: Place($0)).sorted() } ?? []
        return devices.map {
            Shelving(device: $0, since: work.span.lowerBound, until: work.span.upperBound, remark: work.remark)
        }
    }

    /// - Returns: The facts that were news.
    @discardableResult
    package mutating func merge(_ offered: [Fact]) -> [Fact] {
        let sweep = facts[.sweep]
        let news = facts.merge(offered)
        if facts[.sweep] != sweep, isKnown {
            facts.forgetRemoved(of: NameEntry.kind)
            names.endedFormulas.keep { [facts] in facts[NameEntry($0.device, .formula($0.metric), "").key] != nil }
        }
        var (entries, fitted) = ([NameEntry](), Set<DeviceID>())
        entries.reserveCapacity(news.count)
        for fact in news {
            guard fact.key.kind != NameEntry.kind else {
                guard let entry = NameEntry(fact.key, fact.value) else { continue }
                if case .successor = entry.field { fitted.insert(entry.device) }
                if case .formula(let metric) = entry.field {
                    names.endedFormulas.take(entry, of: metric, version: fact.version)
                }
                entries.append(entry)
                continue
            }
            kindsBesideNames.insert(fact.key.kind)
            switch fact.key.kind {
            case FittingRecord.kind: fitted.insert(DeviceID(unchecked: fact.key.subject))
            case AlarmLimit.kind: take(limit: fact)
            case Mute.kind: mutes[fact.key] = Mute(fact)
            case Work.kind: work.set(Work(fact), as: fact.key.subject)
            default: break
            }
        }
        if news.contains(where: { $0.key.kind == PlaceCalendar.kind }) {
            limitIndex.calendars = all(PlaceCalendar.self).byPlace
        }
        if !entries.isEmpty || !isKnown { take(entries) }
        for device in fitted { takeFittings(of: device) }
        limitIndex.fittings = names.fittings
        return news
    }

    private mutating func takeFittings(of device: DeviceID) {
        let records = ReleasedFittings.records(of: device, in: facts)
        for old in exchange(&fittingRecords[device], with: records) ?? [] { names.fittings.remove(old.fitting) }
        for record in records where record.withdrawal == nil { names.fittings.add(record.fitting) }
    }

    private mutating func take(limit fact: Fact) {
        let isCopy = fact.value[ReleasedFittings.original] != nil
        if isCopy { copiedLimits.insert(fact.key) } else { copiedLimits.remove(fact.key) }
        let (id, limit) = (fact.key.subject, isCopy ? nil : AlarmLimit(fact))
        if let old = exchange(&limitsByID[id], with: limit) {
            limitIndex.remove(old)
            limitPatterns.count(old.devices, times: -1)
        }
        guard let limit else { return }
        limitIndex.add(limit)
        limitPatterns.count(limit.devices, times: 1)
    }

    private mutating func take(_ entries: [NameEntry]) {
        let old = names
        names = old.applying(entries)
        (limitIndex.places, limitIndex.kinds) = (names.places, names.kinds)
        for (path, devices) in old.paths(editedBy: entries) { census.remove(devices, from: path) }
        for (path, devices) in names.paths(editedBy: entries) { census.add(devices, to: path) }
    }
}

extension Fact {
    /// A fact that outdates `old`. Without a `version` it does so by the least, and yields to any person's change of `old`.
    package init(_ key: FactKey, _ value: FactValue, after old: Fact?, atLeast version: Int64 = 0) {
        self.init(key, value, version: max(version, min(old?.version ?? 0, .max - 1) + 1))
    }
}
