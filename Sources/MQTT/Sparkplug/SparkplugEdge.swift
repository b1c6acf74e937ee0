import Formats
import MQTTCore
import Ports
import Telemetry

/// The session of one edge node: its devices, and what is still known of them. Spans are in microseconds.
struct SparkplugEdge: Sendable {
    /// After a longer time without a reader, devices no longer count as alive.
    private static let interruptionMax: Int64 = 60_000_000
    /// For how long a device counts as alive without a message, once its death may have been lost.
    static let presumptionMax: Int64 = 21_600_000_000
    /// After this long without a message, none is taken to be on its way.
    private static let quietMin: Int64 = 2_000_000

    let name: String
    /// By their ids. The edge node is among them.
    private(set) var devices: SparkplugDevices = [:]
    /// The devices that fall silent unless they send. The next reader must know them, also if a birth has left them out.
    var awaited: Set<DeviceID> = []
    var rebirths = SparkplugRebirths()
    var timeline = SparkplugTimeline()
    private var session = SparkplugSession()
    private var order = SparkplugOrder()
    /// When the last message was read, and its time. Nil while later ones may have been lost unseen.
    private var confirmed: (at: Moment, time: Instant?)?
    /// The time of the newest reading of the devices that have gone.
    private var newest = Instant.distantPast
    /// Whether this connection is taken into account, and whether it has brought a message.
    private var (isResumed, isHeard) = (true, true)
    /// Whether a session has come before this one, and the time of its last message that was read.
    private var past: (exists: Bool, end: Instant?) = (false, nil)
    /// Whether any device is in doubt.
    private var hasDoubts = false
    /// Whether the stored state was that of other births.
    private var isTorn = false

    init(_ name: String) { self.name = name }

    /// Whether a measured clock shows that the last message has not waited in a queue.
    func isFresh(at time: Instant) -> Bool {
        timeline.clock.isMeasured && confirmed?.time.map { time.microseconds(since: $0) <= Self.quietMin } == true
    }

    private var lastTime: Instant? { timeline.lastTime }

    // MARK: Messages

    mutating func take(_ message: SparkplugMessage, _ news: inout SparkplugNews, _ now: Moment) {
        news.unsaved.insert(name)
        if message.isOfEdge, message.topic.kind == .death { return bury(message, &news, now) }
        rebirths.hear(isRebirth: message.beginsSession && !devices.isEmpty, now)
        isHeard = true
        if order.hasGap { timeline.clock.preview(message) }
        follow(order.take(message, isOfEndedSession: session.isStale(birth: message, now), now), &news, now)
    }

    mutating func takeUnreadable(_ topic: Sparkplug.Topic, of id: DeviceID, _ news: inout SparkplugNews, _ now: Moment)
    {
        news.unsaved.insert(name)
        if topic.kind == .death { doubt(&news, now) { topic.device == topic.edge || $0.id == id } }
        guard topic.kind == .data else { return lose(.lostSession, aliases: true, &news, now) }
        order.passOne()
        devices[id]?.forget(now)
        timeline.unproven.noteChange(of: id)
        timeline.unproven.doubt(id)
        rebirths.isWanted = true
        news.warn(.gap, of: [id], after: lastTime)
    }

    /// Counts a message of a device that cannot be stored.
    mutating func passMessage() { order.passOne() }

    private mutating func follow(_ steps: [SparkplugOrder.Step], _ news: inout SparkplugNews, _ now: Moment) {
        for step in steps {
            switch step {
            case .read(let message): read(message, &news, now)
            case .again(let message, let time?):
                guard let birth = devices[message.device]?.birth else { continue }
                timeline.read(copy: message, at: time, by: birth, into: &news.meaning.values, now)
            case .again(let message, nil): news.leave(.dropped, message, "has come twice")
            case .tooLate(let message):
                timeline.clock.pass(message)
                news.leave(
                    .unread, message, "has come after later ones: check the way from the edge node to the broker")
            case .missing(let isSingle):
                timeline.noteGap(isSingle: isSingle)
                lose(.gap, aliases: true, &news, now)
            }
        }
    }

