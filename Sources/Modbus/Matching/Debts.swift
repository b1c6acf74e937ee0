import Telemetry

/// The answers that may still come from one unit (docs/develop/decisions/0058).
///
/// An answer may be late by any time. Only once the unit has answered a later request does the debt run out.
struct Debts: Sendable {
    private struct Term {
        /// Until when an answer may come although later ones have overtaken it.
        private(set) var until: Moment
        /// What `until` becomes if the unit turns out to be slow.
        private var slowUntil: Moment

        init(until time: Moment) { (until, slowUntil) = (time, time) }

        mutating func renew(_ time: Moment) {
            until = max(until, time.advanced(byMicroseconds: overtakenMax))
            slowUntil = max(slowUntil, time.advanced(byMicroseconds: 2 * overtakenMax))
        }

        var prolonged: Term { Term(until: slowUntil) }
    }

    private struct Debt {
        let shape: Shape
        var term: Term

        var until: Moment { term.until }
    }

    /// How late an answer may be that others overtake, in microseconds. A slow unit gets twice as long.
    static let overtakenMax: Int64 = 5_000_000
    private static let countMax = 64
    private static let proofsMin = 2

    /// In the order of their requests.
    private var owed: [Debt] = []
    private var overtaken: [Debt] = []
    /// Whether `owed` lists all debts. It lacks those to the link's former reader.
    private var isComplete = true
    /// The term of one answer of any shape.
    private var unknown = Term(until: Moment(microseconds: .min))
    /// How many more proofs in a row must show that no former reader's backlog is left. It may hold that reader's markers.
    private var proofsOwed = 0

    /// Whether the unit has answered, or passed over, every request.
    var isInStep: Bool { isComplete && owed.isEmpty }
    var isSingle: Bool { isComplete && owed.count == 1 }
    /// Whether the unit has answered, or passed over, this reader's requests.
    var hasPassedOwn: Bool { owed.isEmpty }

    /// Notes that another reader may have had the link until then.
    mutating func inherit(at time: Moment) {
        loseTrack(time)
        proofsOwed = Self.proofsMin
    }

    /// Notes that the unit may owe answers to requests which somebody else has sent until then.
    mutating func loseTrack(_ time: Moment) {
        isComplete = false
        restartProofs()
        doubtAll(time)
    }

    private mutating func restartProofs() { if proofsOwed > 0 { proofsOwed = Self.proofsMin } }

    /// Notes that one answer of any shape may soon come unasked.
    mutating func doubtAll(_ time: Moment) { unknown.renew(time) }

    func doubtsAll(_ now: Moment) -> Bool { now < unknown.until }

    mutating func add(_ shape: Shape, _ now: Moment) {
        let debt = Debt(shape: shape, term: Term(until: now.advanced(byMicroseconds: Self.overtakenMax)))
        // One more stands for the unknown debts, so that only an answer of another shape settles them.
        let hasFirstProof = (1..<Self.proofsMin).contains(proofsOwed)
        owed += !isComplete && owed.isEmpty && !hasFirstProof ? [debt, debt] : [debt]
        if owed.count > Self.countMax { (owed, isComplete) = (owed.suffix(Self.countMax), false) }
    }

    /// Adds a debt that leaves no doubt once the unit has answered a later request.
    mutating func addUnlessPassed(_ shape: Shape, _ now: Moment) {
        owed.append(Debt(shape: shape, term: Term(until: now)))
    }

    mutating func noteTimeout(isPlainLoss: Bool, _ now: Moment) {
        restartProofs()
        guard let last = owed.indices.last else { return }
        owed[last].term = Term(until: now)
        owed[last].term.renew(now)
        if !isPlainLoss { noteSlowness() }
    }

    /// Notes that a doubted answer may have come in a vote. The one whose place it took is then missing instead.
    mutating func noteDisplacement() {
        unknown = unknown.prolonged
        noteSlowness()
    }

    /// Gives the answers that have timed out their longer time.
    private mutating func noteSlowness() {
        func prolonged(_ debt: Debt) -> Debt { Debt(shape: debt.shape, term: debt.term.prolonged) }
        (owed, overtaken) = (owed.map(prolonged), overtaken.map(prolonged))
    }

    /// Books a reply on the oldest request that it fits, which assumes the least.
    mutating func pay(with reply: Reply, _ now: Moment) {
        guard let index = owed.firstIndex(where: { reply.fits($0.shape) }) else { return }
        owed.remove(at: index)
        pass(over: index, now)
    }

    /// Books a reply for which no request was waiting, if it is certain whose it is.
    /// - Returns: false if no debt explains it.
    mutating func payLate(with reply: Reply, _ now: Moment) -> Bool {
        let isOwed = owed.contains { reply.fits($0.shape) }
        let isOvertaken = overtaken.contains { now < $0.until && reply.fits($0.shape) }
        if isComplete, !isOvertaken, unknown.until <= now { pay(with: reply, now) }
        return isOwed || isOvertaken
    }

    mutating func passOverAll(_ now: Moment) {
        proofsOwed = 0
        pass(over: owed.count, now)
    }

    private mutating func pass(over count: Int, _ now: Moment) {
        overtaken = (overtaken + owed.prefix(count)).filter { now < $0.until }.suffix(Self.countMax)
        owed.removeFirst(count)
        guard owed.isEmpty else { return }
        proofsOwed = max(0, proofsOwed - 1)
        isComplete = proofsOwed == 0
    }

    /// How many debts an answer of this shape would pass over.
    func reach(of shape: Shape) -> Int { owed.firstIndex { $0.shape == shape } ?? owed.count }

    /// Whether a missing answer of this shape is so recent that it could still come behind a marker's.
    func awaits(_ shape: Shape, _ now: Moment) -> Bool {
        func fits(_ debt: Debt) -> Bool { debt.shape == shape && now < debt.until }
        return owed.contains(where: fits) || overtaken.contains(where: fits)
    }

    /// For each overtaken answer of such a shape that may come after `time`, until when it may.
    func doubts(after time: Moment, where fits: (Shape) -> Bool) -> [Moment] {
        ([unknown.until] + overtaken.filter { fits($0.shape) }.map(\.until)).filter { time < $0 }
    }
}
