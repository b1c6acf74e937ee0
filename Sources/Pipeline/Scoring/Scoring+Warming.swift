import Core
import Detection
import Distributed
import Platform
import Ports
import Telemetry

/// Slots that warm up, and the calls that wait for them.
extension Scoring {
    /// Returns when all verdicts are there, or it is clear that they will not come.
    func answer(to ticket: SlotCore.Ticket) async throws(ScoringError) -> ScoreAnswer {
        guard !isStopped else { throw .stopped }
        if let result = pending[ticket]?.result { return try result.get() }
        let result = await withCheckedContinuation { pending[ticket]?.continuation = $0 }
        return try result.get()
    }

    /// Performs a slot's effect, other than an immediate reply to the current call.
    func perform(_ effect: SlotCore.Effect) {
        switch effect {
        case .warm(let slot):
            loading.ask(for: slot)
            warmWakes.yield()
        case .pull(let slot, let owner): order(pull: slot, from: owner)
        case .offer(let slot, let owner): order(offer: slot, to: owner)
        case .give(let ticket, let gift): give(ticket, gift)
        case .reply(let ticket, let part, let verdicts):
            pending[ticket]?.answer.add(part, verdicts)
            settleIfWhole(ticket)
        case .moved(let ticket, let part, let owner):
            pending[ticket]?.answer.add(part, movedTo: owner)
            settleIfWhole(ticket)
        case .refuse(let ticket, let part): settle(ticket, .failure(.overloaded(part.slot)))
        case .silenceEnded(let end): hearAgain(end)
        }
    }

    private func settleIfWhole(_ ticket: SlotCore.Ticket) {
        if let whole = pending[ticket]?.answer.answer { settle(ticket, .success(whole)) }
    }

    private func settle(_ ticket: SlotCore.Ticket, _ result: Result<ScoreAnswer, ScoringError>) {
        guard let call = pending[ticket], call.result == nil else { return }
        pending[ticket]?.result = result
        pending[ticket]?.continuation = nil
        call.continuation?.resume(returning: result)
    }

    /// Returns when no slot of this node warms up any more, or when that takes long.
    package func waitUntilOpen() async {
        guard slots.isWarming, !isStopped else { return }
        await withCheckedContinuation { openWaiters.append($0) }
    }

    /// Checks the deadlines of slots, and detects silences. Visits every slot while a caller waits for one that warms up.
    package func tick() {
        let (now, names) = (clock.moment, names)
        let isUrgent = (!pending.isEmpty || !openWaiters.isEmpty) && slots.isWarming
        for index in slots.due(among: rota.turn(now, isUrgent: isUrgent), now, under: names) {
            let before = slots.status(of: index)
            guard StateLoading.tick(index, isLoading: before.awaitsRows && !before.isOpen, on: self) else { continue }
            if slots.status(of: index) != before { noteChange(in: index) }
            noticeSilences(in: index)
            noticeFaults(in: index)
        }
        show(standing: lookout.tick(models.limits, now: clock.moment, at: clock.instant) { slot(of: $0) })
        forgetUnaskedRows()
        waits.tick(isTraining: !models.awaited.isEmpty)
        resumeOpenWaiters()
        resumeGiftWaiters()
    }

    func resumeOpenWaiters() {
        guard !openWaiters.isEmpty, isStopped || loading.progress.isLong(clock.moment) || !slots.isWarming else {
            return
        }
        for waiter in openWaiters { waiter.resume() }
        openWaiters = []
    }

    /// Fails pending calls and resumes all waiting callers.
    package func stop() {
        isStopped = true
        for ticket in pending.keys { settle(ticket, .failure(.stopped)) }
        waits.wake()
        resumeOpenWaiters()
        resumeGiftWaiters()
    }
}
