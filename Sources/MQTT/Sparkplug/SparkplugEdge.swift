import Formats
import MQTTCore
import Ports
import Telemetry

/// The session of one edge node: its devices, and what is still known of them. Spans are in microseconds.
struct SparkplugEdge: Sendable {
    /// For how long after a birth the will of the connection before may still come.
    private static let staleWillTime: Int64 = 300_000_000
    /// After a longer time without a reader, devices no longer count as alive.
    private static let interruptionMax: Int64 = 60_000_000
    /// For how long a device counts as alive without a message, once its death may have been lost.
    private static let presumptionMax: Int64 = 21_600_000_000
    /// After this long without a message, none is taken to be on its way.
    private static let quietMin: Int64 = 2_000_000

    let name: String
    /// By their ids. The edge node is among them.
    private(set) var devices: [DeviceID: SparkplugDevice] = [:]
    var rebirths = SparkplugRebirths()
    /// The `bdSeq` of the last birth, and that of the session before.
    private var session: UInt64?
    private var formerSession: UInt64?
    private var bornAt: Moment?
    private var order = SparkplugOrder()
    private var clock = SparkplugClock()
    /// When the last message was read, and its time. Nil while later ones may have been lost unseen.
    private var confirmed: (at: Moment, time: Instant?)?
    /// The time of the newest reading of the devices that have gone.
    private var newest = Instant.distantPast
    private var isResumed = true
    /// Whether the devices lack the warning that their values pause, and whether any is in doubt.
    private var owesWarning = false
    private var hasDoubts = false
    /// Whether the stored state was that of other births.
    private var isTorn = false

    init(_ name: String) { self.name = name }

    /// Whether a measured clock shows that the last message has not waited in a queue.
    func isFresh(at time: Instant) -> Bool {
        clock.lead != nil && confirmed?.time.map { time.microseconds(since: $0) <= Self.quietMin } == true
    }

    // MARK: Messages

    mutating func take(_ message: SparkplugMessage, _ news: inout SparkplugNews, _ now: Moment) {
        news.unsaved.insert(name)
        if message.isOfEdge, message.topic.kind == .death { return bury(session: message.session, &news, now) }
        rebirths.hear()
        follow(order.take(message, last: clock.last, now), &news, now)
    }

    mutating func takeUnreadable(_ topic: Sparkplug.Topic, of id: DeviceID, _ news: inout SparkplugNews, _ now: Moment)
    {
        news.unsaved.insert(name)
        if topic.kind == .death { doubt(&news, now) { topic.device == topic.edge || $0.id == id } }
        guard topic.kind == .data else { return lose(.lostSession, aliases: true, &news, now) }
        order.passOne()
        devices[id]?.forget(now)
        rebirths.isWanted = true
        news.warn(.gap, of: [id])
    }

    /// Counts a message of a device that cannot be stored.
    mutating func passMessage() { order.passOne() }

    private mutating func follow(_ steps: [SparkplugOrder.Step], _ news: inout SparkplugNews, _ now: Moment) {
        for step in steps {
            switch step {
            case .read(let message): read(message, &news, now)
            case .again(let message, let time?):
                // The first copy may not have reached the log.
                var copy = devices[message.device].map { SparkplugDevice($0.id, birth: $0.birth) }
                copy?.read(message, at: time, by: clock, into: &news.meaning.values, now)
            case .again(let message, nil): news.leave(.dropped, message, "has come twice")
            case .tooLate(let message):
                news.leave(
                    .unread, message, "has come after later ones: check the way from the edge node to the broker")
            case .gap(let message, let mayBeRead): lose(.gap, aliases: !(mayBeRead && headsQueue(message)), &news, now)
            }
        }
    }

    /// Whether the broker has queued messages from the start of an absence, so that it has dropped no birth.
    private func headsQueue(_ message: SparkplugMessage) -> Bool {
        guard let backlog = message.backlog, let arrival = message.sent.flatMap(clock.latestArrival) else {
            return false
        }
        return arrival.microseconds(since: backlog.start) <= Self.interruptionMax
            && (message.raw.id != nil || arrival < backlog.end)
    }

