import Alerting
import Core
import Detection
import Ports
import Telemetry

/// Proves that every fault reaches a person, or that its alarm says why not.
///
/// A plant with limits reports for an hour while the flock, its clock and the receivers fail, and then all stays calm.
/// The production cores score, alert and explain; this world mirrors their drivers. `OracleTruth` computes from the
/// readings alone what was wrong, and the checks compare that with the alarm list and with what each receiver heard.
package final class OracleWorld {
    package typealias Fault = OracleFault

    /// The failed checks, except those of `ends`. A run has passed if both are empty.
    package internal(set) var findings: [String] = []
    /// What happened, if the run was asked to tell.
    package private(set) var story: [String] = []
    /// The number of faults that had to be alarms.
    package var dutiesCount: Int { truth.duties.count }

    package var alarmsCount: Int { store.alarms.count }
    package var messagesCount: Int { receivers.reduce(0) { $0 + $1.log.count } }

    static let step = 2
    static let flushEvery = 10
    static let calmFrom = 3_600
    static let end = calmFrom + 1_200

    let fault: Fault?
    let plant: OraclePlant
    let weather: OracleWeather
    let extras: OracleExtras
    let truth: OracleTruth
    private(set) var limits: LimitIndex
    private let isTelling: Bool
    let garbles: Bool
    let isScripted: Bool
    var random: SeededGenerator
    /// True seconds since the start.
    var age = 0
    var wall = Instant.epoch
    var store: OracleStore
    var isStoreAway = false
    /// Scored readings on their way to the store.
    var unstored: [(batch: ScoredBatch, at: Int)] = []
    /// The number of each probe's readings that have arrived.
    var arrived: [Int]
    var models = ModelRegistry()
    var owner: OracleOwner?
    var callsCount: UInt64 = 0
    var senders = [OracleSender(), OracleSender()]
    var receivers: [OracleReceiver] = []
    var people: OraclePeople
    var sources = OracleSources()
    var notes = OracleNotes()
    var order = OracleOrderJudge()
    package var ends = OracleEndsJudge()

    var moment: Moment { Moment(microseconds: Self.micro(age)) }

    static func micro(_ seconds: Int) -> Int64 { Int64(seconds) * 1_000_000 }

    /// Runs the simulation for `seed` to completion, or to its first finding.
    /// - Parameter isWide: Whether the run has `OracleExtras`.
    /// - Parameter hasVat: Whether they may add a vat, which changes what people do.
    package convenience init(
        seed: UInt64, isWide: Bool = true, hasVat: Bool = true, fault: Fault? = nil, isTelling: Bool = false,
        garbles: Bool = false
    ) {
        self.init(
            seed: seed, isWide: isWide, hasVat: hasVat, fault: fault, isTelling: isTelling, garbles: garbles,
            script: nil)
    }

    /// - Parameter script: Replaces the plant and its troubles. The caller then makes the checks.
    init(
        seed: UInt64, isWide: Bool, hasVat: Bool = false, fault: Fault? = nil, isTelling: Bool, garbles: Bool = false,
        script: (probes: [OraclePlant.Probe], troubles: [OracleWeather.Period])?
    ) {
        (self.fault, self.isTelling, self.garbles, isScripted) =
            (fault, isTelling, garbles, script != nil)
        var random = SeededGenerator(seed: seed)
        weather = OracleWeather(seed: random.next(), periods: script?.troubles)
        var (plant, store) = (OraclePlant(seed: random.next(), weather), OracleStore())
        self.random = SeededGenerator(seed: random.next())
        extras = isWide ? OracleExtras(seed: random.next(), hasVat: hasVat, &plant) : OracleExtras()
        people = OraclePeople(extras, weather, &store)
        truth = OracleTruth(plant, weather, extras)
        if let script { plant = OraclePlant(script.probes) }
        (self.plant, self.store) = (plant, store)
        let places = plant.places
        limits = LimitIndex(plant.limits, places: DeviceMap(places))
        arrived = plant.probes.map { _ in 0 }
        run()
    }

    private func run() {
        // With a model, a detector's alarms mingle with those of the limits.
        if random.oneIn(2) { models = Tank.learned.models }
        let others = OracleReceiver.Role.allCases.dropFirst().shuffled(using: &random).prefix(2)
        for role in [.phone] + others { receivers.append(OracleReceiver(role, &random)) }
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
            age += Self.step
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
            limits = LimitIndex(Array(plant.limits.dropLast()), places: DeviceMap(plant.places))
            use(limits)
            for index in senders.indices { senders[index].core?.valueLimits = limits }
        }
        receiveReadings()
        storeReadings()
        tickOwner()
        sources.tick(in: self)
        for index in senders.indices { tickSender(index) }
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
        case .senderDown: crashSender(0)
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
            give(.sending(false), to: 1)
        default: break
        }
    }

    func tell(_ text: @autoclosure () -> String) {
        if isTelling { story.append("\(age) \(text())") }
    }
}
