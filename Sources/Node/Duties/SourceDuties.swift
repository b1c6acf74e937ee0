import Formats
import Logging
import Pipeline
import Platform
import Ports
import Synchronization
import Telemetry
import Upkeep

/// Drives a `StandingDuty` for each connection that this node's sources ask about.
final class SourceDuties: Sendable {
    private struct Entry {
        var duty: StandingDuty
        var reach: Reach
        var askedAt: Moment
        var standsIn = false
    }

    private static let subject = "duty"
    private static let period = Duration.milliseconds(500)
    private static let callPatience = Duration.seconds(2)
    private static let probePatience = Duration.seconds(25)

    private let me: Owner
    private let peers: Peers
    private let logger: Logger
    private let clock = SystemClock()
    private let entries = Mutex<[String: Entry]>([:])

    init(on me: Owner, among peers: Peers, logger: Logger) { (self.me, self.peers, self.logger) = (me, peers, logger) }

    func holds(_ name: String, _ reach: Reach, owner: Owner?) -> Bool {
        entries.withLock { entries in
            let now = clock.moment
            var duty = entries[name]?.duty ?? StandingDuty(on: me)
            duty.follow(owner: owner)
            let entry = Entry(duty: duty, reach: reach, askedAt: now, standsIn: duty.isHeld(now) && owner != me)
            if entries.updateValue(entry, forKey: name)?.standsIn != true, entry.standsIn, let owner {
                logger.warning(
                    "this node reads a source in place of node \(owner.name), which cannot",
                    metadata: ["source": "\(name)"])
            }
            return duty.isHeld(now)
        }
    }

    /// Runs until it is cancelled.
    func run(on board: SourceBoard) async {
        board.answerers.withLock { $0[Self.subject] = { [weak self] in await self?.answer($0)?.rawValue } }
        await withDiscardingTaskGroup { group in
            while await Metronome.doze(for: Self.period, if: entries.withLock { $0.isEmpty }) {
                for (name, call) in tick() { group.addTask { await self.perform(call, for: name) } }
            }
        }
    }

    private func tick() -> [(String, StandingDuty.Call)] {
        let (others, now) = (peers.owners, clock.moment)
        return entries.withLock { entries in
            var calls: [(String, StandingDuty.Call)] = []
            entries = entries.filter { now.microseconds(since: $1.askedAt) < StandingDuty.loanTime }
            for (name, var entry) in entries {
                calls += entry.duty.tick(isFailing: entry.reach.isFailing, peers: others, now).map { (name, $0) }
                entries[name] = entry
            }
            return calls
        }
    }

    private func perform(_ call: StandingDuty.Call, for name: String) async {
        let question = JSONTree(["duty": name, "order": call.order.rawValue, "from": "\(me)"]).json
        let patience = call.order == .probe ? Self.probePatience : Self.callPatience
        let text =
            call.node == me
            ? await answer(question)?.rawValue
            : await peers.consult(call.node, on: Self.subject, question, within: patience)
        let reply = text.map { StandingDuty.Reply(rawValue: $0) ?? .declined }
        for next in entries.withLock({ $0[name]?.duty.take(reply, to: call, clock.moment) }) ?? [] {
            await perform(next, for: name)
        }
    }

    private func answer(_ question: String) async -> StandingDuty.Reply? {
        guard let asked = JSONTree(json: question), let name = asked["duty"]?.text,
            let order = asked["order"]?.text.flatMap(StandingDuty.Order.init),
            let sender = ([me] + peers.owners).first(where: { "\($0)" == asked["from"]?.text }),
            let reach = entries.withLock({
                $0[name]?.duty.obey(order, of: sender, clock.moment) == true ? $0[name]?.reach : nil
            })
        else { return nil }
        let works = order == .probe ? await reach.probe() : !reach.isFailing
        return works ? .works : .fails
    }
}
