import Core
import Detection
import Distributed
import Platform
import Ports
import Synchronization
package import Telemetry

/// Shows the scoring role's situation to the alerting role, which must not wait for a busy owner.
package final class SituationBoard: Sendable {
    fileprivate let shown = Mutex(Situation())

    package init() {}

    package var present: Situation { shown.withLock { $0 } }
}

/// Drives a node's `CueWatch`: surveys its slots, reads what they have missed, and asks the other owners.
package struct CueRounds {
    private var cursors: [Owner: UInt64] = [:]
    private var roundsCount = 0
    /// The rounds since each awaited circumstance came up.
    private var waited: [Circumstance: Int] = [:]

    private static let period = Duration.milliseconds(500)
    private static let patience = Duration.milliseconds(800)
    /// Each slot is surveyed once in so many rounds.
    private static let roundsPerSurvey = 4
    /// A circumstance is awaited until all nodes have had the time to learn of it, and at most for a minute.
    private static let awaitedRounds = 5...120
    /// The most that one round reads from the store, and asks of one peer.
    private static let storedPagesMax = 256
    private static let peerPagesMax = 16

    /// Runs until it is cancelled.
    package static func run(on owner: isolated Scoring, among peers: Peers, showingOn board: SituationBoard) async {
        var rounds = CueRounds()
        repeat {
            if !owner.cues.isIdle { await rounds.make(on: owner, among: peers) }
            board.shown.withLock { [new = owner.models.limits.situation] in $0 = new }
        } while await Metronome.doze(for: period, if: owner.cues.isIdle)
    }

    /// Call it before the call is scored.
    static func take(_ call: ScoreCall, on owner: isolated Scoring) {
        guard !owner.cues.isIdle else { return }
        owner.cues.take(call, &owner.models, now: owner.clock.moment) { owner.slot(of: $0) }
        Self.wake(on: owner)
    }

    private static func wake(on owner: isolated Scoring) {
        guard owner.cues.hasChanges else { return }
        owner.slots.changeAll { owner.cues.wake(&$0, owner.models, at: owner.clock.instant) }
    }

    private mutating func make(on owner: isolated Scoring, among peers: Peers) async {
        roundsCount += 1
        let (now, wall) = (owner.clock.moment, owner.clock.instant)
        let (awaited, isWarming) = (owner.models.limits.situation.awaited, owner.slots.isWarming)
        let every = awaited.isEmpty ? Self.roundsPerSurvey : 1
        for number in stride(from: roundsCount % every, to: Slot.count, by: every) {
            owner.cues.survey(owner.slots[number], &owner.models, now: now, at: wall)
        }
        owner.cues.expire(&owner.models, now: now, at: wall)
        await ask(peers, on: owner)
        await Self.readStored(on: owner)
        Self.wake(on: owner)
        let isBusy = isWarming || (owner.cues.hasUnread && owner.store.isReachable)
        waited = awaited.reduce(into: [:]) { $0[$1.key] = waited[$1.key, default: 0] + 1 }
        for (circumstance, count) in waited
        where count >= (isBusy ? Self.awaitedRounds.upperBound : Self.awaitedRounds.lowerBound) {
            owner.models.limits.situation.awaited[circumstance] = nil
        }
    }

    private mutating func ask(_ peers: Peers, on owner: isolated Scoring) async {
        var others = peers.owners
        cursors = cursors.filter { others.contains($0.key) }
        for _ in 0..<Self.peerPagesMax where !others.isEmpty {
            let answers = await peers.ask(others, within: Self.patience) { [cursors] in
                try await peers.scoring(of: $0).cueNews(LiveCall(cursor: cursors[$0]))
            }.given
            for (other, reply) in answers {
                cursors[other] = reply.cursor
                owner.cues.take(reply.reports, &owner.models, now: owner.clock.moment) { owner.slot(of: $0) }
            }
            others = answers.filter { $0.answer.reports.count == CueReply.countMax }.map(\.owner)
        }
    }

    /// What the store fails to give stays unknown, so the limits apply then.
    private static func readStored(on owner: isolated Scoring) async {
        var pagesCount = 0
        while pagesCount < storedPagesMax, owner.store.isReachable, let (cue, span) = owner.cues.nextUnread() {
            pagesCount += (try? await read(cue, in: span, on: owner)) ?? 1
        }
    }

    /// - Returns: The number of pages.
    private static func read(_ cue: Cue, in span: Range<Instant>, on owner: isolated Scoring) async throws -> Int {
        let store = owner.store
        func take(_ points: [HistoryPoint]) {
            let slot = owner.slot(of: cue.series.device)
            owner.cues.take(stored: points, of: cue, in: slot, &owner.models, now: owner.clock.moment)
        }
        var (page, count) = ([HistoryPoint](), 0)
        repeat {
            page = try await store.history(
                of: cue.series, from: span.lowerBound, to: span.upperBound, after: page.last, limit: SlotCore.pointsMax)
            // The value of a sender of changes may have held for weeks.
            if count == 0, page.first?.time.microseconds(since: span.lowerBound) ?? .max > Course.gapMin {
                let earlier = try await ReadingSearch.points(of: cue.series, before: span.lowerBound) {
                    try await store.history(of: $0, from: $1, to: span.lowerBound, after: nil, limit: $2)
                }
                take(earlier.suffix(1))
            }
            take(page)
            count += 1
        } while page.count == SlotCore.pointsMax
        return count
    }
}
