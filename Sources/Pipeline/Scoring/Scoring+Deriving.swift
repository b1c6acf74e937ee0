import Core
import Distributed
import Platform
import Ports
import Telemetry

extension Scoring {
    /// Scores a call and the history that it gives by formulas. All derived readings then enter this node's log.
    func judgeAndDerive(_ call: ScoreCall) async throws -> ScoreAnswer {
        let made = Derivation(call, names, after: derived.openRows) { slot(of: $0.device).series?[$0] }
        let answer = try await judge(call)
        guard !made.live.isEmpty || !made.history.isEmpty || !made.late.isEmpty else { return answer }
        var scored: (call: ScoreCall, verdicts: VerdictBatch)?
        if answer.moved.isEmpty, let own = made.historyCall(after: call) {
            scored = (own, try await judge(own).verdicts)
        }
        derived.add(made, scored: scored, now: clock.moment)
        derivedOrders.continuation.yield()
        return answer
    }
}
