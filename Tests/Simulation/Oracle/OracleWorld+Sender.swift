import Alerting
import Core
import Ports
import Telemetry

/// A node in its alerting role.
struct OracleSender {
    var core: AlertCore?
    var feed = LiveEpisodes()
    /// The rows of the live feed that it has not polled yet, and the answers on their way to it.
    var rows: [(row: LiveReading, at: Int)] = []
    var turns: [AnomalyEpisode] = []
    var answers: [(event: AlertCore.Event, at: Int)] = []
    var tickAt = 0
    /// The messages that it has posted, and that the store has not recorded as delivered.
    var unrecorded: Set<AlertDelivery.Key> = []
    /// Whether it has read all that the copies have from other senders.
    var hasRecalled = false
    var composed: Set<Bulletin> = []
}

/// Mirrors the live feed and the driver `Alerts`.
extension OracleWorld {
    /// An idle sender gets a tick only this often, in seconds, which keeps a seed cheap.
    static let idleTick = 20
    private static let digestRule = AlertRule(OracleExtras.digestRule)

    var settings: AlertSettings {
        var settings = AlertSettings(targets: receivers.compactMap { $0.target(at: age) }, node: "node")
        settings.rules = receivers.compactMap(\.rule)
        if extras.oddity != nil, let rule = Self.digestRule { settings.rules.append(rule) }
        return settings
    }

    func startSender(_ index: Int) {
        if senders[index].core == nil {
            senders[index] = OracleSender(core: AlertCore(settings: settings, seed: random.next()))
            senders[index].core?.valueLimits = limits
        }
        (senders[index].feed, senders[index].rows, senders[index].hasRecalled) = (LiveEpisodes(), [], false)
        give(.sending(true), to: index)
    }

    func crashSender(_ index: Int) {
        notes.forgotten.formUnion(
            senders[index].unrecorded.filter { key in !extras.hasCopies && !store.deliveries.contains { $0.key == key }
            })
        senders[index] = OracleSender()
    }

    /// New settings take a restart.
    func restartSenders() {
        for index in senders.indices {
            let wasSender = senders[index].core?.isSender == true
            crashSender(index)
            if wasSender { startSender(index) }
        }
        notes.restartedAt = age
    }

    func publish(_ row: LiveReading) {
        for index in senders.indices where senders[index].core?.isSender == true {
            if !weather.has(.feedDrops, at: age) || random.oneIn(2) { senders[index].rows.append((row, age)) }
        }
    }

    func publish(turn: AnomalyEpisode) {
        for index in senders.indices where senders[index].core?.isSender == true && !weather.has(.feedDrops, at: age) {
            senders[index].turns.append(turn)
        }
    }

    func tickSender(_ index: Int) {
        guard senders[index].core != nil else { return }
        while let place = senders[index].answers.firstIndex(where: { $0.at <= age }) {
            give(senders[index].answers.remove(at: place).event, to: index)
        }
        if !senders[index].rows.isEmpty { pollFeed(index) }
        if age >= senders[index].tickAt { give(.tick, to: index) }
    }

    private func pollFeed(_ index: Int) {
        let newest = age - (weather.has(.feedLags, at: age) ? OracleWeather.lag : 0)
        let rows = senders[index].rows.prefix { $0.at <= newest }.map { garbles ? $0.row.garbled : $0.row }
        senders[index].rows.removeFirst(rows.count)
        if !senders[index].turns.isEmpty { give(.turned(exchange(&senders[index].turns, with: [])), to: index) }
        if fault != .valuesUnread { senders[index].core?.note(rows, now: moment) }
        let news = senders[index].feed.take(rows, at: wall) + senders[index].feed.lasting
        let episodes = news.map { episode in
            !isStoreAway && episode.kind == .silence && senders[index].core?.isNew(episode) == true
                ? store.typed(episode) : episode
        }
        for episode in episodes { tell("feed \(index): \(words(episode))") }
        if !episodes.isEmpty { give(.heard(episodes), to: index) }
        let ends = senders[index].core?.ends(shownBy: rows, now: moment) ?? []
        for episode in ends { tell("rows \(index): \(words(episode))") }
        if !ends.isEmpty { give(.heard(ends), to: index) }
    }

