package import Ports
package import Telemetry

/// Remembers until when a tick would find nothing to do in a slot. Most are so most of the time, and a slot is too large to
/// fetch from memory for nothing.
package struct CalmSlot: Sendable {
    private var until = Moment(microseconds: .min)
    /// The last tick that the slot's `SilenceWatch` has seen, or that was kept from it. Nil while the slot is cold.
    private var tickedAt: Moment?

    package init() {}

    /// Call it when the slot or the names may have changed.
    package mutating func end() { until = Moment(microseconds: .min) }

    /// Stands for a tick without a look at the slot.
    /// - Returns: false if `passes` must decide. Only that can note a stall.
    package mutating func lasts(_ now: Moment) -> Bool {
        guard now < until else { return false }
        guard let tickedAt else { return true }
        guard now.microseconds(since: tickedAt) <= SilenceWatch.pauseMax else { return false }
        self.tickedAt = now
        return true
    }

    /// - Returns: true if the call has stood for a tick, with `takeSilences` and `takeFaults`.
    package mutating func passes(_ slot: inout SlotCore, _ now: Moment, under names: NameCatalogue) -> Bool {
        if let last = tickedAt.take() { slot.watch.listen(until: last) }
        end()
        guard slot.faults.news.isEmpty else { return false }
        guard let open = slot.takeOpen() else {
            if slot.isCold { until = Moment(microseconds: .max) }
            return slot.isCold
        }
        let awaitsNothing = open.pulls.isEmpty && open.rowsAskedAt == nil && !open.panelsWait
        // A round over no series only sets the time of the next.
        if open.series.isEmpty, slot.holder == .me, max(slot.faults.dueAt, slot.watch.caughtUpAt) <= now {
            _ = slot.faults.beginCheck(now)
        }
        let dueAt = min(slot.faults.dueAt, open.replies.dueAt ?? slot.faults.dueAt)
        slot.state = .open(open)
        guard awaitsNothing, slot.holder == .me, now < dueAt, !slot.watch.look(now, under: names) else { return false }
        until = min(dueAt, now < slot.watch.caughtUpAt ? slot.watch.caughtUpAt : slot.watch.nextScan)
        tickedAt = now
        return true
    }
}
