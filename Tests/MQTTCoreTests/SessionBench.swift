import MQTTCore
import Simulation
import Telemetry

/// Drives one session by hand, and keeps its effects.
struct SessionBench {
    var session = MQTTSession(login: MQTTLogin(clientID: "c"), seed: 1)
    var now = Moment(microseconds: 0)
    var link = 0
    var version = MQTTVersion.v5
    var sent: [ClientPacket] = []
    var batches: [[MQTTMessage]] = []
    var presumedCopies: [String: Int] = [:]
    var reads = 0

    init(_ filters: [String] = []) { handle(.want(filters.map { Subscription($0) })) }

    mutating func handle(_ event: SessionEvent) {
        for effect in session.handle(event, at: now) {
            switch effect {
            case .connect(let number): link = number
            case .send(_, let packets, let used): (sent, version) = (sent + packets, used)
            case .ingest(let batch): batches.append(batch)
            case .presume(let copies): presumedCopies.merge(copies, uniquingKeysWith: +)
            case .read: reads += 1
            default: break
            }
        }
    }

    mutating func receive(_ bytes: [UInt8]) { handle(.received(link: link, bytes)) }

    mutating func receive(_ text: String, id: UInt16?, for subscriptions: [Int] = []) {
        var message = MQTTMessage("a/b", Array(text.utf8), id: id)
        message.subscriptions = subscriptions
        receive(Wire.publish(message, version))
    }

    /// Receives each text, and lets the log take it.
    mutating func take(_ texts: [String]) {
        for text in texts {
            receive(text, id: nil)
            handle(.ingested(.done))
        }
    }

    mutating func wait(seconds: Int, isReader: Bool = true) {
        for _ in 0..<seconds * 10 {
            now = now.advanced(byMicroseconds: 100_000)
            handle(.tick(isReader: isReader))
        }
    }

    /// - Returns: the seconds until the session connected.
    @discardableResult
    mutating func open() -> Int {
        let (old, start) = (link, now)
        while link == old { wait(seconds: 1) }
        sent = []
        handle(.opened(link: link))
        return Int((now.microseconds - start.microseconds) / 1_000_000)
    }

    @discardableResult
    mutating func connect(hasSession: Bool = true) -> Int {
        defer { receive(Wire.connack(version, hasSession: hasSession)) }
        return open()
    }

    mutating func cut() { handle(.closed(link: link, trouble: nil)) }

    var acknowledged: [UInt16] { sent.compactMap { if case .puback(let id) = $0 { id } else { nil } } }
    var payloads: [String] { batches.joined().map { String(decoding: $0.payload, as: UTF8.self) } }
    var requests: [(id: UInt16, filter: String)] {
        sent.compactMap { if case .subscribe(let id, let one, _) = $0 { (id, one.text) } else { nil } }
    }
}
