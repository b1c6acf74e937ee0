import Alerting
import Core
import Detection
import Ports
import Telemetry

/// Proves that every fault reaches a person, or that its alarm says why not.
///
/// A plant with limits reports for an hour while the flock, its clock and the receivers fail, and then all stays calm.
/// The production cores score, alert and explain. `OracleTruth` computes from the
/// readings alone what was wrong, and the checks compare that with the alarm list and with what each receiver heard.
package final class OracleWorld: ScoringWorld {
    package typealias Fault = OracleFault

    /// The number of faults that had to be alarms.
    package var dutiesCount: Int { truth.duties.count }
    package var messagesCount: Int { receivers.reduce(0) { $0 + $1.log.count } }

    static let calmFrom = 3_600
    static let end = calmFrom + 1_200
    private static let digestRule = AlertRule(OracleExtras.digestRule)
    private static let readersDigestRule = AlertRule("reader: " + OracleExtras.digestRule)

    let plant: OraclePlant
    let weather: OracleWeather
    let extras: OracleExtras
    let truth: OracleTruth
    private let garbles: Bool
    private let isScripted: Bool
    /// The number of each probe's readings that have arrived.
    private var arrived: [Int]
    var receivers: [OracleReceiver] = []
    var people: OraclePeople
    private var sources = OracleSources()
    var notes = OracleNotes()
    var order = OracleOrderJudge()
    private(set) var ends = OracleEndsJudge()

    /// Runs the simulation for `seed` to completion, or to its first finding.
    /// - Parameter isWide: Whether the run has `OracleExtras`.
    /// - Parameter hasVat: Whether they may add a vat, which changes what people do.
    /// - Parameter hasReader: Whether a further receiver has the rule `low in digest`.
    package convenience init(
        seed: UInt64, isWide: Bool = true, hasVat: Bool = true, hasReader: Bool = false, savesSeldom: Bool = false,
        fault: Fault? = nil, isTelling: Bool = false, garbles: Bool = false
    ) {
        self.init(
            seed: seed, isWide: isWide, hasVat: hasVat, hasReader: hasReader, savesSeldom: savesSeldom, fault: fault,
            isTelling: isTelling, garbles: garbles, script: nil)
    }

    /// - Parameter script: Replaces the plant and its troubles. The caller then makes the checks.
    init(
        seed: UInt64, isWide: Bool, hasVat: Bool = false, hasReader: Bool = false, savesSeldom: Bool = false,
        fault: Fault? = nil, isTelling: Bool, garbles: Bool = false,
        script: (probes: [OraclePlant.Probe], troubles: [OracleWeather.Period])?
    ) {
        (self.garbles, isScripted) = (garbles, script != nil)
        var random = SeededGenerator(seed: seed)
        weather = OracleWeather(seed: random.next(), periods: script?.troubles)
        var (plant, store) = (OraclePlant(seed: random.next(), weather), AlarmRecords())
        let own = SeededGenerator(seed: random.next())
        extras = isWide ? OracleExtras(seed: random.next(), hasVat: hasVat, &plant) : OracleExtras()
        people = OraclePeople(extras, weather, &store)
        truth = OracleTruth(plant, weather, extras)
        if let script { plant = OraclePlant(script.probes) }
        (self.plant, arrived) = (plant, plant.probes.map { _ in 0 })
        super.init(random: own, origin: weather.origin, isTelling: isTelling)
        (self.fault, self.store, self.savesSeldom) = (fault, store, savesSeldom)
        limits = LimitIndex(plant.limits, places: DeviceMap(plant.places))
        run(hasReader: hasReader)
    }

    private func run(hasReader: Bool) {
        // With a model, a detector's alarms mingle with those of the limits.
        if random.oneIn(2) { models = Tank.learned.models }
        let others = OracleReceiver.Role.allCases.dropFirst().dropLast().shuffled(using: &random).prefix(2)
        for role in [.phone] + others + (hasReader ? [.reader] : []) { receivers.append(OracleReceiver(role, &random)) }
        if isScripted { receivers = [OracleReceiver(.phone)] }
        for period in weather.periods { tell("planned: \(period.trouble) \(period.span)") }
        tell("planned: \(extras)")
        for one in receivers {
            tell("planned: \(one.role) from \(one.validFrom), fails \(one.failures.map { "\($0) \($1)" })")
        }
        for probe in plant.probes {
            let limits = probe.limits.map { "\($0.id) for \($0.patience / 1_000_000)" }
            tell("planned: \(probe.series) \(probe.route) \(limits)")
        }
        wall = weather.wall(0)
        startOwner()
        startSender(0)
        while age < Self.end, findings.isEmpty || isScripted {
            advance()
            moment = moment.advanced(byMicroseconds: Self.micro(Self.step))
        }
    }

    private func advance() {
        wall = weather.wall(age)
        isStoreAway = weather.has(.storeAway, at: age)
        for period in weather.periods {
            if period.span.lowerBound == age { begin(period.trouble) }
            if period.span.upperBound == age { end(period.trouble) }
        }
        if age > 0, receivers.contains(where: { $0.validFrom == age }) { restartSenders() }
        if age == extras.removal?.at {
            formerLimits.append(FormerLimits(limits, until: wall))
            limits = LimitIndex(Array(plant.limits.dropLast()), places: DeviceMap(plant.places))
            use(limits)
        }
        receiveReadings()
        storeReadings()
        tickOwner()
        sources.tick(in: self)
        tickSenders()
        guard age.isMultiple(of: 30), !isScripted else { return }
        checkReceivers()
        guard !isStoreAway, age.isMultiple(of: 90) || age == Self.end - 30 else { return }
        let listed = Alarm.listed(Array(store.alarms.values), store.shelvings(at: wall))
        checkList(listed)
        if people.act(on: listed, in: self) {
            for index in senders.indices { senders[index].tickAt = age }
        }
    }

    private func begin(_ trouble: OracleWeather.Trouble) {
        if trouble == .ownerDown || trouble == .handOver { sources.loseOwner() }
        switch trouble {
        case .ownerDown: owner = nil
        case .handOver: handOver()
        case .senderDown: crash(0)
        case .twoSenders: startSender(1)
        default: break
        }
    }

    private func end(_ trouble: OracleWeather.Trouble) {
        switch trouble {
        case .ownerDown: startOwner()
        case .senderDown: startSender(0)
        case .twoSenders:
            if senders[0].core != nil, random.oneIn(2) { senders.swapAt(0, 1) }
            send(false, 1)
        default: break
        }
    }

    private func crash(_ sender: Int) {
        let unrecorded = notes.posted[senders[sender].life] ?? []
        notes.forgotten.formUnion(
            unrecorded.filter { key in !hasCopies && !store.deliveries.contains { $0.key == key } })
        crashSender(sender)
    }

    /// New settings take a restart.
    private func restartSenders() {
        for index in senders.indices {
            let wasSender = senders[index].core?.isSender == true
            crash(index)
            if wasSender { startSender(index) }
        }
        notes.restartedAt = age
    }

    private func receiveReadings() {
        for index in arrived.indices {
            let from = arrived[index]
            while arrived[index] < plant.probes[index].samples.count,
                plant.probes[index].samples[arrived[index]].arrival == age
            {
                arrived[index] += 1
            }
            guard arrived[index] > from else { continue }
            let probe = plant.probes[index]
            let readings = probe.samples[from..<arrived[index]].map {
                Reading(series: probe.series, time: stamp(of: $0.at, probe), value: $0.value)
            }
            for batch in probe.route.batches(of: readings, at: wall, fault) { receive(batch) }
        }
    }

    /// The time that a reading has in the store.
    func stamp(of time: Int, _ probe: OraclePlant.Probe) -> Instant {
        probe.route == .unstamped ? weather.wall(time) : weather.trueTime(time)
    }

    // MARK: What it adds to its base

    var settings: AlertSettings {
        var settings = AlertSettings(targets: receivers.compactMap { $0.target(at: age) }, node: "node")
        settings.rules = receivers.filter { fault != .slightRings || $0.role != .reader }.compactMap(\.rule)
        if hasDigests, let rule = extras.oddity != nil ? Self.digestRule : Self.readersDigestRule {
            settings.rules.append(rule)
        }
        return settings
    }

    var hasDigests: Bool { extras.oddity != nil || receivers.last?.role == .reader }

    override func settings(of sender: Int) -> AlertSettings { settings }
    override var hasCopies: Bool { extras.hasCopies }
    override func has(_ trouble: OracleWeather.Trouble) -> Bool { weather.has(trouble, at: age) }
    override var ownersLimits: LimitIndex { fault == .patternsIgnored ? plant.literalLimits : limits }
    override func timersLimits(for limits: LimitIndex) -> LimitIndex {
        fault == .noTimer ? plant.endlessLimits : limits
    }
    override func altered(_ event: AlertCore.Event) -> AlertCore.Event { garbles ? event.garbled : event }
    override func altered(_ row: LiveReading) -> LiveReading { garbles ? row.garbled : row }
    override func saysRecovered(_ alert: Alert) -> Bool { fault == .everyEndRecovers || super.saysRecovered(alert) }
    override func lasts(_ alert: Alert) -> Bool { !isScripted && ends.lasts(alert, in: self) }
    override func noteTold(_ alert: Alert, _ event: AlertDelivery.Event) { ends.note(alert, event, at: age) }

    override func noteRecorded(_ change: AlertChange, fresh: Set<AlertDelivery.Key>, by life: Int) {
        checkRecorded(change, fresh: fresh, by: life)
    }

    override func post(_ delivery: AlertDelivery, by life: Int) -> (PostAnswer, after: Int64) {
        if fault == .returnNotTold, delivery.occasion == "returned" { return (.taken, 0) }
        if fault == .worseNotTold, delivery.occasion == "worse" { return (.taken, 0) }
        guard let index = receivers.firstIndex(where: { delivery.key.target.hasSuffix($0.role.rawValue) }) else {
            return (.taken, 0)
        }
        order.check(posted: delivery.key, in: self)
        notes.posted[life, default: []].insert(delivery.key)
        let count = receivers[index].log.count
        let (answer, delay) = receivers[index].take(delivery, at: age)
        let isNew = receivers[index].log.count > count
        var content: String { "\(delivery.occasion ?? "") \(delivery.priority ?? .low) \(delivery.value ?? 0)" }
        var outcome: String { isNew ? "taken" : "\(answer)" }
        tell("post \(life): \(delivery.key.target) \(delivery.key.deliveryID) \(content) \(outcome)")
        if isNew { checkMessage(to: index) }
        if fault == .refusalFinal, case .answered(401...404, _, _) = answer { return (.taken, 0) }
        return (answer, Self.micro(delay))
    }
}

