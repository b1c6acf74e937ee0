package import Ports
package import Telemetry

/// The data of each slot state, with limits and timeouts.
extension SlotCore {
    /// Maximum calls queued during warm-up. Each origin has one in flight, plus possibly a retry.
    package static let waitingCallsMax = 256
    /// How long a slot waits for its state before opening without it, in microseconds. Below the call deadline.
    package static let warmUpTimeout: Int64 = 3_000_000
    /// Retry interval for loading the store's rows after a slot opened without them, in microseconds.
    package static let warmRetry: Int64 = 5_000_000
    /// Maximum tombstones in memory. Older ones remain in the store, where they apply to the origins' writes.
    package static let tombstonesMax = 1_024
    /// How long calls wait for this node's first ring, in microseconds, when the others have theirs already.
    package static let firstRingTimeout: Int64 = 2_000_000
    /// Timeout for pulling a slot's state from another owner, in microseconds. Calls wait during the pull.
    package static let pullTimeout: Int64 = 500_000
    /// How long an incoming pull may wait for warm-up, in microseconds. Shorter than the timeout of the requester,
    /// which retries.
    package static let queuedPullTimeout: Int64 = pullTimeout / 2
    /// Retry interval for an unanswered pull. A late state still helps series that have not reported here yet.
    package static let pullRetry: Int64 = 1_000_000
    /// Maximum pull attempts per owner.
    package static let pullTriesMax = 5
    /// Maximum concurrent pulls for one slot, enough to cover a quick succession of ring changes.
    package static let pullsMax = 4
    /// Maximum incoming pulls queued during warm-up. Each comes from the owner under a different ring.
    package static let waitingPullsMax = 8
    /// How often an open slot is offered to the owner that the ring names, in microseconds.
    package static let offerRetry: Int64 = 1_000_000
    /// How long a slot is still offered once it is idle and its rows are written to the store, in microseconds.
    package static let offeredKept: Int64 = 30_000_000
    /// Number of offers (ten minutes' worth) after which the state is dropped even if it could not be stored.
    package static let offersMax = 600
    /// How long a sealed slot keeps its state, in microseconds, in case the response is lost or the new owner dies.
    package static let sealedKept: Int64 = 30_000_000
    /// Delay before pulling back a sealed slot that this node's ring still assigns to it. Rings converge in seconds.
    package static let sealedMineKept: Int64 = 5_000_000
    /// Number of redirects after which the called node pulls the slot and scores the readings itself.
    package static let movesMax: UInt8 = 2

    /// A call's part that waits for warm-up.
    package struct Waiting: Hashable, Sendable {
        let ticket: Ticket
        let call: ScoreCall
        let part: ScoreCall.Part
    }

    /// An incoming pull that waits for warm-up to finish.
    package struct WaitingPull: Hashable, Sendable {
        let ticket: PullTicket
        let owner: Owner
        let since: Moment
    }

    /// A slot that is loading its state.
    package struct Warming: Hashable, Sendable {
        let since: Moment
        /// The state received so far, or retained from before the slot was sealed.
        var open: Open
        /// Whether the slot waits for the first ring to learn its previous owner.
        var awaitsRing = false
        /// Whether a previous owner's state arrived, which makes the store's rows unnecessary.
        var hasState = false
        /// Whether the received state is incomplete.
        var hasGaps = false
        var rows = Rows.unasked
        var calls: [Waiting] = []
        var pulls: [WaitingPull] = []
        /// Owners asked so far.
        var asked: Set<Owner> = []

        /// Progress of loading the slot's rows from the store.
        enum Rows: Hashable, Sendable { case unasked, asked, came, failed }
    }

    /// A slot that is scoring readings.
    package struct Open: Hashable, Sendable {
        package internal(set) var series = SeriesStates()
        var replies = VerdictCache()
        /// For each device with a panel, the series whose state carries it.
        var panels: [DeviceID: Series] = [:]
        var seats = ContextSeats()
        /// For a device with many metrics that is not silent, a series that it sent lately.
        var witnesses: [DeviceID: Series] = [:]
        var cancelled = CancelledSilences()
        /// Whether some devices wait for a panel because too many others are learning.
        var panelsWait = false
        /// When the store was last asked for the rows that the slot opened without; nil once they came.
        var rowsAskedAt: Moment?
        /// Unanswered pulls, by the owner they were sent to.
        var pulls: [Owner: Pull] = [:]
        /// Time of the last offer to the ring's owner, and the number of offers so far.
        var offeredAt: Moment?
        var offersCount = 0
        /// Since when the slot has had no calls and no unwritten changes.
        var quietSince: Moment?
    }

    /// An outgoing request for another owner's state of the slot.
    struct Pull: Hashable, Sendable {
        var askedAt: Moment
        var triesCount = 1
        /// False once the pull has failed or timed out.
        var isAwaited = true
    }

    /// A slot that was handed over, with a copy of its last state.
    package struct Sealed: Hashable, Sendable {
        package let to: Owner
        var open: Open
        let since: Moment
    }

    /// The origin's process run and the newest of its calls that got a verdict; the origin ignores older calls.
    package struct CallOrigin: Hashable, Sendable {
        package let writer: WriterID
        package let call: CallNumber

        package init(writer: WriterID = .unclaimed, call: CallNumber = CallNumber(0)) {
            self.writer = writer
            self.call = call
        }

        /// Returns `other` unless it is an older call of the same process run, since calls can arrive out of order.
        func following(_ other: CallOrigin) -> CallOrigin { other.writer == writer && other.call < call ? self : other }
    }

