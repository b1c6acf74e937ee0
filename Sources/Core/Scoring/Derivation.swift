import Detection
package import Ports
package import Telemetry

/// Computes the readings of derived metrics on their device's owner, which sees all operands (docs/develop/decisions/0055).
package struct Derivation: Sendable {
    /// The newest reading of an operand.
    struct Operand: Hashable, Sendable {
        var time: Instant
        var value: Double
        /// For how many microseconds it holds, and how many usually pass until the next; 0 if that is unknown.
        var holdsFor = SilenceTimeout.shortest
        var interval: Int64 = 0
        /// The mean of its recent pauses. Unlike `interval`, it soon forgets a long one.
        var pace: Int64 = 0
        /// What the timestamps of its backlogs show of that: 0 for many readings in under a day, and the most for few.
        var uploadedPace = Int64.max
        var isRegular = false
        var holding: Holding?
    }

    /// What the owner knows of one formula's operands, by their places.
    private struct Partners {
        var known: [Operand?]
        var runs: [LeadingOperands.Run]
        var doubted: DoubtedRow?
        let stored: [[Instant: Double]]
        /// The time of the newest derived reading.
        var derivedAt: Instant
        /// Whether a former owner may have derived later readings, and crashed before it saved that.
        let isInherited: Bool

        /// - Parameter before: The reading before that of the row's own operands.
        func value(of place: Int, at time: Instant, after before: Operand?, isHistory: Bool) -> Double? {
            if let exact = stored[place][time] ?? runs[place].value(at: time) { return exact }
            // History that is ahead may have a nearer reading, which is not in the store yet.
            guard var operand = known[place], !isHistory || operand.time <= time else { return nil }
            operand.leaveOutGaps(by: runs[place].cadence)
            for point in runs[place].candidates(for: time, newest: (operand.time, operand.value)) {
                operand.time = point.time
                if operand.belongs(to: time, after: before, runs[place].cadence) { return point.value }
            }
            return nil
        }

        func mayFollow(_ place: Int, at time: Instant, after before: Operand?) -> Bool {
            guard let before, stored[place][time] == nil else { return false }
            return known[place]?.mayFollow(time, after: before, runs[place].cadence) == true
        }

        /// - Parameter isKept: Whether other operands may look for the reading later.
        mutating func take(_ value: Double, of place: Int, at time: Instant, isKept: Bool, isHistory: Bool) {
            if isKept { runs[place].add((time, value), newest: known[place].map { ($0.time, $0.value) }) }
            let newest = known[place]?.time ?? .distantPast
            guard newest < time || (newest == time && !isHistory) else { return }
            var operand = known[place] ?? Operand(time: time, value: value)
            if operand.time < time { runs[place].cadence?.take(time.microseconds(since: operand.time)) }
            (operand.time, operand.value) = (time, value)
            known[place] = operand
        }

        /// Whether a row needs no further reading of the operand. One that holds is complete for a row that is out of order.
        func isComplete(_ place: Int, at time: Instant, after before: Operand?) -> Bool {
            guard let operand = known[place] else { return false }
            guard let before, time < before.time, operand.isRarer(than: before) else { return time <= operand.time }
            return time.microseconds(since: operand.time) <= operand.holdsFor
        }

        /// The first rows that may have the operand's former value, if this reading changes it.
        /// - Parameter isWhole: Whether all operands have a reading of that time in the request.
        func outdated(by value: Double, of place: Int, at time: Instant, isHistory: Bool, isWhole: Bool)
            -> ClosedRange<Instant>?
        {
            guard let old = known[place] else { return nil }
            if isHistory, !isWhole, time < min(old.time, derivedAt) { return time...time }
            guard old.time < time, old.value != value else { return nil }
            if time < derivedAt { return time...derivedAt }
            return isInherited && !isHistory && known.contains { $0.map(old.isRarer) == true } ? time...time : nil
        }

        /// The time that all operands have reached.
        var reached: Instant { known.lazy.map { $0?.time ?? .distantPast }.min() ?? .distantPast }
    }

    struct Result: Sendable {
        let reading: Reading
        let isHistory: Bool
        /// The index of the call's last reading that must be scored before it.
        let after: Int
        /// Whether the newest derived reading has the same time, but an operand's former value.
        let isReplacement: Bool
    }

    /// An operand's place in its formula, and the index of its reading in the call.
    private typealias Arrival = (place: Int, index: Int)

    private(set) var results: [Result] = []
    private(set) var late = LateRows()
    private(set) var seams: [Series: DerivedSeam] = [:]

    /// Operands belong together if one comes within this part of its own pause after the others.
    static let togetherPart = 0.6
    /// An operand comes less often than another if its interval is this many times as long.
    static let rarerTimes = 1.5
    /// One that comes this many times less often, and at no steady pace, reports only its changes.
    static let setPointTimes = 5.0
    /// Two intervals are alike if they differ by no more than this part of a pause. One lost message stays within it.
    static let alikePart = 0.15
    /// Usual pauses of so many microseconds, and of so many intervals, are no gaps. An inverter rests like that at night.
    static let restFrom: Int64 = 3_600_000_000
    static let restTimes: Int64 = 10

    /// Call it before the call is scored.
    /// - Parameter newest: What the owner knows of a series.
    init(
        _ call: ScoreCall, _ names: NameCatalogue, stored: StoredOperands = StoredOperands(),
        leading: inout LeadingOperands, newest: (Series) -> SeriesState?
    ) {
        let indices = call.indices { names.formulas[$0.device] != nil }
        for device in Set(indices.keys.map(\.device)).sorted() {
            let formulas = names.formulas[device] ?? [:]
            // Two nodes could each have accepted one half of a circle.
            for (metric, formula) in formulas.sorted(by: { $0.key < $1.key })
            where formula.isOfRows && !formula.isJoint && formula.ownOperands.allSatisfy({ formulas[$0] == nil }) {
                let (series, fitted) = (
                    Series(device: device, metric: metric), FittedFormula(formula, on: device, names.fittings)
                )
                derive(series, by: fitted, from: (call, indices), names, stored, &leading, newest)
            }
        }
    }

    private init() {}

    /// The times of the rows that one owner would derive from the operands in a call, if it knew no earlier ones.
    package static func rows(of series: Series, by formula: FittedFormula, in call: ScoreCall, _ names: NameCatalogue)
        -> Set<Instant>
    {
        var (made, leading) = (Derivation(), LeadingOperands())
        let indices = call.indices { _ in true }
        made.derive(series, by: formula, from: (call, indices), names, StoredOperands(), &leading) { _ in nil }
        let last = leading.take(formula.operands, of: series).doubted
        return Set(made.results.map(\.reading.time) + [last?.reading.time].compactMap(\.self))
    }

    private mutating func derive(
        _ series: Series, by formula: FittedFormula, from source: (call: ScoreCall, indices: [Series: [Int]]),
        _ names: NameCatalogue, _ stored: StoredOperands, _ leading: inout LeadingOperands,
        _ newest: (Series) -> SeriesState?
    ) {
        let (call, indices, operands) = (source.call, source.indices, formula.operands)
        let arrivals = operands.enumerated().flatMap { place, operand in
            (indices[operand] ?? []).map { (place: place, index: $0) }
        }
        guard !arrivals.isEmpty, names.roles.role(of: series) != .dropped else { return }
        var states = operands.map { newest($0) ?? SeriesState() }
        for place in states.indices { states[place].rhythm.holding = names.roles.holding(of: operands[place]) }
        let kept = leading.take(operands, of: series)
        var partners = Partners(
            known: states.map(Operand.init), runs: kept.runs, doubted: kept.doubted,
            stored: operands.map { stored[$0] }, derivedAt: newest(series)?.time ?? .distantPast,
            isInherited: newest(series)?.isAwaited == true)
        for place in states.indices where partners.runs[place].cadence == nil {
            partners.runs[place].cadence = Cadence(states[place].rhythm)
        }
        let errors = zip(operands, states).map { name, state in
            OperandErrors(of: name, among: (indices[name] ?? []).map { call.values[$0] }, state, names)
        }
        let (result, first) = (formula.result(without: errors), results.count)
        for request in Self.requests(of: arrivals, in: call) {
            derive(series, from: request, of: call, with: &partners, result: result)
            for (place, index) in request where !call.isHistory(index) {
                partners.known[place]?.followRhythm(of: &states[place], hearing: index, of: call)
            }
        }
        leading.keep(partners.runs, partners.doubted, operands, of: series)
        seams[series] = DerivedSeam(newest(series), before: results[first...].lazy.map(\.reading.time))
    }

    /// Load decides how many requests share a call, so each is taken as if it had come alone.
    private static func requests(of arrivals: [Arrival], in call: ScoreCall) -> [[Arrival]] {
        var requests: [[Arrival]] = []
        var receivedAt: Instant?
        for arrival in arrivals.sorted(by: { $0.index < $1.index }) {
            if receivedAt != call.receivedAt[arrival.index] { requests.append([]) }
            receivedAt = call.receivedAt[arrival.index]
            requests[requests.count - 1].append(arrival)
        }
        return requests
    }

    private mutating func derive(
        _ series: Series, from arrivals: [Arrival], of call: ScoreCall, with partners: inout Partners,
        result: ([Double]) -> Double?
    ) {
        var after = 0
        for (time, row) in Dictionary(grouping: arrivals, by: { call.times[$0.index] }).sorted(by: { $0.key < $1.key })
        {
            let own = Dictionary(row.map { ($0.place, call.values[$0.index]) }) { $1 }
            let last = row.reduce(after) { max($0, $1.index) }
            switch partners.doubted?.fate(whenRowComes: time, with: own.keys) {
            case .holds:
                after = last
                release(from: &partners, after: after)
            case .isVoid: partners.doubted = nil
            case .waits, nil: break
            }
            let before = own.keys.compactMap { partners.known[$0] }.max {
                ($0.time, $0.pace, $0.interval) < ($1.time, $1.pace, $1.interval)
            }
            let (isHistory, count) = (call.isHistory(row[0].index), partners.known.count)
            let found = (0..<count).map {
                own[$0] ?? partners.value(of: $0, at: time, after: before, isHistory: isHistory)
            }
            let values = found.compactMap(\.self)
            let isDoubted = found.indices.contains { own[$0] == nil && partners.mayFollow($0, at: time, after: before) }
            let isReplacement =
                time == partners.derivedAt && own.keys.contains { partners.known[$0]?.time ?? time < time }
            for (place, value) in own {
                if let span = partners.outdated(
                    by: value, of: place, at: time, isHistory: isHistory, isWhole: own.count == count)
                {
                    late.add(span, of: series, to: \.outdated)
                }
                partners.take(value, of: place, at: time, isKept: !isHistory && own.count < count, isHistory: isHistory)
            }
            if values.count < count,
                found.indices.allSatisfy({ found[$0] != nil || partners.isComplete($0, at: time, after: before) })
            {
                late.add(time...time, of: series, to: isHistory ? \.history : \.live)
            }
            guard values.count == count, let value = result(values) else { continue }
            let reading = Reading(series: series, time: time, value: value)
            after = last
            if isDoubted, time > partners.derivedAt, let before {
                partners.doubted = DoubtedRow(
                    reading: reading, isHistory: isHistory, places: Set(own.keys),
                    pause: time.microseconds(since: before.time))
                continue
            }
            results.append(Result(reading: reading, isHistory: isHistory, after: after, isReplacement: isReplacement))
            partners.derivedAt = max(partners.derivedAt, time)
        }
        // No reading need follow an import.
        if partners.doubted?.isHistory == true { release(from: &partners, after: after) }
        let reached = partners.reached
        for place in partners.runs.indices { partners.runs[place].forget(until: reached) }
    }

    /// Gives out the doubted row, unless its readings were taken back or another owner has gone on since.
    private mutating func release(from partners: inout Partners, after: Int) {
        guard let row = partners.doubted.take(), row.reading.time > partners.derivedAt,
            row.places.allSatisfy({ partners.known[$0]?.time == row.reading.time })
        else { return }
        results.append(Result(reading: row.reading, isHistory: row.isHistory, after: after, isReplacement: false))
        partners.derivedAt = row.reading.time
    }
}
