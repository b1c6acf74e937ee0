import Core
import Telemetry

/// The calls that were scored since the `LiveFeed` was last used. A large fleet reports many more readings between two
/// polls than an answer holds, so most need never become entries.
struct ScoredCalls {
    /// `indices` are those of the live readings. No poll can get an ordinary one before `shownFrom`.
    typealias Taken = (call: ScoreCall, verdicts: VerdictBatch, indices: [Int], shownFrom: Int)

    private var calls: [(call: ScoreCall, verdicts: VerdictBatch, told: Set<Int>)] = []
    private var readingsCount = 0

    /// Either takes a few megabytes.
    private static let readingsMax = 50_000
    private static let callsMax = 1_000

    var isEmpty: Bool { calls.isEmpty }
    var isFull: Bool { readingsCount >= Self.readingsMax || calls.count >= Self.callsMax }

    mutating func append(_ call: ScoreCall, _ verdicts: VerdictBatch, but told: Set<Int>) {
        calls.append((call, verdicts, told))
        readingsCount += call.count
    }

    /// - Parameter seriesMax: The number of series that fills an answer.
    mutating func take(filling seriesMax: Int) -> [Taken] {
        let mayFill = exchange(&readingsCount, with: 0) > seriesMax
        var seen = KeySet()
        return exchange(&calls, with: []).reversed().map { call, verdicts, told in
            let indices = (0..<min(call.count, verdicts.count)).filter {
                !verdicts.isLate[$0] && (told.isEmpty || !told.contains($0))
            }
            guard mayFill, seen.count < seriesMax else { return (call, verdicts, indices, mayFill ? .max : 0) }
            let first = indices.last { index in
                seen.insert(call.series[Int(call.seriesIndices[index])].key)
                return seen.count >= seriesMax
            }
            return (call, verdicts, indices, first ?? 0)
        }.reversed()
    }
}
