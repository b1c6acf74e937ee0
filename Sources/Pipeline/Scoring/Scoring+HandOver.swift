import Core
import CoreMetrics
import Detection
import Distributed
import Logging
import Platform
package import Ports
import Telemetry
import Transport

/// Slot hand-over. The slot cores decide; this extension batches their requests by peer.
extension Scoring {
    /// The slots' queued pulls and offers.
    struct HandOver {
        var pulls: [Owner: PullQueue] = [:]
        /// The peers whose queue a task is working off. Calls side by side would all miss their deadline.
        var asked: Set<Owner> = []
        var offers: [Owner: SlotSet] = [:]
        var ring: Ring?
        /// Incoming pulls that are waiting for a slot's state.
        var gifts: [SlotCore.PullTicket: SlotCore.SlotTransfer?] = [:]
        var ticketsCount: UInt64 = 0
        var waiters: [CheckedContinuation<Void, Never>] = []
    }

    /// Maximum number of successive pull calls to one peer in a hand-over.
    private static let roundsMax = 1_024

    /// Adopts a ring: this node pulls the slots that it gains and offers those that it loses.
    package func adopt(_ ring: Ring, as me: Owner) {
        let change = RingChange(to: ring, from: handOver.ring, by: me)
        handOver.ring = ring
        for slot in slots.all.map(\.slot) {
            for effect in handle(change.event(for: slot), in: slot) { perform(effect) }
        }
    }

    func order(pull slot: Slot, from owner: Owner) {
        handOver.pulls[owner, default: PullQueue()].add(slot)
        handOverWakes.yield()
    }

    func order(offer slot: Slot, to owner: Owner) {
        handOver.offers[owner, default: SlotSet()].insert(slot)
        handOverWakes.yield()
    }

    /// Sends the queued pulls and offers to all peers concurrently, in calls of bounded size.
    package func handOver(among peers: Peers) async {
        let givers = Set(handOver.pulls.keys).subtracting(handOver.asked)
        let offers = handOver.offers
        handOver.asked.formUnion(givers)
        handOver.offers = [:]
        // Use the actor's id: an offer may arrive before this node has a ring.
        let me = Owner(name: id.node, incarnation: id.incarnation)
        await withDiscardingTaskGroup { group in
            for (owner, slots) in offers {
                group.addTask {
                    // Ignore failures: the offer is repeated until the slot is pulled.
                    await ClusterActorSystem.$deadline.withValue(Self.pullDeadline) {
                        try? await peers.scoring(of: owner).offer(OfferCall(by: me, slots))
                    }
                }
            }
            for owner in givers {
                group.addTask { await self.whenLocal { await $0.pull(from: owner, as: me, peers) } }
            }
        }
    }

    private static let pullDeadline = Duration.microseconds(SlotCore.pullTimeout)

    private func pull(from owner: Owner, as me: Owner, _ peers: Peers) async {
        defer { handOver.asked.remove(owner) }
        for _ in 0..<Self.roundsMax {
            guard let asked = handOver.pulls[owner]?.next, !asked.isEmpty else { return handOver.pulls[owner] = nil }
            do {
                let actor = try peers.scoring(of: owner)
                let reply = try await ClusterActorSystem.$deadline.withValue(Self.pullDeadline) {
                    try await actor.pull(PullCall(by: me, asked))
                }
                let whole = handOver.pulls[owner]?.take(reply) ?? []
                await take(whole, from: owner)
            } catch {
                return pullFailed(from: owner, error)
            }
        }
        pullFailed(from: owner, nil)
    }

    private func take(_ gifts: [(Slot, SlotCore.SlotTransfer)], from owner: Owner) async {
        await loadModels(for: gifts.lazy.compactMap(\.1.state))
        for (slot, gift) in gifts {
            for effect in handle(.pulled(gift, from: owner), in: slot) { perform(effect) }
        }
        if gifts.contains(where: { $0.1.state != nil }) { noteGifts() }
        NodeMetrics.slotsPulled.increment(by: gifts.count { $0.1.state != nil })
        resumeOpenWaiters()
    }

    private func pullFailed(from owner: Owner, _ error: (any Error)?) {
        let slots = handOver.pulls.removeValue(forKey: owner)?.slots ?? []
        logger.debug(
            "pulling slots failed",
            metadata: [
                "owner": "\(owner)", "slots": "\(slots.count)", "reason": "\(error.map { "\($0)" } ?? "too large")",
            ])
        for slot in slots { for effect in handle(.pullFailed(from: owner), in: slot) { perform(effect) } }
        resumeOpenWaiters()
    }

