import Alerting
import Core
import Ports
import Telemetry

/// Simulates senders that crash and fail over, a store with outages and lost replies, and a failing receiver, in steps of
/// a quarter of a second. The black-box checks compare what happened to devices with what the receiver got.
package final class AlertWorld: AlarmWorld {
    /// A ground-truth episode. The store shows its start from `seen` and its end from `endSeen`.
    struct Truth {
        let episode: AnomalyEpisode
        let seen: Instant
        let endSeen: Instant
    }

    /// When each node subscribed to the live feed.
    private var listensFrom = [Instant.epoch, .epoch]
    private(set) var truths: [Truth] = []
    private var lastEnd = Instant.epoch
    package private(set) var received: [(id: String, body: [UInt8])] = []
    private(set) var mostPending = 0
    private var isCalm = false
    /// The first acknowledgement of each alarm.
    private(set) var seen: [AlertID: Alarm.Acknowledgement] = [:]
    private let sameWithin: Int64

    static let tick: Int64 = 250_000
    static let devices = 12

    /// - Parameter sameWithin: as in `AlertLimits`.
    package init(seed: UInt64, sameWithin: Int64 = 0, isTelling: Bool = false) {
        self.sameWithin = sameWithin
        super.init(random: SeededGenerator(seed: seed), origin: Self.start, isTelling: isTelling)
    }

    /// Injects faults for `minutes`, then runs without faults until all deliveries must be complete.
    package func run(minutes: Int, isCalm: Bool = false) {
        self.isCalm = isCalm
        makeTruths(minutes: minutes)
        start(0)
        while age < minutes * 60 { step() }
        (self.isCalm, isStoreAway) = (true, false)
        if senders[0].core == nil { start(0) }
        send(true, 0)
        send(false, 1)
        while age < minutes * 60 + 7_200 { step() }
    }

    private func makeTruths(minutes: Int) {
        for device in 0..<Self.devices {
            var start = 5 + random.drawUnit() * 120
            while start < Double(minutes) * 60 - 120 {
                let end = start + 0.3 + random.drawUnit() * random.drawUnit() * 300
                let kind: AnomalyEpisode.Kind = random.draw(below: 4) == 0 ? .silence : .anomaly
                // Each device has its own metric, because other tests cover grouping.
                let episode = Self.episode("d\(device)", start, end, metric: "m\(device)", kind: kind)
                let lag = Int64(random.draw(below: 20_000_000))
                truths.append(
                    Truth(
                        episode: episode, seen: episode.start.advanced(byMicroseconds: lag),
                        endSeen: (episode.end ?? episode.start).advanced(byMicroseconds: lag)))
                start = end + 5 + random.drawUnit() * 200
            }
        }
        truths.sort { $0.episode.start < $1.episode.start }
        lastEnd = truths.compactMap(\.episode.end).max() ?? wall
        for truth in truths { tell("truth \(words(truth.episode)), stored at \(seconds(truth.seen))") }
    }

    // MARK: Time

    private func step() {
        let before = wall
        pass(Self.tick)
        if !isCalm { haveDisasters() }
        if sameWithin > 0, !isStoreAway { acknowledge() }
        if !isCalm || before.microseconds(since: lastEnd) < 1_000_000 { tellLive(after: before) }
        for index in senders.indices {
            runErrands(of: index)
            give(.tick, to: index)
            mostPending = max(mostPending, senders[index].core?.pendingCount ?? 0)
        }
    }

    private func haveDisasters() {
        if random.draw(below: 240) == 0 { isStoreAway.toggle() }
        if isStoreAway, random.draw(below: 80) == 0 { isStoreAway = false }
        let (index, before) = (random.draw(below: 2), senders.map { $0.core?.isSender })
        defer {
            if case let now = senders.map({ $0.core?.isSender }), now != before { tell("sending: \(now)") }
        }
        switch random.draw(below: 400) {
        case 0: crashSender(index)
        case 1...8 where senders[index].core == nil: start(index)
        // The ring moves, or two rings disagree for a while.
        case 9, 10: send(true, index)
        case 11: send(false, index)
        default: break
        }
    }

    /// An operator occasionally acknowledges one alarm.
    private func acknowledge() {
        guard random.draw(below: 200) == 0 else { return }
        let open = store.alarms.values.filter { $0.state(at: wall) == .open }.sorted { $0.id < $1.id }
        guard !open.isEmpty else { return }
        let alarm = open[random.draw(below: open.count)]
        let act = AlarmAct(.acknowledge, by: "person \(random.draw(below: 5))", at: wall, rev: alarm.rev)
        if store.act(act, on: alarm), seen[alarm.id] == nil { seen[alarm.id] = store.alarms[alarm.id]?.acknowledgement }
    }

    private func start(_ index: Int) {
        listensFrom[index] = wall
        startSender(index)
    }

    /// The feed reports transitions. A subscriber that joins during an episode names it after the first reading that it
    /// receives.
    private func tellLive(after before: Instant) {
        for index in senders.indices where senders[index].core != nil {
            guard isCalm || random.draw(below: 10) > 0 else { continue }
            let from = listensFrom[index]
            var heard: [AnomalyEpisode] = []
            for truth in truths where truth.episode.start <= wall {
                guard let end = truth.episode.end, end > before.advanced(byMicroseconds: -1_000_000) else { continue }
                let start = max(truth.episode.start, from)
                guard end > from else { continue }
                let isTurn = truth.episode.start > before || (end > before && end <= wall)
                guard isTurn || (truth.episode.kind == .anomaly && random.draw(below: 8) == 0) else { continue }
                heard.append(
                    AnomalyEpisode(
                        id: start == truth.episode.start ? truth.episode.id : "\(truth.episode.id)+late",
                        kind: truth.episode.kind, series: truth.episode.series, start: start, peak: start,
                        end: end <= wall ? end : nil, score: 0.8, value: 1, reason: "far",
                        model: truth.episode.model))
            }
            for episode in heard { tell("n\(index) hears \(words(episode))") }
            if !heard.isEmpty { give(.heard(heard), to: index) }
        }
    }

    // MARK: Store and receiver

    override func settings(of sender: Int) -> AlertSettings {
        var settings = AlertSettings(targets: [Self.target], flock: "f", node: "n\(sender)")
        settings.limits.sameWithin = sameWithin
        // The checks know no incidents, and silences would form one whatever their metrics are.
        settings.limits.silentDevicesMin = Self.devices + 1
        return settings
    }

    override var devicesCount: Int { Self.devices }
    override func delayOfRequest() -> Int64 { delay(atMost: 1) }
    override func delayOfAnswer() -> Int64 { delay(atMost: 1) }
    override func losesReply() -> Bool { !isCalm && random.draw(below: 10) == 0 }

    private func delay(atMost seconds: Double) -> Int64 {
        1 + Int64(random.drawUnit() * (isCalm ? 0.3 : seconds) * 1e6)
    }

    override func lasts(_ alert: Alert) -> Bool {
        truths.contains {
            $0.episode.series == alert.episode.series && $0.episode.start <= alert.through
                && wall < $0.episode.end ?? .distantFuture
        }
    }

    override func post(_ delivery: AlertDelivery, by life: Int) -> (PostAnswer, after: Int64) {
        let luck = isCalm ? 0 : random.draw(below: 8)
        if luck <= 3 { received.append((delivery.key.deliveryID, delivery.body)) }
        tell("life \(life) posts \(delivery.key.deliveryID), which \(luck <= 3 ? "arrives" : "is lost")")
        let answer: PostAnswer =
            switch luck {
            case 0...2: .taken
            case 3: .unanswered(reason: "connection closed")
            case 4: .unanswered(reason: "no answer in time")
            case 5: .answered(status: 429, retryAfter: 5_000_000)
            case 6: .answered(status: 302, retryAfter: nil)
            default: .answered(status: 500, retryAfter: nil)
            }
        return (answer, delay(atMost: luck == 4 ? 10 : 1))
    }

    override func noteRecorded(_ change: AlertChange, fresh: Set<AlertDelivery.Key>, by life: Int) {
        for alert in change.alerts { tell("life \(life) records \(words(alert.episode))") }
    }

    override func complete(_ look: inout AlertPoll) {
        guard look.request.isFull else { return }
        tell("a poll reads \(seconds(look.request.from))..\(seconds(look.request.to))")
        look.episodes = stored(from: look.request.from, to: look.request.to)
        for followed in look.request.followed + look.unknownIncidents {
            let (query, cause) = (followed.query, followed.cause)
            look.followed[followed.alert] = stored(from: query.from, to: query.to).filter {
                $0.kind == cause && $0.series.metric == query.metric
            }
        }
    }

    /// Anomalies are rebuilt from the readings in the range (one per second), so one that began earlier is truncated
    /// and gets a different id.
    private func stored(from: Instant, to: Instant) -> [AnomalyEpisode] {
        stored.filter { $0.start < to && ($0.end ?? .distantFuture) >= from }.compactMap { one in
            guard one.kind == .anomaly, one.start < from else { return one }
            let late = from.microseconds(since: one.start) % 1_000_000
            let start = late == 0 ? from : from.advanced(byMicroseconds: 1_000_000 - late)
            guard start < min(to, one.end ?? .distantFuture) else { return nil }
            return AnomalyEpisode(
                id: "\(one.series.device)/\(one.series.metric)/\(start.microseconds)", kind: one.kind,
                series: one.series, start: start, peak: start, end: one.end, score: one.score, value: one.value,
                reason: one.reason, model: one.model)
        }
    }

    private var stored: [AnomalyEpisode] {
        truths.filter { $0.seen <= wall }.map { $0.endSeen <= wall ? $0.episode : $0.episode.with(end: nil) }
    }

    var pending: [AlertDelivery.Key] {
        store.deliveries.filter { $0.state == .pending }.map(\.key).sorted()
            + senders.compactMap(\.core).filter { $0.pendingCount > 0 }.map { _ in
                AlertDelivery.Key(alert: "in memory", event: .start, target: "")
            }
    }
}
