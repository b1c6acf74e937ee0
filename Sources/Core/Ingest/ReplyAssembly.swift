package import Ports
package import Telemetry

/// Assembles the response to one call from the replies of its slots, some of which may still be warming up.
package struct ReplyAssembly: Hashable, Sendable {
    private let readingsCount: Int
    private var parts: [Int: Piece] = [:]
    private var moved: [Slot: Owner] = [:]
    private var answeredCount = 0

    private struct Piece: Hashable, Sendable {
        let slot: Slot
        let verdicts: [Verdict]
    }

    package init(readingsCount: Int) {
        self.readingsCount = readingsCount
    }

    /// Adds a slot's verdicts. Adding the same part twice has no effect.
    package mutating func add(_ part: ScoreCall.Part, _ verdicts: [Verdict]) {
        take(Piece(slot: part.slot, verdicts: verdicts), part)
    }

    /// Records that a slot moved. Any verdicts it already returned are dropped, because the new owner returns them
    /// again.
    package mutating func add(_ part: ScoreCall.Part, movedTo owner: Owner) {
        moved[part.slot] = owner
        take(Piece(slot: part.slot, verdicts: []), part)
    }

    private mutating func take(_ piece: Piece, _ part: ScoreCall.Part) {
        guard parts.updateValue(piece, forKey: part.readings.lowerBound) == nil else { return }
        answeredCount += part.readings.count
    }

    /// The response, or nil until every part has replied.
    package var answer: ScoreAnswer? {
        guard answeredCount == readingsCount else { return nil }
        var all = VerdictBatch()
        for start in parts.keys.sorted() {
            guard let piece = parts[start], moved[piece.slot] == nil else { continue }
            for verdict in piece.verdicts { all.append(verdict) }
        }
        return ScoreAnswer(
            verdicts: all, moved: moved.sorted { $0.key < $1.key }.map { SlotMove($0.key, to: $0.value) })
    }
}