    private mutating func read(_ message: SparkplugMessage, _ news: inout SparkplugNews, _ now: Moment) {
        let (id, kind) = (message.device, message.topic.kind)
        if kind == .birth, message.isOfEdge {
            doubt(&news, now) { _ in true }
            begin(session: message.session, &news, now)
        }
        if confirmed == nil, !devices.isEmpty, !order.isCounting || message.payload.seq == nil {
            lose(.unconfirmed, aliases: false, &news, now)
        }
        let (wasSuspect, time) = (clock.isSuspect, message.isPresent ? clock.time(of: message) : nil)
        if clock.isSuspect { news.warn(.clock, of: wasSuspect ? [id] : devices.keys + [id]) }
        confirm(at: time, &news, now)
        order.remember(message, at: message.isPresent ? time : message.receivedAt)
        news.missing[id] = nil
        var known = devices.removeValue(forKey: id)
        let before = known?.size ?? 0
        if kind != .data || known?.isSure == false { news.changed.insert(id) }
        if kind != .data, let gone = known.take() { newest = max(newest, gone.newest) }
        news.meaning.availability[id] = kind == .death ? false : nil
        guard kind != .death else { return }
        if kind == .data, known == nil { rebirths.isWanted = true }
        var device =
            known.take()
            ?? SparkplugDevice(
                id, birth: kind == .birth ? SparkplugBirth(message.payload) : SparkplugBirth(), newest: newest)
        guard news.size - before + device.size <= Sparkplug.sizeMax else {
            return news.meaning.fault = (.unreadable, Sparkplug.full)
        }
        device.read(message, at: time, by: clock, into: &news.meaning.values, now)
        news.size += device.size - before
        if device.lacksBirth { rebirths.isWanted = true }
        devices[id] = device
    }

    /// A message in its turn shows that all values which are still held are true, and that their devices live.
    private mutating func confirm(at time: Instant?, _ news: inout SparkplugNews, _ now: Moment) {
        (confirmed, owesWarning) = ((now, time), false)
        guard exchange(&hasDoubts, with: false) else { return }
        for id in Array(devices.keys) where devices[id]?.confirm() == true {
            news.missing[id] = nil
            news.changed.insert(id)
        }
    }

    private mutating func begin(session new: UInt64?, _ news: inout SparkplugNews, _ now: Moment) {
        news.changed.formUnion(devices.keys)
        newest = devices.values.reduce(newest) { max($0, $1.newest) }
        if new != session { formerSession = session }
        (devices, session, bornAt, rebirths.isWanted) = ([:], new, now, false)
    }

    /// A broker may publish the will of an old connection soon after the birth of the new one. Any other wrong `bdSeq` is
    /// that of a birth which was missed, or of a sender that counts wrongly.
    private mutating func bury(session death: UInt64?, _ news: inout SparkplugNews, _ now: Moment) {
        if let death, let session, death != session {
            let isOfThePast = death == formerSession || Int8(truncatingIfNeeded: death &- session) < 0
            if isOfThePast, bornAt.map({ now.microseconds(since: $0) < Self.staleWillTime }) == true {
                return rebirths.wantSignOfLife()
            }
            follow(order.endSession(), &news, now)
            doubt(&news, now) { _ in true }
            return lose(.lostSession, aliases: true, &news, now)
        }
        follow(order.endSession(), &news, now)
        for device in devices.values where device.hasMetrics { news.meaning.availability[device.id] = false }
        begin(session: nil, &news, now)
    }

    // MARK: Doubts

    /// Messages are lost, so any value may have changed.
    /// - Parameter aliases: Whether a birth may be among them, which can give the aliases to other metrics.
    private mutating func lose(
        _ warning: SparkplugNews.Warning, aliases: Bool, _ news: inout SparkplugNews, _ now: Moment
    ) {
        news.warn(
            warning, of: devices.values.filter(\.hasMetrics).map(\.id),
            sample: clock.last.map { "\(clock.corrected($0))" })
        news.unsaved.insert(name)
        for id in Array(devices.keys) {
            devices[id]?.forget(now)
            if aliases, devices[id]?.birth.forgetAliases() == true { news.changed.insert(id) }
        }
        rebirths.isWanted = true
    }

    /// Ends the repetitions, so that the devices fall silent unless a message shows that they live.
    private mutating func doubt(_ news: inout SparkplugNews, _ now: Moment, where isMeant: (SparkplugDevice) -> Bool) {
        for id in devices.values.filter({ $0.isSure && isMeant($0) }).map(\.id) {
            if devices[id]?.isRepeated == true, news.missing.count < Sparkplug.sizeMax { news.missing[id] = now }
            devices[id]?.isSure = false
            (rebirths.isWanted, hasDoubts) = (true, true)
            news.changed.insert(id)
        }
    }