    private mutating func read(_ message: SparkplugMessage, _ news: inout SparkplugNews, _ now: Moment) {
        let (id, kind) = (message.device, message.topic.kind)
        if message.beginsSession {
            for id in devices.watched(of: name) { expect(id, &news, now) }
            timeline.endSession(with: message)
            begin(session: message.session, &news, now)
        }
        checkCount(before: message, &news, now)
        if timeline.credit.refute(by: message, among: devices) { lose(.lostSession, aliases: true, &news, now) }
        let time = timeline.date(message, in: order, among: devices, &news)
        let mayBeDead = session.mayHaveEnded(after: message, at: time)
        let mayBeOutdated = timeline.mayHaveLostSuccessors(of: message, at: time)
        (confirmed, hasDoubts) = mayBeOutdated ? (nil, true) : ((now, time), hasDoubts)
        if !mayBeOutdated, !mayBeDead { confirmDevices(&news) }
        order.remember(message, at: message.isPresent ? time : message.receivedAt)
        news.missing[id] = nil
        awaited.remove(id)
        var known = devices.removeValue(forKey: id)
        let before = known?.size ?? 0
        if kind != .data || known?.isSure == false { news.changed.insert(id) }
        if kind != .data, let gone = known.take() { newest = max(newest, gone.newest) }
        news.meaning.availability[id] = kind == .death ? false : nil
        guard kind != .death else { return timeline.unproven.noteDeath(of: id) }
        if kind == .data, known == nil { rebirths.isWanted = true }
        var device =
            known.take()
            ?? SparkplugDevice(
                id, birth: kind == .birth ? SparkplugBirth(message.payload) : SparkplugBirth(), newest: newest)
        guard news.size - before + device.size <= Sparkplug.sizeMax else {
            news.leave(.unread, message, "is not read, because \(Sparkplug.full)")
            return news.meaning.fault = (.unreadable, Sparkplug.full)
        }
        timeline.read(message, at: time, for: &device, into: &news.meaning.values, now)
        // A whole session may have passed unseen while the device counted as dead.
        if before == 0, past.exists, device.hasMetrics { news.warn(.sessionEnd, of: [id], after: past.end) }
        news.size += device.size - before
        if device.lacksBirth || mayBeOutdated { rebirths.isWanted = true }
        if mayBeOutdated {
            device.presume(now)
            if device.hasMetrics { news.warn(.unconfirmed, of: [id], after: lastTime) }
        }
        devices[id] = device
        if mayBeDead { doubt([id], &news, now) }
    }

    /// After an interruption, a `seq` that fits may have gone around or started again.
    private mutating func checkCount(before message: SparkplugMessage, _ news: inout SparkplugNews, _ now: Moment) {
        let time = message.sent.map(timeline.clock.corrected) ?? message.receivedAt
        let doubt = timeline.interruption.takeDoubt(ofMessageAt: time)
        guard confirmed == nil, !devices.isEmpty || !awaited.isEmpty && !message.beginsSession else { return }
        let mayHideBirth = timeline.checkForMissedBirth(before: message, sentAt: time, order, among: devices)
        if doubt == .unsaved || !order.showsLosses(before: message, sentAt: time) {
            lose(.unconfirmed, aliases: mayHideBirth && doubt == .unsaved, &news, now)
        } else if doubt == .unheard {
            warn(.unconfirmed, &news)
        }
        guard mayHideBirth, !timeline.giveCredit(to: devices, at: message.receivedAt, in: session) else { return }
        lose(.lostSession, aliases: true, &news, now)
    }

    /// A message in its turn shows that all values which are still held are true, and that their devices live.
    private mutating func confirmDevices(_ news: inout SparkplugNews) {
        guard exchange(&hasDoubts, with: false) else { return }
        for id in Array(devices.keys) where devices[id]?.confirm() == true {
            news.missing[id] = nil
            awaited.remove(id)
            news.changed.insert(id)
        }
    }

    /// `seq` starts again with each birth, and a death has none, so nothing shows a loss just before them.
    private mutating func begin(session new: UInt64?, _ news: inout SparkplugNews, _ now: Moment) {
        warn(.sessionEnd, &news)
        past = (session.hasBegun || lastTime != nil, lastTime)
        news.changed.formUnion(devices.keys)
        newest = devices.values.reduce(newest) { max($0, $1.newest) }
        session.begin(new, now)
        (devices, rebirths.isWanted) = ([:], false)
    }

    /// A wrong `bdSeq` is that of an old connection, of a birth which was missed, or of a sender that counts wrongly.
    private mutating func bury(_ will: SparkplugMessage, _ news: inout SparkplugNews, _ now: Moment) {
        if session.isStale(will: will.session, now) { return rebirths.wantSignOfLife() }
        follow(order.endSession(), &news, now)
        session.end(with: will, last: timeline.clock.last)
        timeline.endSession(with: will)
        if let death = will.session, let birth = session.number, death != birth {
            doubt(&news, now) { _ in true }
            return lose(.lostSession, aliases: true, &news, now)
        }
        for id in devices.watched(of: name) { news.meaning.availability[id] = false }
        begin(session: nil, &news, now)
    }

    // MARK: Doubts

    private mutating func expect(_ id: DeviceID, _ news: inout SparkplugNews, _ now: Moment) {
        guard news.missing.count < Sparkplug.sizeMax else { return }
        news.missing[id] = news.missing[id] ?? now
        awaited.insert(id)
    }

    private func warn(_ warning: SparkplugNews.Warning, _ news: inout SparkplugNews) {
        news.warn(warning, of: awaited.union(devices.watched(of: name)), after: lastTime)
    }

