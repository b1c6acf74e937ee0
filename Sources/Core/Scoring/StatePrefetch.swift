import Ports
import Telemetry

/// Brings the states that a call needs into the processor's cache while the parts before them are scored.
///
/// A slot points to its table, the table to a state, and the state to its detector. Each step needs the memory of the
/// one before, so a part goes through them in four rounds.
package enum StatePrefetch {
    /// The states of more series would push each other out of the cache.
    private static let readingsMax = 64

    /// Call it before scoring the part with this index. It changes nothing, but a slot that is not `inout` would be copied.
    package static func advance(at index: Int, of call: borrowing ScoreCall, in slots: inout [SlotCore]) {
        let left = call.parts.count - index
        if left > 4 { slots.prefetch(Int(call.parts[index + 4].slot.number)) }
        if left > 3, case let part = call.parts[index + 3] {
            slots[Int(part.slot.number)].contents.open?.replies.prefetchOrigins()
            eachSeries(of: part, in: call, &slots) { $0.prefetchNumber(of: $1) }
        }
        if left > 2, case let part = call.parts[index + 2] {
            slots[Int(part.slot.number)].contents.open?.replies.prefetchVerdicts(of: call.origin)
            eachSeries(of: part, in: call, &slots) { $0.prefetchState(of: $1) }
        }
        if left > 1 { eachSeries(of: call.parts[index + 1], in: call, &slots) { $0.prefetchDetector(of: $1) } }
    }

    @inline(__always) private static func eachSeries(
        of part: ScoreCall.Part, in call: borrowing ScoreCall, _ slots: inout [SlotCore],
        _ ask: (inout SeriesStates, SeriesKey) -> Void
    ) {
        // A call numbers its series in the order of their first use.
        var newest = -1
        for index in part.readings.prefix(readingsMax) where call.seriesIndices[index] > newest {
            newest = Int(call.seriesIndices[index])
            slots[Int(part.slot.number)].contents.open?.series.pass(call.series[newest].key, to: ask)
        }
    }
}

extension SeriesStates {
    @inline(__always) fileprivate mutating func pass(_ key: SeriesKey, to ask: (inout Self, SeriesKey) -> Void) {
        ask(&self, key)
    }
}
