package import Ports
package import Telemetry

/// The derived readings on their way through their owner's log.
///
/// Their place in that log depends on timing. The owner therefore scores them right after their operands, and
/// keeps the verdicts here until the log asks for them.
package struct DerivedQueue: Sendable {
    /// The readings that wait for the log, and the series of those that found no room.
    package struct Unlogged: Sendable {
        package fileprivate(set) var live: [Reading] = []
        package fileprivate(set) var history: [Reading] = []
        package fileprivate(set) var lost: Set<Series> = []
    }

    private struct Kept: Sendable {
        let verdict: Verdict
        let since: Moment
        /// How often the reading is on its way.
        var count = 0
    }

    private static let readingsMax = 1_000_000
    /// Verdicts and open rows stay for at least this many microseconds, and as long after derived history.
    private static let keptFor = SeriesPast.keptFor

    private var unlogged = Unlogged()
    private var late: [Series: ClosedRange<Instant>] = [:]
    private var verdicts: [Reading: Kept] = [:]
    /// The series that may have `verdicts`.
    private var awaited: Set<Series> = []
    private var openRows: [Series: Derivation.OpenRow] = [:]
    private var sweepAt = Moment(microseconds: .min)

    package init() {}

    package var hasVerdicts: Bool { !verdicts.isEmpty }
    package var hasUnlogged: Bool { !unlogged.live.isEmpty || !unlogged.history.isEmpty }

    /// Score the result's `call` in place of this one, and pass the answer to `settle`.
    /// - Parameter newest: What the owner knows of a series.
    package func weave(_ call: ScoreCall, _ names: NameCatalogue, newest: (Series) -> SeriesState?) -> WovenCall {
        var known: [Int: Verdict] = [:]
        if hasVerdicts, case let isAwaited = call.series.map(awaited.contains) {
            for index in 0..<call.count where isAwaited[Int(call.seriesIndices[index])] {
                known[index] = verdicts[call[index]]?.verdict
            }
        }
        return WovenCall(call, adding: Derivation(call, names, after: openRows, newest: newest), without: known)
    }

    /// - Returns: The answer for the origin.
    package mutating func settle(_ woven: WovenCall, _ answer: ScoreAnswer, now: Moment) -> ScoreAnswer {
        let (made, original) = (woven.made, woven.original)
        late.merge(made.late) { min($0.lowerBound, $1.lowerBound)...max($0.upperBound, $1.upperBound) }
        openRows.merge(made.openRows) { $1 }
        if !made.openRows.isEmpty || made.results.contains(where: \.isHistory)
            || woven.known.keys.contains(where: original.isHistory)
        {
            sweepAt = now.advanced(byMicroseconds: Self.keptFor)
        }
        // Readings that the log has refused come without a writer, and will come again.
        for reading in woven.known.keys.map({ original[$0] }) where original.writer != .unclaimed {
            verdicts[reading]?.count -= 1
            if verdicts[reading]?.count == 0 { verdicts[reading] = nil }
        }
        return woven.unweave(answer) { add(woven.call[$0], $1, isHistory: woven.call.isHistory($0), now) }
    }

    private mutating func add(_ reading: Reading, _ verdict: Verdict, isHistory: Bool, _ now: Moment) {
        guard unlogged.live.count + unlogged.history.count < Self.readingsMax else {
            return _ = unlogged.lost.insert(reading.series)
        }
        if isHistory { unlogged.history.append(reading) } else { unlogged.live.append(reading) }
        guard verdicts.count < Self.readingsMax else { return }
        verdicts[reading, default: Kept(verdict: verdict, since: now)].count += 1
        awaited.insert(reading.series)
    }

    package mutating func takeUnlogged() -> Unlogged { exchange(&unlogged, with: Unlogged()) }
    package mutating func takeLate() -> [Series: ClosedRange<Instant>] { exchange(&late, with: [:]) }

    package mutating func tick(_ now: Moment) {
        guard sweepAt <= now else { return }
        sweepAt = now.advanced(byMicroseconds: Self.keptFor)
        verdicts = verdicts.filter { now.microseconds(since: $0.value.since) < Self.keptFor }
        (awaited, openRows) = (Set(verdicts.keys.map(\.series)), [:])
    }
}
