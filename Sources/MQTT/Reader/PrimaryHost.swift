import Formats
import MQTTCore
import Platform
import Telemetry

/// Tells Sparkplug's edge nodes whether Starling reads (Sparkplug 3.0, section 5.11). A connection has only one will, and the
/// reader's is for Home Assistant, so this has a connection of its own.
struct PrimaryHost: Sendable {
    private let topic: String
    private let address: BrokerAddress
    private let clientID: String
    private var session: MQTTSession?
    private var link = SessionLink()
    /// The birth and the will of one turn have the same time, by which edge nodes know the will of an earlier one.
    private var birth: Publication?
    private var wasReading = false
    private let report: @Sendable (SessionEvent) -> Void

    /// - Parameter clientID: The same on all nodes, so that the broker publishes one node's will before the next one's birth.
    init(id: String, at address: BrokerAddress, clientID: String, report: @escaping @Sendable (SessionEvent) -> Void) {
        (topic, self.address, self.clientID, self.report) = (
            "\(Sparkplug.namespace)/STATE/\(id)", address, clientID, report
        )
    }

    var isIdle: Bool { session?.isIdle != false }

    /// Why edge nodes may still be waiting.
    var trouble: String? { session?.publishingRefusal ?? session?.trouble }

    mutating func tick(isReading: Bool, at time: Instant, _ now: Moment) {
        if !exchange(&wasReading, with: isReading), isReading { begin(at: time, now) }
        handle(.tick(isReader: wasReading), now)
    }

    private mutating func begin(at time: Instant, _ now: Moment) {
        guard isIdle else { return wasReading = false }
        var login = MQTTLogin(clientID: clientID, user: address.user, password: address.password)
        (login.will, login.keepsSession) = (state(isOnline: false, at: time), false)
        (session, birth) = (
            MQTTSession(login: login, seed: .random(in: 0...UInt64.max)), state(isOnline: true, at: time)
        )
        handle(.want([Subscription(topic)]), now)
    }

    private func state(isOnline: Bool, at time: Instant) -> Publication {
        let tree: JSONTree = ["online": .boolean(isOnline), "timestamp": .number(Double(time.microseconds / 1_000))]
        return Publication(topic, tree.bytes)
    }

    mutating func handle(_ event: SessionEvent, _ now: Moment) {
        for effect in session?.handle(event, at: now) ?? [] {
            switch effect {
            case .connect, .send, .read, .close: link.perform(effect, at: address, report: report)
            case .began: report(.publish([birth].compactMap(\.self)))
            case .ingest(let messages):
                // The specification has a host contradict every word of its death.
                if messages.contains(where: { JSONTree(parsing: $0.payload[...])?["online"] != .boolean(true) }) {
                    report(.publish([birth].compactMap(\.self)))
                }
                report(.ingested(.done))
            case .presume, .retry, .remember: break
            }
        }
    }

    func close() { link.close() }
}
