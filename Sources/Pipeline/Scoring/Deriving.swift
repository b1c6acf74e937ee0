package import Core
import Distributed
import Platform
package import Ports
package import Telemetry

/// Drives an owner's formulas: scores a call with the readings that follow from it, and queues those for the node's log.
package struct Deriving: Sendable {
    /// Gives the first stored readings of a series from a time on, at most so many.
    package typealias Page = @Sendable (Series, Instant, Int) async throws -> [HistoryPoint]

    package var queue = DerivedQueue()
    var leading = LeadingOperands()
    /// The node sets it while it runs.
    package var page: Page?
    /// Signals the node to log the queue. Repeated signals are coalesced.
    package let orders = AsyncStream.makeStream(of: Void.self, bufferingPolicy: .bufferingNewest(1))
    /// The same for the queue's late rows, which go to disk.
    let lateOrders = AsyncStream.makeStream(of: Void.self, bufferingPolicy: .bufferingNewest(1))
    /// Whether `keepLateRows` has ended.
    private var isClosed = false
    /// Only a further round of writing shows that refused rows have found a place.
    private var retry: Task<Void, Never>?
    private static let retryPause = Duration.seconds(1)

    static func score(_ call: ScoreCall, on owner: isolated Scoring) async throws -> ScoreAnswer {
        var stored = StoredOperands(for: call, owner.names)
        // If the store fails, the rows count as late and are joined when it is back.
        while let next = stored.next, owner.store.isReachable,
            let points = try? await owner.deriving.page?(next.series, next.from, next.limit)
        {
            stored.take(points)
        }
        // A row may have begun in the state that its slot is waiting for.
        for slot in Set(call.series.map(\.device).filter { owner.names.formulas[$0] != nil }.map(Slot.init(of:))) {
            while case .warming = owner.slots[Int(slot.number)].state { try await owner.pause() }
        }
        let woven = WovenCall(call, owner.names, stored: stored, leading: &owner.deriving.leading) {
            owner.slot(of: $0.device).series?[$0]
        }
        let scored = try await owner.judge(woven.call)
        let answer = owner.deriving.queue.settle(woven, scored)
        owner.deriving.queue.add(jointRowsOf: call, owner.names)
        let count = answer.verdicts.count < scored.verdicts.count ? owner.deriving.queue.addedCount : 0
        let round = call.series.compactMap { owner.deriving.queue.lateRound(of: $0.device) }.max() ?? 0
        if count > 0 { owner.deriving.orders.continuation.yield() }
        if round > 0 { owner.deriving.lateOrders.continuation.yield() }
        let (clock, since) = (owner.clock, owner.clock.moment)
        while owner.deriving.queue.holdsAnswer(through: count, since: since, now: clock.moment)
            || !owner.deriving.queue.mayAnswer(call, after: round)
        {
            // Without an answer, the origin keeps the readings for the next owner.
            if owner.deriving.isClosed, !owner.deriving.queue.mayAnswer(call, after: round) {
                throw ScoringError.stopped
            }
            try await owner.pause()
        }
        return owner.deriving.queue.leavingRefusedUnscored(answer, to: call, owner.names)
    }

    static func note(found times: ClosedRange<Instant>, of operand: Series, on owner: isolated Scoring) {
        owner.deriving.queue.add(found: times, of: operand, owner.names, at: owner.clock.instant)
        if owner.deriving.queue.lateRound(of: operand.device) != nil { owner.deriving.lateOrders.continuation.yield() }
    }

    /// The spans of the series that this node owns.
    package static func own(_ spans: LateRows.Spans, on owner: isolated Scoring) -> LateRows.Spans {
        spans.filter { owner.slot(of: $0.key.device).holder == .me }
    }

    static func retract(_ retraction: Retraction, on owner: isolated Scoring) async -> Bool {
        let slot = Int(Slot(of: retraction.series.device).number)
        guard retraction.apply(to: &owner.slots[slot], &owner.models) else { return false }
        owner.noteChange(in: slot)
        // The end of an alarm must reach the store before the state that no longer shows the alarm.
        owner.noticeFaults(in: slot)
        return await owner.settle()
    }

    /// Releases the answers that have waited for these readings.
    package static func finish(_ taken: DerivedQueue.Unlogged, on owner: isolated Scoring) {
        owner.deriving.queue.finish(taken)
        owner.waits.wake()
    }

    /// Hands late rows to `keep` until the task is cancelled, and releases the answers that have waited for them.
    /// - Parameter keep: Must limit its own wait, as `LateBook` does. Returns false if the rows were refused.
    package static func keepLateRows(on owner: isolated Scoring, _ keep: @Sendable (LateRows) async -> Bool) async {
        for await _ in owner.deriving.lateOrders.stream { await keepRound(on: owner, keep) }
        await keepRound(on: owner, keep)
        owner.deriving.isClosed = true
        owner.waits.wake()
    }

    private static func keepRound(on owner: isolated Scoring, _ keep: @Sendable (LateRows) async -> Bool) async {
        let rows = owner.deriving.queue.takeLate()
        let isKept = await keep(rows)
        owner.deriving.queue.finishLate(refused: isKept ? nil : rows)
        owner.waits.wake()
        owner.deriving.retry?.cancel()
        guard !isKept else { return }
        owner.deriving.retry = Task { [orders = owner.deriving.lateOrders.continuation] in
            if (try? await Task.sleep(for: retryPause)) != nil { orders.yield() }
        }
    }
}
