import Alerting
import Core
import Detection
import Ports
import Telemetry

/// Simulates a plant with alarm limits and operators on a virtual clock. Tanks warm up and a gateway fails. Meanwhile
/// owners change, alert senders crash or overlap, the live feed drops readings, the receiver fails, and the store lags,
/// goes down and loses replies.
///
/// The production cores do the scoring and alerting. The checks compare the alarm list with the ground truth.
package struct PlantWorld {
    /// Deliberately injected bugs. Each proves that the checks can fail.
    package enum Fault: String, CaseIterable, Sendable {
        /// A new owner starts without the device's state.
        case stateDropped
        /// A sender's write replaces the whole row and erases the operators' actions.
        case rowReplaced
        /// A new sender does not load its predecessor's alarms.
        case alarmsNotRead
        /// A sender relies on the live feed alone.
        case episodesNotRead
        /// Owners do not load the alarm limits.
        case limitsNotRead
    }

    struct Sender {
        var core: AlertCore?
        var feed = LiveEpisodes()
        /// Effects to perform on the next tick. Their results arrive one tick later.
        var effects: [AlertCore.Effect] = []
        var answers: [AlertCore.Event] = []
    }

    /// The failed checks. Empty if the run passed.
    package internal(set) var findings: [String] = []
    /// The number of acknowledgements that the store accepted.
    package internal(set) var acknowledgementsCount = 0
    package var alarmsCount: Int { alarms.count }

    let fault: Fault?
    var random: SeededGenerator
    var time = Tank.start
    var tanks = Tank.learned.tanks
    var sensors: [GatewaySensor] = []
    var limits: [AlarmLimit] = []
    private var models = Tank.learned.models
    var senders = [Sender(), Sender()]
    var alarms: [AlertID: Alarm] = [:]
    var acknowledged: [AlertID: Alarm.Acknowledgement] = [:]
    var deliveries: [AlertDelivery.Key: AlertDelivery] = [:]
    var received: Set<AlertDelivery.Key> = []
    var isStoreAway = false
    /// Readings up to this time are in the store.
    var storedUntil = Tank.start
    /// The time since which exactly one sender has been active and the store available.
    var steadySince = Tank.start

    static let second: Int64 = 1_000_000
    private static let tick = 2 * second
    private static let calmFrom = Tank.start.advanced(byMicroseconds: 2_400 * second)
    private static let end = calmFrom.advanced(byMicroseconds: 1_200 * second)

    var isCalm: Bool { time >= Self.calmFrom }

    /// Runs the simulation for `seed` to completion.
    package init(seed: UInt64, fault: Fault? = nil) {
        self.fault = fault
        random = SeededGenerator(seed: seed)
        planTanks()
        if random.draw(below: 2) == 0 { planGateway() }
        if fault != .limitsNotRead { models.limits = LimitIndex(limits) }
        start(0)
        while time < Self.end, findings.isEmpty { step() }
        if findings.isEmpty { checkOutcome() }
    }

    private mutating func later(_ time: Instant, readings: ClosedRange<Int>) -> Instant {
        time.advanced(byMicroseconds: Int64(readings.lowerBound + random.draw(below: readings.count)) * Tank.interval)
    }

    private mutating func planTanks() {
        for index in tanks.indices {
            var from = later(time, readings: 1...40)
            while from < Self.calmFrom {
                let length = random.draw(below: 2) == 0 ? 1...4 : 5...60
                let planned = later(from, readings: length)
                let to = planned < Self.calmFrom ? planned : .distantFuture
                tanks[index].spells.append(Tank.Spell(span: from..<to, value: random.draw(below: 3) == 0 ? 24 : 12))
                let pause = random.draw(below: 2) == 0 ? 1...3 : 4...60
                from = later(planned, readings: pause)
            }
            for (high, priority) in [(8.0, AlarmPriority.medium), (20, .high)] where random.draw(below: 2) == 0 {
                let device = tanks[index].series.device.text
                limits.append(
                    AlarmLimit(
                        id: "\(device)-\(priority.name)", metric: Tank.metric, devices: GlobPattern(device), low: nil,
                        high: high, priority: priority))
            }
        }
    }

    private mutating func planGateway() {
        let failure = later(time, readings: 1...50)
        let repair = later(failure, readings: 10...60)
        let lostCount = [0, 1, 1, 10][random.draw(below: 4)]
        for index in 0..<10 {
            let phase = Int64(random.draw(below: Int(Tank.interval)))
            sensors.append(
                GatewaySensor(
                    series: Series(
                        device: DeviceID(unchecked: "sensor-\(index)"), metric: Metric(unchecked: "m\(index % 4)")),
                    lastHeard: failure.advanced(byMicroseconds: -phase),
                    back: index < lostCount ? nil : repair.advanced(byMicroseconds: phase)))
        }
    }

    // MARK: Time

    private mutating func step() {
        let before = time
        time = time.advanced(byMicroseconds: Self.tick)
        haveDisasters()
        let isReporting = time.microseconds.isMultiple(of: Tank.interval)
        let readings = isReporting ? report() : []
        let turns = sensors.filter { [$0.noticed, $0.back].contains { $0.map { before < $0 && $0 <= time } == true } }
        for index in senders.indices {
            let (answers, effects) = (senders[index].answers, senders[index].effects)
            senders[index].effects = []
            senders[index].answers = effects.compactMap { perform($0) }
            for answer in answers { give(answer, to: index) }
            let isHeard = senders[index].core?.isSender == true && (isCalm || random.draw(below: 10) > 0)
            let heard =
                isHeard ? senders[index].feed.take(readings, at: time) + turns.compactMap { $0.silence(at: time) } : []
            give(heard.isEmpty ? .tick : .heard(heard), to: index)
        }
        guard isReporting, !isStoreAway else { return }
        checkList()
        if random.draw(below: 6) == 0 { acknowledge() }
    }

    private mutating func report() -> [LiveReading] {
        tanks.indices.compactMap { index in
            let reading = tanks[index].report(at: time, &models, &random)
            if random.draw(below: 40) == 0 {
                tanks[index].changeOwner(at: time, &models, keepsState: fault != .stateDropped)
            }
            return reading
        }
    }

    private mutating func haveDisasters() {
        let index = random.draw(below: 2)
        if isCalm {
            isStoreAway = false
            if senders[0].core == nil { start(0) }
            for index in senders.indices { send(index == 0, index) }
        } else {
            switch random.draw(below: 300) {
            case 0: senders[index] = Sender()
            case 1...8 where senders[index].core == nil: start(index)
            case 9, 10: send(true, index)
            case 11, 12: send(false, index)
            case 13: isStoreAway = true
            case 14...19: isStoreAway = false
            default: break
            }
        }
        if isStoreAway || senders.count(where: { $0.core?.isSender == true }) != 1 { steadySince = time }
        guard !isStoreAway else { return }
        storedUntil = max(storedUntil, time.advanced(byMicroseconds: -Int64(random.draw(below: 30)) * Self.second))
    }

    private mutating func start(_ index: Int) {
        let settings = AlertSettings(targets: [AlertTarget(id: "t", label: "t")], node: "n\(index)")
        senders[index] = Sender(core: AlertCore(settings: settings, seed: random.next()))
        senders[index].core?.valueLimits = LimitIndex(limits)
        send(true, index)
    }

    private mutating func send(_ isSender: Bool, _ index: Int) {
        guard senders[index].core?.isSender == !isSender else { return }
        senders[index].feed = LiveEpisodes()
        steadySince = time
        give(.sending(isSender), to: index)
    }

    private mutating func give(_ event: AlertCore.Event, to index: Int) {
        let effects = senders[index].core?.handle(event, now: Moment(microseconds: time.microseconds), at: time)
        senders[index].effects += effects ?? []
    }
}
