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
    /// Deliberately injected bugs. Each proves that the checks can fail.
    package enum Fault: String, CaseIterable, Sendable {
        /// An alarm that returns after its end was told is not told again.
        case returnNotTold
        /// A message that a receiver refuses is never retried.
        case refusalFinal
        /// An alarm that gets much worse is not told again.
        case worseNotTold
        /// A limit's `for` runs out only when a reading comes.
        case noTimer
        /// Only whole devices fall silent.
        case noSeriesSilence
        /// A limit covers only the metric with its exact name.
        case patternsIgnored
        /// An owner that starts without the store has no limits until the store answers.
        case noLocalLimits
        /// Readings without a timestamp are late after the clock went back.
        case clockNotFollowed
        /// The old readings of an agent's backlog are history, and no limit applies to them.
        case backlogAsHistory
        /// An import teaches no rhythm.
        case importTeachesNothing
        /// An alarm counts as sent while its message fails.
        case failingShownAsSent
        /// An alarm counts as sent while a rule or a mute holds it back.
        case heldShownAsSent
    }

    /// The failed checks. Empty if the run passed.
    package internal(set) var findings: [String] = []
    /// What happened, if the run was asked to tell.
    package private(set) var story: [String] = []
    /// The number of faults that had to be alarms.
    package var dutiesCount: Int { truth.duties.count }
    /// The number of faults that fall under the known limitation about wrong clocks (docs/use/alarms.md).
    package var excusedCount: Int { truth.excusedCount }
    package var alarmsCount: Int { store.alarms.count }
    package var messagesCount: Int { receivers.reduce(0) { $0 + $1.log.count } }

    static let step = 2
    static let flushEvery = 10
    static let calmFrom = 3_600
    static let end = calmFrom + 1_200

    let fault: Fault?
    let plant: OraclePlant
    let weather: OracleWeather
    let truth: OracleTruth
    let limits: LimitIndex
    private let isTelling: Bool
    var random: SeededGenerator
    /// True seconds since the start.
    var now = 0
    var wall = Instant.epoch
    var store = OracleStore()
    var isStoreAway = false
    /// Scored readings on their way to the store.
    var unstored: [(series: Series, row: OracleStore.Row, at: Int)] = []
    /// The number of each probe's readings that have arrived.
    var arrived: [Int]
    var models = ModelRegistry()
    var owner: OracleOwner?
    var callsCount: UInt64 = 0
    var senders = [OracleSender(), OracleSender()]
    var receivers: [OracleReceiver] = []
    var notes = OracleNotes()

    var moment: Moment { Moment(microseconds: Self.micro(now)) }

    static func micro(_ seconds: Int) -> Int64 { Int64(seconds) * 1_000_000 }

    /// Runs the simulation for `seed` to completion, or to its first finding.
    package init(seed: UInt64, fault: Fault? = nil, isTelling: Bool = false) {
        (self.fault, self.isTelling) = (fault, isTelling)
        var random = SeededGenerator(seed: seed)
        weather = OracleWeather(seed: random.next())
        plant = OraclePlant(seed: random.next(), weather)
        truth = OracleTruth(plant, weather)
        let places = plant.places
        limits = LimitIndex(plant.limits, places: DeviceMap(places))
        arrived = plant.probes.map { _ in 0 }
        self.random = SeededGenerator(seed: random.next())
        run()
    }

    private func run() {
        // With a model, a detector's alarms mingle with those of the limits.
        if random.oneIn(2) { models = Tank.learned.models }
        let others = OracleReceiver.Role.allCases.dropFirst().shuffled(using: &random).prefix(2)
        for role in [.phone] + others { receivers.append(OracleReceiver(role, &random)) }
        for period in weather.periods { tell("planned: \(period.trouble) \(period.span)") }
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
        while now < Self.end, findings.isEmpty {
            advance()
            now += Self.step
        }
    }

    private func advance() {
        wall = weather.wall(now)
        isStoreAway = weather.has(.storeAway, at: now)
        for period in weather.periods {
            if period.span.lowerBound == now { begin(period.trouble) }
            if period.span.upperBound == now { end(period.trouble) }
        }
        if now > 0, receivers.contains(where: { $0.validFrom == now }) { restartSenders() }
        receiveReadings()
        storeReadings()
        tickOwner()
        for index in senders.indices { tickSender(index) }
        guard now.isMultiple(of: 30) else { return }
        checkReceivers()
        guard !isStoreAway, now.isMultiple(of: 90) || now == Self.end - 30 else { return }
        let listed = Alarm.listed(Array(store.alarms.values), [])
        checkList(listed)
        let before = (store.mutes, notes.acknowledged.count)
        act(on: listed)
        if before != (store.mutes, notes.acknowledged.count) {
            for index in senders.indices { senders[index].tickAt = now }
        }
    }

    private func begin(_ trouble: OracleWeather.Trouble) {
        switch trouble {
        case .ownerDown: crashOwner()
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

    /// People acknowledge, mute and unmute.
    private func act(on listed: [Alarm]) {
        if !store.mutes.isEmpty, now >= Self.calmFrom || random.oneIn(4) {
            tell("unmuted")
            store.mutes = []
        }
        guard now < Self.calmFrom else { return }
        if store.mutes.isEmpty, random.oneIn(60) {
            let device = random.oneIn(2) ? nil : random.pick(plant.probes).series.device
            store.mutes = [Mute(scope: Mute.Scope(device: device), since: wall, until: nil, reason: "cleaning")]
            tell("muted \(device?.text ?? "all")")
        }
        let open = listed.filter { $0.state(at: wall) == .open }
        guard !open.isEmpty, random.oneIn(15) else { return }
        let shown = random.pick(open)
        // Like a real node: merge the rows listed as one alarm into its main row, then apply the action.
        _ = store.record(AlertChange(alerts: [shown.alert]))
        guard case .done(let seen) = store.alarms[shown.id]?.after(AlarmAct(.acknowledge, by: "Ada", at: wall)) else {
            return
        }
        store.alarms[shown.id] = seen
        notes.acknowledged.append((shown.alert.episode, now))
        tell("acknowledged \(shown.id)")
    }

    func tell(_ text: @autoclosure () -> String) {
        if isTelling { story.append("\(now) \(text())") }
    }
}
