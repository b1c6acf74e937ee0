package import Telemetry

/// One persistent session with a broker, as a pure state machine (docs/develop/decisions/0034).
///
/// 1. While this node is the reader, connect with MQTT 5, or with 3.1.1 if the broker lacks it (`+Link`).
/// 2. Subscribe to the wanted filters and remove old ones (`Subscriptions`).
/// 3. Pass all waiting messages to the log as one batch, and acknowledge them in order once it is synced (`Inbox`).
/// 4. While the log has no room, stop reading but keep pinging, so that the broker holds the messages.
/// 5. When another node becomes the reader, finish the waiting messages and disconnect. The broker keeps the session.
package struct MQTTSession: Sendable {
    package enum Phase: Hashable, Sendable {
        case standby
        case waiting(until: Moment)
        case connecting(deadline: Moment)
        case connected
        /// Waiting messages still go into the log. New ones with QoS 1 are left to the next reader.
        case leaving(deadline: Moment)
        /// DISCONNECT is sent. Closing now could reset the connection before the broker has read the acknowledgements.
        case closing(deadline: Moment)
    }

    /// The state of one connection.
    struct Link: Sendable {
        let number: Int
        let version: MQTTVersion
        var decoder: PacketDecoder
        /// The will that its CONNECT carries.
        var will: Publication?
        var isOpen = false
        var isReading = false
        var broker: ConnectAnswer?
        var since: Moment
        var heardAt: Moment
        var pingedAt: Moment
        var openPings = 0
    }

    package internal(set) var phase = Phase.standby
    /// Why the last connection failed or ended; nil once the broker has accepted a new one.
    package internal(set) var trouble: String?
    package internal(set) var subscriptions = Subscriptions()

    let login: MQTTLogin
    var random: SeededGenerator
    var link: Link?
    var linkCount = 0
    var failures = 0
    /// Whether the next connection leaves out the will, because the broker did not accept the last one with it.
    var omitsWill = false
    /// Whether the last connection that the broker accepted was of MQTT 5.
    var hasSpokenV5 = false
    var shortLives = 0
    var inbox = Inbox()
    var outbox = Outbox()
    var ids = PacketIDs()
    /// Why the log refused the current batch, and when to offer it again. The time is nil during the offer.
    var pause: (reason: String, retryAt: Moment?)?
    var effects: [SessionEffect] = []
    private var remembered: Set<String> = []

    package init(login: MQTTLogin, seed: UInt64) {
        self.login = login
        random = SeededGenerator(seed: seed)
    }

    package var version: MQTTVersion? { link?.broker == nil ? nil : link?.version }
    package var pauseReason: String? { pause?.reason }
    package var publishingRefusal: String? { outbox.refusal?.reason }
    package var repeatedCount: Int { inbox.repeatedCount }
    /// Whether no connection is open and no message waits.
    package var isIdle: Bool { link == nil && inbox.isEmpty }

    package mutating func handle(_ event: SessionEvent, at now: Moment) -> [SessionEffect] {
        switch event {
        case .tick(let isReader): tick(isReader: isReader, now)
        case .opened(let number) where number == link?.number:
            link?.isOpen = true
            var login = login
            login.will = link?.will
            send([.connect(login)])
        case .opened(let number): effects.append(.close(link: number))
        case .received(let number, let bytes): if number == link?.number { receive(bytes, now) }
        case .closed(let number, let trouble): if number == link?.number { noteClosed(trouble, now) }
        case .ingested(let outcome): take(outcome, now)
        case .want(let filters): subscriptions.want(filters)
        case .inherit(let filters): subscriptions.inherit(filters)
        case .publish(let publications): if phase == .connected { outbox.add(publications) }
        case .command(let command): if phase == .connected { send([.command(command)]) }
        }
        proceed(now)
        return exchange(&effects, with: [])
    }

    private mutating func receive(_ bytes: [UInt8], _ now: Moment) {
        let number = link?.number
        link?.isReading = false
        link?.heardAt = now
        link?.decoder.append(bytes)
        do {
            while link?.number == number, let packet = try link?.decoder.next() { take(packet, now) }
        } catch {
            fail("the broker's answer is not MQTT (\(error.reason)): check the scheme and the port in its address", now)
        }
    }

    private mutating func take(_ packet: BrokerPacket, _ now: Moment) {
        if case .connecting = phase {
            guard case .connack(let answer) = packet else { return fail("the broker sent no CONNACK first", now) }
            return take(answer, now)
        }
        switch packet {
        case .publish(let message):
            guard phase == .connected || message.id == nil else { return }
            inbox.add(message, at: now) { [subscriptions] in subscriptions.count(matching: message.topic) }
        case .suback(let id, let code): subscriptions.answer(id, code: code, at: now)
        case .unsuback(let id): subscriptions.answer(id, code: 0, at: now)
        case .puback(let id, let code): outbox.answer(id, code: code, at: now)
        case .pingresp:
            guard let open = link?.openPings, open > 0 else { return }
            link?.openPings = open - 1
            if open == 1 { inbox.notePingAnswer() }
        case .disconnect(let code): noteClosed("the broker ended the connection (\(ReasonCode.text(code)))", now)
        case .connack: fail("the broker sent a second CONNACK", now)
        }
    }

    private mutating func take(_ outcome: IngestOutcome, _ now: Moment) {
        switch outcome {
        case .done:
            pause = nil
            send(inbox.endBatch().map { .puback(id: $0) })
        case .later(let seconds, let reason):
            pause = (reason, now.advanced(byMicroseconds: min(Int64(seconds) * 1_000_000, MQTTLimits.retryMax)))
        case .unable(let reason):
            if link != nil { fail(reason, now) }
            dropInbox()
        }
    }

    mutating func dropInbox() {
        inbox.drop()
        pause = nil
    }

    /// Starts whatever the event has made possible.
    private mutating func proceed(_ now: Moment) {
        if let (messages, presumedCopies) = inbox.beginBatch() {
            if !presumedCopies.isEmpty { effects.append(.presume(copies: presumedCopies)) }
            effects.append(.ingest(messages))
        }
        if phase == .connected, let broker = link?.broker {
            let requests = subscriptions.requests(at: now, withIdentifiers: broker.hasSubscriptionIDs, &ids)
            if subscriptions.held != remembered {
                remembered = subscriptions.held
                effects.append(.remember(remembered))
            }
            send(requests)
            // Publishing waits for the subscriptions, so that a closed connection has one possible cause.
            if subscriptions.isSettled { send(outbox.packets(for: broker, at: now, &ids)) }
        }
        if case .leaving(let deadline) = phase, inbox.isEmpty || deadline <= now {
            send(farewell())
            phase = .closing(deadline: now.advanced(byMicroseconds: MQTTLimits.leaveTimeout))
        }
        if let open = link, open.isOpen, !open.isReading, pause == nil, !inbox.isFull {
            inbox.noteUnread(for: now.microseconds(since: open.heardAt))
            link?.isReading = true
            link?.heardAt = now
            effects.append(.read(link: open.number))
        }
    }

    /// This node cannot know whether another will take over, so it leaves its will in force.
    private mutating func farewell() -> [ClientPacket] {
        guard let will = link?.will else { return [.disconnect] }
        return link?.version == .v5 ? [.disconnectWithWill] : [.publish(id: ids.next(), will), .disconnect]
    }

    mutating func send(_ packets: [ClientPacket]) {
        if case .closing = phase { return }
        if let link, !packets.isEmpty { effects.append(.send(link: link.number, packets, link.version)) }
    }
}