    /// The answer to a pull.
    package struct SlotTransfer: Hashable, Sendable {
        /// The slot's state, or nil if the responding node has none.
        package let state: SlotState?
        /// The node that pulled the state earlier and may have a newer one.
        package let passedOn: Owner?

        package init(state: SlotState?, passedOn: Owner? = nil) {
            self.state = state
            self.passedOn = passedOn
        }

        package static let nothing = SlotTransfer(state: nil)
    }
}

extension SlotCore {
    /// Drops the state of devices that the store shows as retired, unless one has reported since the last flush.
    /// - Returns: whether any was dropped.
    package mutating func retire(_ devices: [DeviceID]) -> Bool {
        guard devices.contains(where: { !metrics(of: $0).isEmpty }), var open = takeOpen() else { return false }
        let gone = Set(devices).subtracting(open.series.lazy.filter(\.value.isHeard).map(\.key.device))
        open.series = SeriesStates(open.series.filter { !gone.contains($0.key.device) })
        open.indexPanels()
        state = .open(open)
        return true
    }

    /// Makes the next tick load the stored rows of the series that have no state here.
    package mutating func askForRows() {
        guard var open = takeOpen() else { return }
        open.rowsAskedAt = Moment(microseconds: .min)
        state = .open(open)
    }
}

extension SlotCore.Open {
    /// Loads stored rows for series without a state and, if `isLaterTaken`, rows newer than the state in memory. Skips
    /// rows whose device has since been deleted.
    /// - Returns: The silences that either state shows to have ended.
    mutating func take(
        _ rows: [LatestRow], but tombstones: [DeviceID: Instant], isLaterTaken: Bool = false, _ now: Moment
    ) -> [SilenceEnd] {
        var ended: [SilenceEnd] = []
        for row in rows {
            if let deleted = tombstones[row.series.device], deleted >= row.lastHeard { continue }
            var stored = SeriesState(row)
            if let known = series[row.series] {
                if let end = SilenceEnd(of: row.series, between: known, and: stored) { ended.append(end) }
                guard isLaterTaken, known.age.map({ row.age.isNewer(than: $0) }) ?? true else {
                    // The series was heard after the clock had gone behind its stored reading, here or by the owner before.
                    let isHeard = !known.isAwaited || (known.isHeard && known.rhythm.unheardFor < stored.silentAfter)
                    if !isLaterTaken, isHeard, !known.isSilenceNoticed, known.vigil?.silence == nil,
                        row.lastHeard.microseconds(since: known.lastHeard) > ReadingAge.lateMin
                    {
                        ended.append(SilenceEnd(series: row.series, start: row.time, end: row.time))
                    }
                    series[row.series]?.complete(from: stored)
                    continue
                }
            }
            stored.arrive(now)
            if stored.limits.isBreached { stored.keepVigil { $0.mayBeOutdated = true } }
            series[row.series] = stored
        }
        indexPanels()
        return ended.sorted { $0.series < $1.series }
    }

    /// Combines another owner's state with this one. For each series the newer state wins as a whole, and a tie keeps
    /// the local one unless `isTieTaken`. Cached verdicts are merged; on a conflict the newer call's verdict wins.
    /// - Returns: The silences that either state shows to have ended.
    mutating func take(
        _ state: SlotState, but tombstones: [DeviceID: Instant], isTieTaken: Bool, _ now: Moment
    ) -> [SilenceEnd] {
        var ended = silenceEnds(meeting: state)
        for (name, other) in state.series.sorted(by: { $0.key < $1.key }) {
            if let deleted = tombstones[name.device], deleted >= other.lastHeard { continue }
            if let known = series[name], let age = known.age, let otherAge = other.age {
                if let end = SilenceEnd(of: name, between: known, and: other) { ended.insert(end) }
                guard otherAge.isNewer(than: age) || (isTieTaken && age.time == otherAge.time) else {
                    if other.isHeard { series[name]?.markHeard() }
                    continue
                }
            }
            let wasHeard = series[name]?.isHeard == true
            series[name] = other
            series[name]?.arrive(now)
            if wasHeard { series[name]?.markHeard() }
            // The previous owner may not have written this state to the store.
            series[name]?.unsaved.noteNews()
        }
        indexPanels()
        replies.merge(state.replies, at: now)
        return ended.sorted { ($0.series, $0.start) < ($1.series, $1.start) }
    }

    /// Removes a deleted device's series, except those that have reported since the deletion.
    /// - Parameter isNews: Reset those series too, because their state was learned partly from deleted readings.
    mutating func forget(_ device: DeviceID, at time: Instant, isNews: Bool) {
        series = SeriesStates(series.filter { $0.key.device != device || $0.value.lastHeard > time })
        cancelled.forget(device)
        if isNews {
            for number in series.numbers(of: device) { series[at: number]?.beginAnew() }
        }
        indexPanels()
    }

    /// Whether a pull is still pending and has not timed out.
    var awaitsPull: Bool { pulls.values.contains { $0.isAwaited } }

    /// Registers a pull from `owner`, unless one was just sent or too many are pending.
    /// - Returns: Whether the caller should send the pull.
    mutating func ask(_ owner: Owner, _ now: Moment) -> Bool {
        if let pull = pulls[owner] {
            guard !pull.isAwaited || pull.askedAt.advanced(byMicroseconds: SlotCore.pullTimeout) <= now else {
                return false
            }
        } else {
            guard pulls.count < SlotCore.pullsMax else { return false }
        }
        pulls[owner] = SlotCore.Pull(askedAt: now, triesCount: (pulls[owner]?.triesCount ?? 0) + 1)
        return true
    }
}
