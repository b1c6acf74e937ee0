package import Ports
package import Telemetry

/// Chooses the series whose states may lag behind the store (docs/develop/decisions/0042): those with an `UnscoredSpan`,
/// and inherited ones that have not reported since. Their last owner may have died before it saved.
package struct Doubts: Sendable {
    /// What to compare with the store in one slot.
    package struct Inherited: Equatable, Sendable {
        package var series: [Series] = []
        /// A retired device has no state, so it is inherited with its slot.
        package var includesRetired = false

        package static let nothing = Inherited()
    }

    /// An inherited state is compared once in each pass.
    package enum Pass: CaseIterable, Sendable {
        case prompt
        /// Waits until the store has all that the last owner scored.
        case last

        /// How many microseconds after a state's arrival it is due at the earliest.
        package var delay: Int64 { self == .prompt ? SeriesState.backlogGrace : Doubts.takeoverTime }
    }

    /// What an owner does about an `UnscoredSpan`.
    package enum Step: Equatable, Sendable { case forget, wait, compare, lookAmongRetired }

    private struct Progress {
        let takenAt: Moment
        /// The states that arrived until then have been compared.
        var done: [Pass: Moment] = [:]
    }

    /// A keeper gets this many microseconds to store the log of a dead node.
    private static let takeoverTime: Int64 = 60_000_000

    private var slots: [Slot: Progress] = [:]

    package init() {}

    /// What arrived in the slot up to a moment and has not had this pass. Call `finish` once it is compared.
    package mutating func inherited(in slot: SlotCore, _ pass: Pass, through: Moment, now: Moment) -> Inherited {
        guard let states = RollCall.states(of: slot) else {
            slots[slot.slot] = nil
            return .nothing
        }
        let progress = slots[slot.slot] ?? Progress(takenAt: now)
        slots[slot.slot] = progress
        let done = progress.done[pass] ?? Moment(microseconds: .min)
        func isDue(_ arrival: Moment?) -> Bool { arrival.map { done < $0 && $0 <= through } == true }
        let due = states.indices.filter { states[at: $0]?.isAwaited == true && isDue(states[at: $0]?.heardAt) }
        return Inherited(series: due.map(states.series(at:)), includesRetired: isDue(progress.takenAt))
    }

    package mutating func finish(_ pass: Pass, in slot: Slot, through: Moment) {
        let done = max(through, slots[slot]?.done[pass] ?? through)
        slots[slot]?.done[pass] = done
    }

    /// - Returns: nil unless this node owns the slot and has loaded it.
    package static func step(for span: UnscoredSpan, in slot: SlotCore, now: Moment, at wall: Instant) -> Step? {
        guard let states = RollCall.states(of: slot) else { return nil }
        guard let state = states[span.series] else { return .lookAmongRetired }
        if span.times.upperBound <= searchStart(of: state, at: wall) { return .forget }
        return now.microseconds(since: state.heardAt) < SeriesState.backlogGrace ? .wait : .compare
    }

    /// The time to pass to `SlotCore.catchUp`.
    package static func searchStart(of state: SeriesState, at wall: Instant) -> Instant {
        MissedReadings(of: state, at: wall).searchAfter
    }
}