    /// The last messages may be lost. Values pause until the next `seq` shows whether they are.
    mutating func suspend(_ news: inout SparkplugNews, _ now: Moment) {
        guard !devices.isEmpty else { return }
        (confirmed, owesWarning, hasDoubts) = (nil, true, true)
        rebirths.wantSignOfLife()
        for id in Array(devices.keys) { devices[id]?.presume(now) }
    }

    mutating func disconnect() { isResumed = false }

    /// Call this before all else. It acts once for each connection.
    /// - Parameter interruption: Nil if the broker has forgotten the session.
    mutating func resume(after interruption: SparkplugListening.Absence?, _ news: inout SparkplugNews, _ now: Moment) {
        guard !exchange(&isResumed, with: true) else { return }
        news.unsaved.insert(name)
        guard !devices.isEmpty else { return }
        suspend(&news, now)
        if interruption?.length ?? .max > Self.interruptionMax { doubt(&news, now) { _ in true } }
        if exchange(&isTorn, with: false) || interruption == nil { lose(.lostSession, aliases: true, &news, now) }
    }

    /// - Parameter time: The present; nil while the reader has a backlog.
    mutating func chores(at time: Instant?, _ news: inout SparkplugNews, _ now: Moment) {
        if news.meaning.samples.count < PayloadValues.samplesMax / 2 { follow(order.expire(now), &news, now) }
        let isUnanswered = time != nil && rebirths.isUnanswered(now)
        doubt(&news, now) {
            isUnanswered || $0.presumedSince.map { now.microseconds(since: $0) > Self.presumptionMax } == true
        }
        if time != nil, exchange(&owesWarning, with: false) {
            news.warn(.unconfirmed, of: devices.values.filter(\.hasMetrics).map(\.id))
        }
        let quiet = confirmed.map { now.microseconds(since: $0.at) }
        let patience = clock.isCatchingUp ? SparkplugDevice.repeatPeriod / 2 : Self.quietMin
        let present = order.hasGap || quiet ?? .max < patience ? nil : time
        let proven = quiet ?? .max < SparkplugDevice.repeatPeriod / 2 ? confirmed?.time : nil
        let isConfirmed = confirmed != nil
        for id in Array(devices.keys) where news.meaning.samples.count < PayloadValues.samplesMax {
            news.meaning.values.samples +=
                devices[id]?.repetitions(proven: proven, present: present, isConfirmed: isConfirmed, now) ?? []
        }
    }

    // MARK: In the store

    func record(of id: DeviceID) -> String {
        guard let device = devices[id], !device.birth.definitions.isEmpty else { return "" }
        let tree: JSONTree = ["bdSeq": .whole(session), "sure": .boolean(device.isSure), "metrics": device.birth.tree]
        return tree.json
    }

    mutating func adopt(record tree: JSONTree, of id: DeviceID) {
        devices[id] = SparkplugDevice(id, birth: SparkplugBirth(tree["metrics"] ?? .null))
        devices[id]?.isSure = tree["sure"] == .boolean(true)
        (session, isResumed) = (tree["bdSeq"]?.bits, false)
    }

    private var birthsDigest: UInt64 {
        devices.values.reduce(0) { $0 &+ $1.birth.digest &* (FNV1a.hash($1.id.text) | 1) }
    }

    /// The values and their `seq` are one record, because they are true only together.
    func state(isFinal: Bool) -> String {
        let tree: JSONTree = [
            "order": order.tree(isFinal: isFinal), "clock": clock.tree, "births": .whole(isTorn ? nil : birthsDigest),
            "values": .object(devices.values.map { JSONTree.Member(key: $0.id.text, value: $0.valuesTree) }),
        ]
        return tree.json
    }

    /// Call this after the records of the devices are adopted.
    mutating func adopt(state tree: JSONTree) {
        (order, clock, isResumed) = (SparkplugOrder(tree["order"]), SparkplugClock(tree["clock"]), false)
        isTorn = !devices.isEmpty && tree["births"]?.bits != birthsDigest
        for member in tree["values"]?.members ?? [] {
            if let id = DeviceID(member.key) { devices[id]?.adopt(values: member.value) }
        }
    }
}
