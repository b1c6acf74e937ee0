import Core
import Distributed
import Platform
import Ports
package import Telemetry

/// Derived readings enter the owner's own log, and from there take the way of any other reading.
extension Scoring {
    func derivation(of call: ScoreCall) -> Derivation? {
        let made = Derivation(call, names) { slots[Int(Slot(of: $0.device).number)].operand($0) }
        return made.live.isEmpty && made.history.isEmpty && made.late.isEmpty ? nil : made
    }

    func pass(_ made: Derivation) {
        let isWanted = derived.readings.count + derived.history.count < Self.derivedMax
        if isWanted { derived.readings += made.live } else { derived.lost.formUnion(made.live.map(\.series)) }
        if isWanted { derived.history += made.history } else { derived.lost.formUnion(made.history.map(\.series)) }
        for (series, times) in made.late {
            let known = lateOperands[series] ?? times
            lateOperands[series] = min(known.lowerBound, times.lowerBound)...max(known.upperBound, times.upperBound)
        }
        derivedOrders.continuation.yield()
    }
}

/// The derived readings that wait for the log, and the series of those that found no room.
package struct DerivedQueue {
    package var readings: [Reading] = []
    package var history: [Reading] = []
    package var lost: Set<Series> = []

    package init() {}
}
