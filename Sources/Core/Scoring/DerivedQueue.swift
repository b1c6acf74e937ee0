package import Telemetry

/// The derived readings on their way through their owner's log.
///
/// Their place in that log depends on timing. The owner therefore scores derived history right after its operands, and
/// keeps the verdicts here until the log asks for them.
package struct DerivedQueue: Sendable {
    /// The readings that wait for the log, and the series of those that found no room.
    package struct Unlogged: Sendable {
        package fileprivate(set) var live: [Reading] = []
        package fileprivate(set) var history: [Reading] = []
        package fileprivate(set) var lost: Set<Series> = []
    }

    private static let readingsMax = 1_000_000
    /// Verdicts and open rows go once no history has been derived or asked for in this many microseconds.
    private static let keptFor = SeriesPast.keptFor

    private var unlogged = Unlogged()
    private var late: [Series: ClosedRange<Instant>] = [:]
    /// `count` says how often the reading is on its way.
    private var verdicts: [Reading: (verdict: Verdict, count: Int)] = [:]
    package private(set) var openRows: [Series: Derivation.OpenRow] = [:]
    private var usedAt: Moment?

    package init() {}

    /// - Parameter scored: The call of the derived history, with its verdicts.
    package mutating func add(_ made: Derivation, scored: (call: ScoreCall, verdicts: VerdictBatch)?, now: Moment) {
        late.merge(made.late) { min($0.lowerBound, $1.lowerBound)...max($0.upperBound, $1.upperBound) }
        openRows.merge(made.openRows) { $1 }
        if scored != nil || !made.openRows.isEmpty { usedAt = now }
        guard unlogged.live.count + unlogged.history.count < Self.readingsMax else {
            return unlogged.lost.formUnion((made.live + made.history).map(\.series))
        }
        unlogged.live += made.live
        unlogged.history += made.history
        guard let scored, scored.verdicts.count == scored.call.count, verdicts.count < Self.readingsMax else { return }
        for index in 0..<scored.call.count {
            verdicts[scored.call[index], default: (scored.verdicts[index], 0)].count += 1
        }
    }

    /// - Returns: nil unless the whole call is derived history that has its verdicts.
    package mutating func takeVerdicts(of call: ScoreCall, now: Moment) -> VerdictBatch? {
        guard !verdicts.isEmpty, !call.history.isEmpty else { return nil }
        var given = VerdictBatch()
        for index in 0..<call.count {
            guard let known = verdicts[call[index]] else { return nil }
            verdicts[call[index]] = known.count > 1 ? (known.verdict, known.count - 1) : nil
            given.append(known.verdict)
        }
        usedAt = now
        return given
    }

    package mutating func takeUnlogged() -> Unlogged { exchange(&unlogged, with: Unlogged()) }
    package mutating func takeLate() -> [Series: ClosedRange<Instant>] { exchange(&late, with: [:]) }

    package mutating func tick(_ now: Moment) {
        guard let last = usedAt, now.microseconds(since: last) >= Self.keptFor else { return }
        (verdicts, openRows, usedAt) = ([:], [:], nil)
    }
}