    /// Loads missing models for received state, which may depend on a model newer than this node's last poll.
    private func loadModels(for states: some Sequence<SlotState>) async {
        let isLacking = states.contains { state in
            state.series.contains {
                ![.none, SeriesRole.storedModel, StateWatch.model, Detector.untrained.id]
                    .contains($0.value.verdict.model)
                    && models.model(for: $0.key.metric) == nil
            }
        }
        guard isLacking, let rows = try? await store.models() else { return }
        load(rows, serving: rows.map(\.version))
    }

    // MARK: Serving pulls

    /// Hands slots over to their new owner. Waits, within the caller's timeout, for slots that this node is still
    /// pulling itself.
    package distributed func pull(_ call: PullCall) async throws -> PullReply {
        var tickets: [(want: PullCall.Want, ticket: SlotCore.PullTicket)] = []
        passOnReturned(in: Set(call.wants.map(\.slot)))
        for want in call.wants {
            handOver.ticketsCount &+= 1
            let ticket = SlotCore.PullTicket(handOver.ticketsCount)
            handOver.gifts[ticket] = .some(nil)
            tickets.append((want, ticket))
            for effect in handle(.pullRequested(ticket, by: call.owner), in: want.slot) { perform(effect) }
        }
        defer { for (_, ticket) in tickets { handOver.gifts[ticket] = nil } }
        let end = clock.moment.advanced(byMicroseconds: Self.queuedPullTimeout)
        while clock.moment < end, !isStopped, tickets.contains(where: { handOver.gifts[$0.ticket] == .some(nil) }) {
            await withCheckedContinuation { handOver.waiters.append($0) }
        }
        var room = PullReply.bytesMax
        var isFirst = true
        return PullReply(
            gifts: tickets.map { want, ticket in
                defer { isFirst = false }
                guard let gift = handOver.gifts[ticket].flatMap(\.self), room > 0 || gift.state == nil else {
                    // The slot's state has not arrived here yet, or the reply is full; the caller should retry.
                    return PullReply.SlotTransfer(slot: want.slot, pieces: [], isWhole: false, passedOn: nil)
                }
                return Self.pack(gift, want, &room, isFirst: isFirst)
            })
    }

    /// Half the caller's timeout: a late reply is useless, and one slow slot must not block those that are ready.
    static let queuedPullTimeout = SlotCore.queuedPullTimeout

    /// Packs as many pieces as fit. The first slot always gets one, so that every call makes progress.
    private static func pack(
        _ gift: SlotCore.SlotTransfer, _ want: PullCall.Want, _ room: inout Int, isFirst: Bool
    ) -> PullReply.SlotTransfer {
        guard let state = gift.state else {
            return PullReply.SlotTransfer(slot: want.slot, pieces: [], isWhole: true, passedOn: gift.passedOn)
        }
        let all = state.pieces()
        var given: [SlotState] = []
        for piece in all.dropFirst(want.piece) {
            var writer = ByteWriter()
            // A piece that cannot be encoded is not sent; the new owner reads its rows from the store.
            let isSound = (try? piece.encode(into: &writer)) != nil
            room -= writer.count
            guard room >= 0 || (isFirst && given.isEmpty) else { break }
            given.append(isSound ? piece : SlotState(awaitsRows: true))
        }
        return PullReply.SlotTransfer(
            slot: want.slot, pieces: given, isWhole: want.piece + given.count >= all.count, passedOn: gift.passedOn)
    }

    /// Handles a peer's notice that it holds state for slots that its ring assigns to this node.
    package distributed func offer(_ call: OfferCall) async throws {
        for slot in call.slots.slots { for effect in handle(.offered(by: call.owner), in: slot) { perform(effect) } }
    }

    func give(_ ticket: SlotCore.PullTicket, _ gift: SlotCore.SlotTransfer) {
        guard handOver.gifts[ticket] != nil else { return }
        handOver.gifts[ticket] = .some(gift)
        if gift.state != nil { NodeMetrics.slotsGiven.increment() }
        resumeGiftWaiters()
    }

    /// Wakes waiting pulls. Also called on every tick, so that they can time out.
    func resumeGiftWaiters() {
        for waiter in handOver.waiters { waiter.resume() }
        handOver.waiters = []
    }
}
