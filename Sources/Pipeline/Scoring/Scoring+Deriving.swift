import Core
import Distributed
import Platform
import Ports
import Telemetry

extension Scoring {
    /// Scores a call and the readings that it gives by formulas. These then enter this node's log.
    func judgeAndDerive(_ call: ScoreCall) async throws -> ScoreAnswer {
        let woven = derived.weave(call, names) { slot(of: $0.device).series?[$0] }
        let scored = try await judge(woven.call)
        let answer = derived.settle(woven, scored, now: clock.moment)
        if derived.hasUnlogged { derivedOrders.continuation.yield() }
        return answer
    }
}
