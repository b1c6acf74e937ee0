import Telemetry

/// A result with the held value of an operand that may be about to follow. The formula's next reading decides about it.
struct DoubtedRow: Sendable {
    enum Fate { case waits, holds, isVoid }

    let reading: Reading
    let isHistory: Bool
    /// The places of the operands that came at its time.
    let places: Set<Int>
    /// The microseconds since their readings before.
    let pause: Int64

    /// Another operand that comes about now completes the row anew. Anything else shows that the held value was true.
    func fate(whenRowComes time: Instant, with others: some Sequence<Int>) -> Fate {
        let apart = Double(time.microseconds(since: reading.time).magnitude)
        guard places.isDisjoint(with: others) else { return apart == 0 ? .waits : .holds }
        return apart < Derivation.togetherPart * Double(pause) ? .isVoid : .holds
    }
}
