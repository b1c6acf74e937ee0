import Alerting
import Formats
import Foundation
import Logging
import Pipeline
import Platform
import Ports
import Synchronization
import Telemetry
import Upkeep

/// Makes the alerting node's requests to receivers and the heartbeat, each through a node that reaches its address.
///
/// A peer gets the id of a receiver and no address, so it sends only to those that it has itself.
final class Errands: AlertPoster {
    private static let subject = "errand"
    private static let standInsSubject = "stand-ins"
    /// In the place of a receiver's id.
    private static let heartbeat = "--heartbeat"
    /// The first two outlast the peer's own timeouts.
    private static let patience = Duration.seconds(25)
    private static let mailPatience = Duration.seconds(65)
    private static let standInsPatience = Duration.milliseconds(500)

    private let telling: AlertSending
    private let me: Owner
    private let peers: Peers
    private let logger: Logger
    private let clock = SystemClock()
    /// By the receiver's id.
    private let duties = Mutex<[String: Duty]>([:])

    init(_ telling: AlertSending, on me: Owner, among peers: Peers, board: SourceBoard, logger: Logger) {
        (self.telling, self.me, self.peers, self.logger) = (telling, me, peers, logger)
        board.answerers.withLock {
            $0[Self.subject] = { [weak self] in await self?.answer($0) }
            $0[Self.standInsSubject] = { [weak self] _ in self.map { JSONTree($0.standIns).json } }
        }
    }

    var targets: [AlertTarget] { telling.poster.targets }

    func close() async {
        await telling.poster.close()
        await telling.client.close()
    }

    func beat(at time: Instant) async -> PostAnswer {
        let key = AlertDelivery.Key(alert: "", event: .start, target: Self.heartbeat)
        return await post(AlertDelivery(key: key, body: [], created: time, next: time), at: time)
    }

    func post(_ delivery: AlertDelivery, at time: Instant) async -> PostAnswer {
        let id = delivery.key.target
        var errand = Errand(clock.moment)
        while let node = withDuty(id, { errand.next(for: $0, clock.moment) }) {
            let answer = node == me ? await request(delivery, at: time) : await ask(node, for: delivery)
            withDuty(id) { errand.take(answer, from: node, for: &$0, clock.moment) }
            if Task.isCancelled { break }
        }
        return errand.answer
    }

    private func withDuty<Value: Sendable>(_ id: String, _ change: (inout Duty) -> Value) -> Value {
        let others = peers.owners
        return duties.withLock { duties in
            if duties[id] == nil { duties = duties.filter { knows($0.key) } }
            var duty = duties[id] ?? Duty(owner: me)
            let former = duty.holder
            duty.follow(others)
            let value = change(&duty)
            duties[id] = duty
            if duty.holder != former {
                logger.notice(
                    "node \(duty.holder.name) sends to a receiver, after node \(former.name) has failed to",
                    metadata: ["receiver": "\(target(id)?.name ?? id)"])
            }
            return value
        }
    }

    private func target(_ id: String) -> AlertTarget? {
        (targets + (telling.receivers?.ofStore.removed ?? [])).first { $0.id == id }
    }

    private func knows(_ id: String) -> Bool {
        id == Self.heartbeat ? telling.live.values.heartbeat != nil : target(id) != nil
    }

    private func request(_ delivery: AlertDelivery, at time: Instant) async -> PostAnswer? {
        delivery.key.target == Self.heartbeat
            ? await telling.heartbeat?.call(at: time) : await telling.poster.post(delivery, at: time)
    }

    // MARK: Between nodes

    private func ask(_ peer: Owner, for delivery: AlertDelivery) async -> PostAnswer? {
        let patience = target(delivery.key.target)?.form == "mail" ? Self.mailPatience : Self.patience
        let text = await peers.consult(peer, on: Self.subject, delivery.tree.json, within: patience)
        return text.flatMap(JSONTree.init(json:)).flatMap(PostAnswer.init(tree:))
    }

    private func answer(_ question: String) async -> String? {
        let time = clock.instant
        guard let delivery = JSONTree(json: question).flatMap({ AlertDelivery(tree: $0, at: time) }),
            knows(delivery.key.target)
        else { return nil }
        // A caller that gives up must not cancel the request, because that closes the mailer for good.
        return await Task { await request(delivery, at: time) }.value?.tree.json
    }

    private var standIns: [String: String] {
        let others = peers.owners
        return duties.withLock { $0 }.compactMapValues { others.contains($0.holder) ? $0.holder.name : nil }
    }

    /// Finds the names of the nodes that send in place of the alerting node, by the receivers' ids.
    func standIns(of sender: Owner?) async -> [String: String] {
        guard let sender, sender != me, !targets.isEmpty else { return standIns }
        let text = await peers.consult(sender, on: Self.standInsSubject, "", within: Self.standInsPatience)
        return (text.flatMap(JSONTree.init(json:))?.members ?? []).reduce(into: [:]) { $0[$1.key] = $1.value.text }
    }
}

extension AlertDelivery {
    /// What a poster reads of the message.
    fileprivate var tree: JSONTree {
        JSONTree([
            "alert": key.alert.text, "event": "\(key.event.rawValue)", "target": key.target,
            "body": Data(body).base64EncodedString(),
        ])
    }

    fileprivate init?(tree: JSONTree, at time: Instant) {
        guard let alert = tree["alert"]?.text, let target = tree["target"]?.text,
            let event = Int64(tree["event"]?.text ?? "").flatMap(Event.init(stored:)),
            let body = tree["body"]?.text.flatMap({ Data(base64Encoded: $0) })
        else { return nil }
        self.init(
            key: Key(alert: AlertID(alert), event: event, target: target), body: Array(body), created: time, next: time)
    }
}

extension PostAnswer {
    fileprivate var tree: JSONTree {
        switch self {
        case .unanswered(let reason): ["words": .text(reason)]
        case .withheld(let words): ["words": .text(words), "kind": .text("withheld")]
        case .queued(let words): ["words": .text(words), "kind": .text("queued")]
        case .undelivered(let words): ["words": .text(words), "kind": .text("undelivered")]
        case .answered(let status, let retryAfter, let words):
            ["words": .text(words), "status": .text("\(status)"), "retry_after": retryAfter.map { .text("\($0)") }]
        }
    }

    fileprivate init?(tree: JSONTree) {
        guard let words = tree["words"]?.text else { return nil }
        let (status, retryAfter) = (Int(tree["status"]?.text ?? ""), Int64(tree["retry_after"]?.text ?? ""))
        switch (tree["kind"]?.text ?? "", status) {
        case ("withheld", _): self = .withheld(reason: words)
        case ("queued", _): self = .queued(receipt: words)
        case ("undelivered", _): self = .undelivered(reason: words)
        case (_, let status?): self = .answered(status: status, retryAfter: retryAfter, words: words)
        default: self = .unanswered(reason: words)
        }
    }
}
