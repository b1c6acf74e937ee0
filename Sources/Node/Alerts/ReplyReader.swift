import Alerting
import HTTPClient
import Logging
import Messages
import Pipeline
import Platform
import Ports
import Telemetry

/// Drives `ReplyRounds` on the alerting node: fetches the replies of phones, and acknowledges their alarms.
struct ReplyReader {
    let node: any NodeService
    let standing: Standing
    let telling: AlertSending
    let logger: Logger
    private let clock = SystemClock()

    /// Each server gets one request in this time. ntfy.sh allows one in five seconds, and alarms need the rest.
    private static let period = Duration.seconds(15)
    private static let topicsMax = 100

    func run(beside alerts: Alerts) async {
        var (rounds, failing) = (ReplyRounds(since: clock.instant), Set<ReplyTopic.Server>())
        while await Metronome.pause(for: Self.period) {
            guard standing.isSender, let receivers = telling.receivers else {
                rounds = ReplyRounds(since: clock.instant.advanced(byMicroseconds: Self.period.microseconds))
                continue
            }
            let unseen = await alerts.unseenTargets.filter { receivers.replyTopic(of: $0) != nil }
            let due = rounds.next(unseen: unseen).map { (id: $0, topic: receivers.replyTopic(of: $0)) }
            for (server, all) in Dictionary(grouping: due, by: \.topic?.server) {
                let own = all.prefix(Self.topicsMax)
                rounds.note(read: own.map(\.id))
                guard let server else { continue }
                let trouble = await read(own.compactMap(\.topic), at: server, &rounds)
                if trouble == nil { failing.remove(server) }
                guard let trouble, failing.insert(server).inserted else { continue }
                logger.warning(
                    "the replies of phones cannot be read, so their button Seen does nothing",
                    metadata: ["server": "\(server.label)", "error": "\(trouble)"])
            }
        }
    }

    /// - Returns: What has failed. The next round tries again.
    private func read(_ topics: [ReplyTopic], at server: ReplyTopic.Server, _ rounds: inout ReplyRounds) async
        -> String?
    {
        do {
            let answer = try await telling.client.read(topics, at: server, bodyTimeout: Self.period)
            guard answer.status == 200 else { return "it answered \(answer.status)" }
            for reply in ReplyTopic.replies(in: answer.body) where rounds.isNew(reply: reply.id) {
                for token in SeenLink.tokens(in: reply.tokens) { try await take(token, sentAt: reply.time, rounds) }
                rounds.note(handled: reply.id)
            }
            return nil
        } catch {
            return "\(error)"
        }
    }

    private func take(_ token: String, sentAt time: Instant, _ rounds: ReplyRounds) async throws(StoreError) {
        guard let link = try await node.deliveries.link(token), let alarm = try await node.alarm(link.alarm),
            rounds.acknowledges(link, sentAt: time, alarm)
        else { return }
        _ = try await node.actions.act(.acknowledge, on: alarm.id, by: link.author, note: "", rev: nil)
    }
}
