import Core
import CoreMetrics
import Logging
import Pipeline
import Platform
import Ports
import Telemetry
import Upkeep

/// One term as the leader.
extension Scheduler {
    /// Runs the pruner until the term ends or the store reports that another node was elected.
    func lead(in term: UInt64) async {
        guard await standBack(in: term), let token = await mintToken(in: term), startLeading(with: token, in: term)
        else { return }
        var pruner = Pruner(settings.rules, store, flock, token) { await self.mayAct(in: term) }
        let elected = ContinuousClock.now
        var failures = 0
        while mayAct(in: term) {
            var pause = Self.lookPeriod
            let start = ContinuousClock.now
            do throws(StoreError) {
                let outcome = try await pruner.run()
                pause = note(outcome, after: ContinuousClock.now - start)
                if ContinuousClock.now - elected >= Self.peacefulTerm { refusedTerms = 0 }
                switch outcome {
                case .waited, .done:
                    failures = 0
                    // Sweeping is not counted as part of the run.
                    await store.sweep(for: Self.sweepAfterRun)
                    if mayAct(in: term) { await afterRun() }
                case .early, .stopped: break
                }
            } catch {
                if case .fenced = error.code {
                    noteRefusal(error, after: ContinuousClock.now - elected)
                    return stepDown(from: term)
                }
                failures += 1
                noteFailure(error)
                try? await store.failRun("failed: \(error)", token)
                pause = Self.retryPause
            }
            if failures >= Self.failuresMax { return stepDown(from: term) }
            guard await sleep(pause, in: term) else { return }
        }
    }

    /// Logs that another leader took over. Leaders holding different leases would fence each other forever.
    private func noteRefusal(_ error: StoreError, after time: Duration) {
        refusedTerms = time < Self.peacefulTerm ? refusedTerms + 1 : 1
        if refusedTerms <= Self.refusedTermsTold {
            logger.warning("refused by the store", metadata: ["reason": "\(error)"])
        }
        guard refusedTerms == Self.refusedTermsTold else { return }
        logger.warning(
            """
            another node keeps being elected while this one holds the lease: give all nodes of the flock the same \
            --lease; nothing is pruned meanwhile
            """)
    }

    /// - Returns: false if the term is over.
    private func standBack(in term: UInt64) async -> Bool {
        guard refusedTerms >= Self.refusedTermsTold else { return true }
        let doublings = min(refusedTerms - Self.refusedTermsTold, 6)
        return await sleep(min(Self.refusedPauseMax, Self.retryPause << Int64(doublings)), in: term)
    }

    /// Obtains a fencing token, with retries. Steps down on failure, since another node may reach the store.
    private func mintToken(in term: UInt64) async -> FencingToken? {
        for _ in 0..<Self.failuresMax where mayAct(in: term) {
            do throws(StoreError) {
                return try await store.elect(settings.holder)
            } catch {
                noteFailure(error)
            }
            guard await sleep(Self.retryPause, in: term) else { return nil }
        }
        stepDown(from: term)
        return nil
    }

    /// - Returns: false if the term has ended or the task was cancelled.
    private func sleep(_ microseconds: Int64, in term: UInt64) async -> Bool {
        let end = SystemClock().moment.advanced(byMicroseconds: microseconds)
        while case let left = end.microseconds(since: SystemClock().moment), left > 0, mayAct(in: term) {
            let part = min(left, Self.lookPeriod)
            guard await Metronome.pause(for: .microseconds(part), mayRest: microseconds >= Self.restingMin) else {
                return false
            }
        }
        return mayAct(in: term)
    }

    /// - Returns: how long to wait, in microseconds. Zero after a run, since the store schedules the next.
    private func note(_ outcome: Pruner.Outcome, after time: Duration) -> Int64 {
        count(outcome, after: time)
        switch outcome {
        case .early(let wait): return wait
        case .stopped: return Self.lookPeriod
        case .waited(let waiting):
            if waitsFor != waiting.reason {
                logger.warning("the pruner waits", metadata: ["reason": "\(waiting.reason)"])
            }
            waitsFor = waiting.reason
        case .done(let counts):
            if waitsFor != nil { logger.notice("the pruner has resumed") }
            waitsFor = nil
            if counts != PruneCounts() {
                logger.notice("pruned", metadata: ["result": "\(counts)", "took": "\(time)"])
            }
        }
        return 0
    }

    /// Steps down only from `term`, never from a later term of this node.
    private func stepDown(from term: UInt64) {
        guard mayAct(in: term) else { return }
        step(.stepDown)
    }

    private func count(_ outcome: Pruner.Outcome, after time: Duration) {
        switch outcome {
        case .early, .stopped: return
        case .waited: NodeMetrics.pruneWaits.increment()
        case .done(let counts):
            NodeMetrics.hidden.increment(by: counts.hidden)
            NodeMetrics.deleted.increment(by: counts.deleted)
        }
        if isStoreStuck { logger.notice("pruner runs are succeeding again") }
        isStoreStuck = false
        NodeMetrics.pruneRuns.increment()
        NodeMetrics.pruneSeconds.record(time / .seconds(1))
    }

    private func noteFailure(_ error: StoreError) {
        guard !isStoreStuck else { return }
        isStoreStuck = true
        logger.warning("a pruner run failed; retrying", metadata: ["reason": "\(error)"])
    }
}