    /// Messages are lost, so any value may have changed.
    /// - Parameter aliases: Whether a birth may be among them, which can give the aliases to other metrics.
    private mutating func lose(
        _ warning: SparkplugNews.Warning, aliases: Bool, _ news: inout SparkplugNews, _ now: Moment
    ) {
        warn(warning, &news)
        timeline.noteLoss()
        news.unsaved.insert(name)
        for id in Array(devices.keys) {
            devices[id]?.forget(now)
            if aliases, devices[id]?.birth.forgetAliases() == true { news.changed.insert(id) }
        }
        rebirths.isWanted = true
    }

    /// Ends the repetitions, so that the devices fall silent unless a message shows that they live.
    private mutating func doubt(_ news: inout SparkplugNews, _ now: Moment, where isMeant: (SparkplugDevice) -> Bool) {
        doubt(devices.values.filter { $0.isSure && isMeant($0) }.map(\.id), &news, now)
    }

    private mutating func doubt(_ ids: [DeviceID], _ news: inout SparkplugNews, _ now: Moment) {
        for id in ids {
            if devices[id]?.isRepeated == true { expect(id, &news, now) }
            devices[id]?.isSure = false
            (rebirths.isWanted, hasDoubts) = (true, true)
            news.changed.insert(id)
        }
    }

    /// The last messages may be lost. Values pause until the next `seq` shows whether they are.
    mutating func suspend(_ news: inout SparkplugNews, _ now: Moment) {
        warn(.unconfirmed, &news)
        guard !devices.isEmpty else { return }
        (confirmed, hasDoubts) = (nil, true)
        rebirths.wantSignOfLife()
        for id in Array(devices.keys) { devices[id]?.presume(now) }
    }

    mutating func disconnect() { isResumed = false }

    /// Call this before all else. It acts once for each connection.
    mutating func resume(_ listening: SparkplugListening, _ news: inout SparkplugNews, _ now: Moment) {
        guard !exchange(&isResumed, with: true) else { return }
        news.unsaved.insert(name)
        isHeard = false
        for id in awaited.union(timeline.resume(listening, with: devices)) { expect(id, &news, now) }
        guard !devices.isEmpty || !awaited.isEmpty else { return }
        suspend(&news, now)
        let interruption = listening.interruption
        if interruption?.length ?? .max > Self.interruptionMax { doubt(&news, now) { _ in true } }
        if exchange(&isTorn, with: false) || interruption == nil { lose(.lostSession, aliases: true, &news, now) }
    }

    /// - Parameter time: The present; nil while the reader has a backlog.
    mutating func chores(at time: Instant?, _ news: inout SparkplugNews, _ now: Moment) {
        if news.meaning.samples.count < PayloadValues.samplesMax / 2 { follow(order.expire(now), &news, now) }
        // A message that has waited since before the interruption says nothing about it.
        if !isHeard, confirmed.take() != nil { return disconnect() }
        if time != nil, rebirths.hasStayedQuiet(now) { warn(.quiet, &news) }
        let isUnanswered = time != nil && rebirths.isUnanswered(now)
        doubt(&news, now) {
            isUnanswered || $0.presumedSince.map { now.microseconds(since: $0) > Self.presumptionMax } == true
        }
        let quiet = confirmed.map { now.microseconds(since: $0.at) }
        let patience = timeline.clock.isCatchingUp ? SparkplugDevice.repeatPeriod / 2 : Self.quietMin
        let present = order.hasGap || quiet ?? .max < patience ? nil : time
        let proven = quiet ?? .max < SparkplugDevice.repeatPeriod / 2 ? confirmed?.time : nil
        let isUnproven = timeline.repeatValues(
            of: &devices, proven: proven, present: present, isConfirmed: confirmed != nil,
            into: &news.meaning.values, now)
        if isUnproven { news.unsaved.insert(name) }
    }

    // MARK: In the store

    func record(of id: DeviceID) -> String { devices[id]?.record(session: session.number)?.json ?? "" }

    mutating func adopt(record tree: JSONTree, of id: DeviceID) {
        devices[id] = SparkplugDevice(id, record: tree)
        (session, isResumed) = (SparkplugSession(number: tree["bdSeq"]?.bits), false)
    }

    /// The values and their `seq` are one record, because they are true only together.
    var state: String {
        let tree: JSONTree = [
            "order": order.tree, "times": timeline.tree, "births": .whole(isTorn ? nil : devices.birthsDigest),
            "awaited": .array(awaited.map { .text($0.text) }), "death": session.deathTree,
            "values": devices.valuesTree,
        ]
        return tree.json
    }

    /// Call this after the records of the devices are adopted.
    mutating func adopt(state tree: JSONTree) {
        (order, isResumed) = (SparkplugOrder(tree["order"]), false)
        // An older state has the members of `times` at its top.
        timeline = SparkplugTimeline(tree["times"] ?? tree)
        session.adopt(death: tree["death"])
        isTorn = !devices.isEmpty && tree["births"]?.bits != devices.birthsDigest
        awaited = Set((tree["awaited"]?.elements ?? []).compactMap { $0.text.flatMap { DeviceID($0) } })
        devices.adopt(values: tree["values"])
    }
}
