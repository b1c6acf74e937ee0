import Formats
import Telemetry

/// Finds the codes for "no value" in a unit's scaled registers of 16 bits. A counter or an analogue input can also reach
/// the end of that range, but does not leap there.
struct CodeSieve: Sendable {
    /// The last measurement of each value, before scaling.
    private var measured: [Int: Double] = [:]

    /// A map that gives a register its own codes has the last word.
    mutating func blanks(in round: Round, of unit: Unit) -> Set<Int> {
        var found: Set<Int> = []
        for (index, words) in round.words where words.count == 1 {
            let value = unit.values[index]
            guard value.scale != 1 || value.offset != 0, value.blanks.isEmpty else { continue }
            let bits = value.order.bits(of: words)
            let number = value.format.number(of: bits)
            if !value.format.isUsualBlank(bits) || !ErrorCode.isLeap(to: number, from: measured[index] ?? 0) {
                measured[index] = number
            } else if case .number(let reading, _) = value.meaning(of: words), value.hidesCode(bits, as: reading) {
                found.insert(index)
            }
        }
        return found
    }
}
