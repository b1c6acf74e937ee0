import Alerting
import Core
import Ports
import Telemetry

/// A node in its alerting role.
struct VirtualSender {
    var core: AlertCore?
    /// Counts the starts of all senders. Answers to an earlier one are dropped.
    fileprivate(set) var life = 0
    var feed = LiveEpisodes()
    /// The rows and turns of the live feed that it has not polled yet.
    var rows: [(row: LiveReading, at: Int)] = []
    var turns: [AnomalyEpisode] = []
    var tickAt = 0
    /// Whether it has read all that the copies have from other senders.
    fileprivate var hasRecalled = false
    var composed: Set<Bulletin> = []
}

/// Production `AlertCore`s and their store on a virtual clock. It mirrors the driver `Alerts`.
///
/// Each simulation of alarms is a subclass, which adds what goes wrong and its own checks. All of them check that "over"
/// means recovered.
package class AlarmWorld {
    private enum Errand {
        case effect(AlertCore.Effect)
        case answer(AlertCore.Event)
    }

    static let step = 2
    /// An idle sender needs a tick only this often, in seconds, which keeps a seed cheap.
    static let idleTick = 20
    /// The most answers that one event may lead to while no time passes.
    private static let eventsMax = 2_000

    /// The failed checks.
    package private(set) var findings: [String] = []
    /// The ends that said "recovered" of a lasting fault. They end no run, so that they hide no other finding.
    package private(set) var falseEnds: [String] = []
    /// What happened, if the run was asked to tell.
    package private(set) var story: [String] = []

    let origin: Instant
    private let isTelling: Bool
    var random: SeededGenerator
    /// The true time since `origin`, and what the flock's clock shows.
    var moment = Moment(microseconds: 0)
    var wall: Instant
    var store = AlarmRecords()
    var isStoreAway = false
    var limits = LimitIndex() { didSet { for index in senders.indices { senders[index].core?.valueLimits = limits } } }
    var names = NameCatalogue() { didSet { for index in senders.indices { senders[index].core?.names = names } } }
    var senders: [VirtualSender]
    private var livesCount = 0
    private var underWay: [(errand: Errand, life: Int, due: Moment)] = []

    init(random: SeededGenerator, origin: Instant, sendersCount: Int = 2, isTelling: Bool = false) {
        (self.random, self.origin, wall, self.isTelling) = (random, origin, origin, isTelling)
        senders = Array(repeating: VirtualSender(), count: sendersCount)
    }

    package final var alarmsCount: Int { store.alarms.count }
    /// Whole seconds since `origin`.
    final var age: Int { Int(moment.microseconds / 1_000_000) }

    static func micro(_ seconds: Int) -> Int64 { Int64(seconds) * 1_000_000 }

    final func pass(_ microseconds: Int64) {
        (moment, wall) = (moment.advanced(byMicroseconds: microseconds), wall.advanced(byMicroseconds: microseconds))
    }

    // MARK: What a simulation adds

    func settings(of sender: Int) -> AlertSettings { AlertSettings(targets: [], node: "n\(sender)") }

    var devicesCount: Int { 3 }
    /// Whether the nodes have copies of the alarms, which stand in for the store.
    var hasCopies: Bool { false }
    /// The microseconds that the next request takes to arrive, and that its answer takes.
    func delayOfRequest() -> Int64 { 0 }
    func delayOfAnswer() -> Int64 { 0 }
    func losesReply() -> Bool { false }
    func altered(_ event: AlertCore.Event) -> AlertCore.Event { event }
    /// Replaces those of the store.
    func pauses() -> (mutes: [Mute], work: [Shelving])? { nil }
    func complete(_ look: inout AlertPoll) {}
    func noteRecorded(_ change: AlertChange, fresh: Set<AlertDelivery.Key>, by life: Int) {}
    func noteTold(_ alert: Alert, _ event: AlertDelivery.Event) {}

    /// - Returns: The receiver's answer, and after how many microseconds it comes.
    func post(_ delivery: AlertDelivery, by life: Int) -> (PostAnswer, after: Int64) { (.taken, 0) }

    /// The truth: whether the fault that was told with this alarm has gone on without a pause.
    func lasts(_ alert: Alert) -> Bool { false }

    func saysRecovered(_ alert: Alert) -> Bool { Alarm(alert).ending == .recovered }

    // MARK: Senders

    final func startSender(_ index: Int, isSending: Bool = true) {
        if senders[index].core == nil {
            livesCount += 1
            var core = AlertCore(settings: settings(of: index), seed: random.next())
            (core.valueLimits, core.names) = (limits, names)
            senders[index] = VirtualSender(core: core, life: livesCount)
        }
        if isSending { send(true, index) }
    }

    final func send(_ isSender: Bool, _ index: Int) {
        if isSender {
            (senders[index].feed, senders[index].rows, senders[index].hasRecalled) = (LiveEpisodes(), [], false)
        }
        give(.sending(isSender), to: index)
    }

    /// What it has asked of the store and the receivers still arrives.
    final func crashSender(_ index: Int) { senders[index] = VirtualSender() }

    /// Lets the sender's requests and answers arrive that are due. Those of crashed senders come with the first one's.
    final func runErrands(of index: Int) {
        func isOwn(_ life: Int) -> Bool { sender(life) ?? 0 == index }
        while let place = underWay.firstIndex(where: { $0.due <= moment && isOwn($0.life) }) {
            let (errand, life, _) = underWay.remove(at: place)
            var answer: AlertCore.Event?
            switch errand {
            case .effect(let effect): answer = perform(effect, life)
            case .answer(let event): answer = event
            }
            if let answer, sender(life) != nil { give(answer, to: index) }
        }
    }

    final func give(_ event: AlertCore.Event, to index: Int) {
        var (events, isBusy, count) = ([event][...], false, 0)
        // Within a step the senders act in turn, and the times of their messages say so.
        let (moment, wall, life) = (moment, wall.advanced(byMicroseconds: Int64(index) * 1_000), senders[index].life)
        while let event = events.popFirst().map(altered) {
            count += 1
            guard count <= Self.eventsMax else { return expect(false, "a sender does not come to rest: at \(age) s") }
            for effect in senders[index].core?.handle(event, now: moment, at: wall) ?? [] {
                if case .look = effect {} else { isBusy = true }
                if case .note(let note) = effect {
                    if case .told(let alert, let event) = note { check(told: alert, event) }
                } else if case let delay = delayOfRequest(), delay > 0 {
                    underWay.append((.effect(effect), life, moment.advanced(byMicroseconds: delay)))
                } else if let answer = perform(effect, life) {
                    events.append(answer)
                }
            }
        }
        let isHolding = senders[index].core?.heldUntil != nil
        let hasPending = senders[index].core?.pendingCount ?? 0 > 0
        senders[index].tickAt = age + (isBusy || isHolding ? Self.step : hasPending ? 3 * Self.step : Self.idleTick)
        // A real node ticks several times a second, so its ends do not trail those of a second sender.
        if senders.count(where: { $0.core?.isSender == true }) > 1, let due = senders[index].core?.endsAt {
            let wait = max(0, due.microseconds(since: self.wall)) / 1_000_000
            senders[index].tickAt = min(senders[index].tickAt, age + Int(min(wait, Int64(Self.idleTick))))
        }
    }

    private func sender(_ life: Int) -> Int? { senders.firstIndex { $0.life == life } }

    /// - Returns: The answer, unless it takes time.
    private func perform(_ effect: AlertCore.Effect, _ life: Int) -> AlertCore.Event? {
        let (answer, delay): (AlertCore.Event, Int64)
        switch effect {
        case .look(let request):
            guard let index = sender(life) else { return nil }
            (answer, delay) = (look(request, for: index), delayOfAnswer())
        case .record(let number, let change):
            (answer, delay) = (
                record(change, by: life).map { .recorded(number, fresh: $0) } ?? .recordFailed(number), delayOfAnswer()
            )
        case .post(let delivery):
            let (status, after) = post(delivery, by: life)
            for other in delivery.others { _ = post(other, by: life) }
            (answer, delay) = (.posted(delivery.key, status), after)
        case .note: return nil
        }
        guard delay > 0 else { return answer }
        underWay.append((.answer(answer), life, moment.advanced(byMicroseconds: delay)))
        return nil
    }

    private func look(_ request: AlertPoll.Request, for index: Int) -> AlertCore.Event {
        let settings = senders[index].core?.settings ?? settings(of: index)
        guard !isStoreAway, !losesReply() else {
            if hasCopies {
                var recalled = request
                recalled.isFull = !exchange(&senders[index].hasRecalled, with: true)
                give(.recalled(read(recalled, settings)), to: index)
            }
            return .lookFailed(activeDevices: devicesCount)
        }
        var look = read(request, settings)
        look.activeDevices = devicesCount
        complete(&look)
        return .looked(look)
    }

    private func read(_ request: AlertPoll.Request, _ settings: AlertSettings) -> AlertPoll {
        var look = store.look(request, settings, at: wall)
        if let (mutes, work) = pauses() { (look.mutes, look.shelvings) = (mutes, look.shelvings + work) }
        return look
    }

    /// - Returns: The new deliveries; nil if the sender learns of a failure.
    private func record(_ change: AlertChange, by life: Int) -> Set<AlertDelivery.Key>? {
        guard !isStoreAway || hasCopies else { return nil }
        let fresh = store.record(change)
        noteRecorded(change, fresh: fresh, by: life)
        guard !losesReply() else { return nil }
        if !isStoreAway { store.markTaken(change.taken) }
        let isBehind = fresh.count + change.known.count < change.deliveries.count
        for index in senders.indices where isBehind || senders[index].life != life {
            senders[index].hasRecalled = false
        }
        return fresh
    }

    // MARK: Checks

    private func check(told alert: Alert, _ event: AlertDelivery.Event) {
        if event.isEnd, saysRecovered(alert), lasts(alert) {
            falseEnds.append("a lasting fault has recovered: at \(age) s, \(words(alert.episode))")
        }
        noteTold(alert, event)
    }

    final func expect(_ isSo: Bool, _ finding: @autoclosure () -> String) { if !isSo { findings.append(finding()) } }

    final func tell(_ text: @autoclosure () -> String) { if isTelling { story.append("\(age) \(text())") } }

    final func seconds(_ time: Instant?) -> String {
        time.map { "\($0.microseconds(since: origin) / 1_000_000)" } ?? ""
    }

    final func words(_ episode: AnomalyEpisode) -> String {
        let since = episode.limitSince.map { " since \(seconds($0))" } ?? ""
        return
            "\(episode.id) \(seconds(episode.start))..\(seconds(episode.end)) \(episode.value) \(episode.model)\(since)"
    }
}

extension PostAnswer {
    static let taken = PostAnswer.answered(status: 200, retryAfter: nil)
}