extension OraclePlant.Route {
    fileprivate func batches(of readings: [Reading], at wall: Instant, _ fault: OracleFault?) -> [ReadingBatch] {
        switch self {
        case .stamped, .unstamped: return [ReadingBatch(receivedAt: wall, readings: readings)]
        case .logger: return readings.map { ReadingBatch(receivedAt: wall, readings: [$0]).markedUnlessBuffered() }
        case .imported:
            let taught = fault == .importTeachesNothing ? Array(readings.suffix(1)) : readings
            return [ReadingBatch(receivedAt: wall, readings: taught).markedAsHistory().historyInOrder()]
        case .agent(_, let size, let isPresentFirst):
            var rest = readings[...]
            if fault == .backlogAsHistory, rest.count > 1 {
                rest = rest.drop { wall.microseconds(since: $0.time) > ReadingBatch.historyAge }
            }
            var parts = isPresentFirst ? rest.popLast().map { [[$0]] } ?? [] : []
            parts += stride(from: 0, to: rest.count, by: size).map { Array(rest.dropFirst($0).prefix(size)) }
            return parts.enumerated().map {
                ReadingBatch(receivedAt: wall.advanced(byMicroseconds: Int64($0)), readings: $1).markedUnlessBuffered()
            }
        }
    }
}