    func give(_ event: AlertCore.Event, to index: Int) {
        var (events, isBusy) = ([event][...], false)
        // Within a step the second sender acts after the first, and the times of its messages say so.
        let (moment, wall) = (moment, wall.advanced(byMicroseconds: Int64(index) * 1_000))
        while let event = garbles ? events.popFirst()?.garbled : events.popFirst() {
            for effect in senders[index].core?.handle(event, now: moment, at: wall) ?? [] {
                if case .look = effect {} else { isBusy = true }
                guard let (answer, delay) = perform(effect, index) else { continue }
                if delay == 0 { events.append(answer) } else { senders[index].answers.append((answer, age + delay)) }
            }
        }
        let isHolding = senders[index].core?.heldUntil != nil
        let hasPending = senders[index].core?.pendingCount ?? 0 > 0
        senders[index].tickAt = age + (isBusy || isHolding ? Self.step : hasPending ? 3 * Self.step : Self.idleTick)
    }

    /// - Returns: The answer, and after how many seconds the sender gets it.
    private func perform(_ effect: AlertCore.Effect, _ index: Int) -> (AlertCore.Event, Int)? {
        let delay = weather.has(.storeLags, at: age) ? Self.step : 0
        switch effect {
        case .look(let request):
            guard let settings = senders[index].core?.settings else { return nil }
            guard !isStoreAway, !losesReply() else {
                if extras.hasCopies { recall(request, settings, index) }
                return (.lookFailed(activeDevices: 3), delay)
            }
            var look = store.look(request, settings, at: wall)
            look.activeDevices = 3
            let asked = weather.has(.ownerCutOff, at: age) ? nil : owner
            look.conditions = asked?.conditions(of: look.questioned, at: wall) ?? SeriesConditions(isWhole: false)
            fault?.spoil(&look, from: store)
            return (.looked(look), delay)
        case .record(let number, let change):
            guard !isStoreAway || extras.hasCopies else { return (.recordFailed(number), delay) }
            let fresh = store.record(change)
            noteRecorded(change, fresh: fresh, by: index)
            guard !losesReply() else { return (.recordFailed(number), delay) }
            if !isStoreAway { store.markTaken(change.taken) }
            senders[1 - index].hasRecalled = false
            if fresh.count + change.known.count < change.deliveries.count { senders[index].hasRecalled = false }
            return (.recorded(number, fresh: fresh), delay)
        case .post(let delivery):
            let (answer, delay) = post(delivery, by: index)
            for other in delivery.others { _ = post(other, by: index) }
            return (.posted(delivery.key, answer), delay)
        case .note(let note):
            if case .told(let alert, let event) = note, !isScripted { ends.check(alert, event, in: self) }
            return nil
        }
    }

    private func recall(_ asked: AlertPoll.Request, _ settings: AlertSettings, _ index: Int) {
        var request = asked
        request.isFull = !exchange(&senders[index].hasRecalled, with: true)
        give(.recalled(store.look(request, settings, at: wall)), to: index)
    }

    private func post(_ delivery: AlertDelivery, by sender: Int) -> (PostAnswer, Int) {
        let taken = PostAnswer.answered(status: 200, retryAfter: nil)
        if fault == .returnNotTold, delivery.occasion == "returned" { return (taken, 0) }
        if fault == .worseNotTold, delivery.occasion == "worse" { return (taken, 0) }
        guard let index = receivers.firstIndex(where: { delivery.key.target.hasSuffix($0.role.rawValue) }) else {
            return (taken, 0)
        }
        order.check(posted: delivery.key, in: self)
        senders[sender].unrecorded.insert(delivery.key)
        let count = receivers[index].log.count
        let (answer, delay) = receivers[index].take(delivery, at: age)
        let isNew = receivers[index].log.count > count
        var content: String { "\(delivery.occasion ?? "") \(delivery.priority ?? .low) \(delivery.value ?? 0)" }
        var outcome: String { isNew ? "taken" : "\(answer)" }
        tell("post \(sender): \(delivery.key.target) \(delivery.key.deliveryID) \(content) \(outcome)")
        if isNew { checkMessage(to: index) }
        if fault == .refusalFinal, case .answered(401...404, _, _) = answer { return (taken, 0) }
        return (answer, delay)
    }
}
