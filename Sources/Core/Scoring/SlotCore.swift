package import Detection
package import Ports
package import Telemetry

/// The owner's state machine: holds the state of one slot's devices and scores their readings, each once.
///
/// Drive it like `IngestCore`: pass an event to `handle` and perform the effects in order. The driver assigns a
/// `Ticket` to every incoming call. The slot responds to each part with one `reply`, `refuse` or `moved`, immediately
/// or after warm-up.
///
///     owned ─▶ pull | warm                       from the previous owner if known, otherwise from the store
///     pull  ─▶ pulled ─▶ (open)                  on pullFailed or after `pullTimeout`: ─▶ warm
///     warm  ─▶ warmed | warmFailed ─▶ (open)
///     score ─▶ reply                             when open, regardless of the ring; waits for the first ring
///     score ─▶ warm ─▶ warmed ─▶ reply           when cold; later calls are queued too
///     score ─▶ moved                             when handed over, or never held
///     disowned ─▶ offer, offer …                 until the slot is pulled
///     pullRequested ─▶ give                      sends the state and seals the slot
///     tick  ─▶ reply | warm | pull | offer       timeouts and retries
///
/// The rules, in the order they apply to a call:
///
/// 1. A cold slot queues calls while it loads its state, from the previous owner or else from the store's latest rows.
///    After `warmUpTimeout`, or if the store is down, it opens empty, because a fresh state is better than no verdict.
///    It keeps retrying and applies late rows to series that have not reported yet.
/// 2. **The node with the state scores.** An open slot serves every call, even if its ring names another owner. A pull
///    transfers the whole state (last times, detectors, cached verdicts, tombstones), and later calls get `moved`. So
///    do calls for a slot that this node never held. After `movesMax` redirects, the called node instead pulls the slot
///    from its presumed owner.
/// 3. **States of a series are never merged.** The one with the newer last reading wins as a whole. This applies after
///    a partition, after a late response, and when the store is ahead of a retained state.
/// 4. A retried reading (same origin, position and content) gets its cached verdict. A later call from the same origin
///    releases the verdicts cached for earlier positions.
/// 5. Only a reading newer than the last of its series updates the detector. Others are scored against the current
///    state and marked late, and a duplicate of the newest gets the same verdict. So no reading counts twice, whatever
///    the order or repetition. The exception is a reading dated in the future by a fast clock: the next one received
///    supersedes it (`ReadingAge`), and it counts again if it is then resent. The same holds after a node's clock
///    went back.
/// 6. A reading received before its device was deleted never changes `latest`, however late a log replays it, because
///    tombstones are loaded with the rows and transferred with the state.
/// 7. History is scored in its own order and marked late, so that it raises no alerts (`SeriesPast`).
package struct SlotCore: Hashable, Sendable {
    package let slot: Slot
    var contents = SlotContents()
    /// The slot's owner according to this node's ring.
    package internal(set) var holder = Holder.unknown
    /// Deletion times of recently deleted devices. Readings received earlier do not recreate them.
    var tombstones: [DeviceID: Instant] = [:]
    package var watch = SilenceWatch()
    var faults = FaultWatch()

    package init(slot: Slot) {
        self.slot = slot
    }

    package internal(set) var state: State {
        get { contents.state }
        @inline(__always) set { contents.state = consume newValue }
    }

    package enum State: Hashable, Sendable {
        /// No state is loaded. → warming
        case cold
        /// Waits for the state, or for the store's rows. → open, sealed
        case warming(Warming)
        /// Scoring readings. → sealed, cold
        case open(Open)
        /// Handed over. Calls are redirected to the new owner. → warming, cold
        case sealed(Sealed)
    }

    package enum Holder: Hashable, Sendable {
        /// There was no ring yet.
        case unknown
        /// The ring has no members.
        case vacant
        case me
        case other(Owner)
    }

    package enum Event: Hashable, Sendable {
        /// A new ring assigns the slot to this node; `from` is its previous owner. Starts warm-up ahead of any call.
        case owned(from: Owner?)
        /// A new ring assigns the slot to another node, or to none. See `RingChange`.
        case disowned(to: Owner?)
        /// One slot's part of a call.
        case score(Ticket, ScoreCall, ScoreCall.Part)
        /// The store's rows and newest tombstones of this slot.
        case warmed([LatestRow], [Tombstone])
        /// Reading from the store failed.
        case warmFailed
        /// Another owner asks for the slot.
        case pullRequested(PullTicket, by: Owner)
        /// A previous owner responded to a pull.
        case pulled(SlotTransfer, from: Owner)
        /// A pull timed out or the owner was unreachable.
        case pullFailed(from: Owner)
        /// Another node holds state for the slot, and its ring names this node as the owner.
        case offered(by: Owner)
        /// The device was just deleted, at this time on the store's clock. Later readings belong to a new device.
        case forget(DeviceID, at: Instant)
        /// A device was deleted in the past, possibly long before the state held here was learned.
        case bury(Tombstone)
        /// Sent a few times a second.
        case tick
    }

    package enum Effect: Hashable, Sendable {
        /// Ask the store for the slot's rows and tombstones; answered by `warmed` or `warmFailed`.
        case warm(Slot)
        /// Ask that owner for the slot's state; answered by `pulled` or `pullFailed`, within `pullTimeout`.
        case pull(Slot, from: Owner)
        /// Notify the owner that this node holds state for its slot. No response is expected.
        case offer(Slot, to: Owner)
        /// Respond to a pull. The slot is now sealed, unless it had no state to send.
        case give(PullTicket, SlotTransfer)
        /// Respond with the verdicts for one part, in request order.
        case reply(Ticket, ScoreCall.Part, [Verdict])
        /// Fail the call because the queue is full. The origin retries.
        case refuse(Ticket, ScoreCall.Part)
        /// Redirect the origin to another owner. No reading of this part was scored.
        case moved(Ticket, ScoreCall.Part, to: Owner)
        /// A series reported again after a silence that this owner detected, or a previous one may have.
        case silenceEnded(SilenceEnd)
    }

    /// One arrival of a call at this owner. The same call may arrive twice, and each arrival is answered.
    package struct Ticket: Hashable, Sendable {
        package let number: UInt64

        package init(_ number: UInt64) {
            self.number = number
        }
    }

    /// One arrival of a pull at this owner.
    package struct PullTicket: Hashable, Sendable {
        package let number: UInt64

        package init(_ number: UInt64) {
            self.number = number
        }
    }

    package mutating func handle(_ event: Event, now: Moment, models: inout ModelRegistry) -> [Effect] {
        switch event {
        case .score(let ticket, let call, let part): return score(ticket, call, part, now, &models)
        case .owned(let former): return owned(from: former, now, &models)
        case .disowned(let next): return disowned(to: next, now, &models)
        case .warmed(let rows, let tombstones): return warmed(rows, tombstones, now, &models)
        case .warmFailed: return warmFailed(now, &models)
        case .pullRequested(let ticket, let owner): return pullRequested(ticket, by: owner, now)
        case .pulled(let gift, let owner): return pulled(gift, from: owner, now, &models)
        case .pullFailed(let owner): return pullFailed(from: owner, now, &models)
        case .offered(let owner): return offered(by: owner, now, &models)
        case .forget(let device, let time):
            forget(Tombstone(device: device, time: time), isNews: true)
            return []
        case .bury(let tombstone):
            forget(tombstone, isNews: false)
            return []
        case .tick:
            contents.open?.replies.forgetOld(now)
            return tick(now, &models)
        }
    }

    mutating func score(
        _ ticket: Ticket, _ call: ScoreCall, _ part: ScoreCall.Part, _ now: Moment, _ models: inout ModelRegistry
    ) -> [Effect] {
        var verdicts: [Verdict] = []
        let ended = scoreIfOpen(call, part, now: now, models: &models) { verdicts.append($0) }
        switch state {
        case .open: return [.reply(ticket, part, verdicts)] + (ended ?? []).map(Effect.silenceEnded)
        case .warming(var warming):
            guard warming.calls.count < Self.waitingCallsMax else { return [.refuse(ticket, part)] }
            state = .cold
            warming.calls.append(Waiting(ticket: ticket, call: call, part: part))
            state = .warming(warming)
            return []
        case .cold:
            let calls = [Waiting(ticket: ticket, call: call, part: part)]
            if holder == .unknown {
                // The caller's ring already names this node. Wait for the local ring to locate the state.
                state = .warming(Warming(since: now, open: Open(), awaitsRing: true, calls: calls))
                return []
            }
            guard case .other(let owner) = holder else { return warm(from: [], for: calls, now, &models) }
            // After too many redirects, pull the state from the ring's owner and score here.
            guard call.moves(of: slot) < Self.movesMax else { return warm(from: [owner], for: calls, now, &models) }
            return [.moved(ticket, part, to: owner)]
        case .sealed(let sealed):
            guard call.moves(of: slot) >= Self.movesMax else { return [.moved(ticket, part, to: sealed.to)] }
            let calls = [Waiting(ticket: ticket, call: call, part: part)]
            return warm(from: [sealed.to], keeping: sealed.open, for: calls, now, &models)
        }
    }

    /// The state of every series, for `latest`; nil while the slot is not open.
    package var series: SeriesStates? { contents.open?.series }

    /// The device's metrics sorted by name, or none if the slot is not open.
    package func metrics(of device: DeviceID) -> [Metric] { series?.metrics(of: device).sorted() ?? [] }

    /// Whether the slot is waiting for rows from the store.
    package var awaitsRows: Bool {
        switch state {
        case .warming(let warming): warming.rows == .asked
        case .open(let open): open.rowsAskedAt != nil
        case .cold, .sealed: false
        }
    }

    package var isCold: Bool {
        if case .cold = state { true } else { false }
    }
}
