import Telemetry

/// Decides what to send to one unit, and which reply to believe (docs/develop/decisions/0058). Times are in microseconds.
///
///     begin ─▶ next ─▶ noteSent ─▶ take or miss ─▶ next … ─▶ an answer
///
/// While the unit owes answers, it gets markers. While an overtaken or repeated answer could pass for the wanted one,
/// a `Vote` decides.
struct Dialogue: Sendable {
    enum Step: Hashable, Sendable {
        /// Listen for `gap`, send the request, and wait for a reply of the shape.
        case send(Request, Shape, gap: Int64)
        case end(Answer)
    }

    enum Miss: Sendable {
        case timeout
        /// The peer has closed a new connection, or one that had worked. Neither shows that the unit is slow.
        case closedNew, closedUsed
    }

    /// The work on one wanted request.
    private struct Turn {
        var sentCount = 0
        var marker: Markers.Marker?
        var wasInStep = false
        /// Whether another request's data has come since the last was sent. A marker was then not simply ignored.
        var hasStrayData = false
        /// Whether a reply has equalled the one before it, which was for another request, and has come early.
        var mayHaveRepeat = false
        /// Whether any reply in a vote has equalled a recent one to another request.
        var hasTwin = false
        var vote: Vote?
    }

    /// How a unit that ignores markers shows that it is in step: it answers twice, and then sends nothing for a while.
    /// One more marker in that time brings out an answer that a gateway has kept.
    private struct Trial {
        var ignoredCount = 0
        var answersCount = 0
        var hasLastMarker = false

        var hasAnswers: Bool { answersCount >= trialAnswersMin }
    }

    private static let sentMax = 12
    /// With more answers in doubt, the unit waits until only one is left.
    private static let doubtsMax = 4
    private static let recentMax = 16
    private static let trialAnswersMin = 2
    /// How much longer than the link's own pauses a busy node may wait during a vote.
    private static let stallMax: Int64 = 2_000_000
    /// A repeated frame gets the unit's own answer time to arrive, within these bounds.
    private static let gaps: ClosedRange<Int64> = 1_000...50_000
    /// The link waits for the shortest rest, and serves other units during a longer one.
    private static let rests: ClosedRange<Int64> = 250_000...8_000_000

    private let lateAnswerTime: Int64
    /// A longer gap between two requests of a vote shows that the node has stood still, so the replies are outdated.
    private let voteGapMax: Int64
    private let values: [MappedValue]
    private var debts = Debts()
    private var markers: Markers
    private var turn = Turn()
    private var trial = Trial()
    private var hasPassedTrial = false
    /// Whether a vote has split since the last trial. A value that leaps is only read once all doubts have run out.
    private var needsQuiet = false
    private var conduct = Conduct()
    private var askedShapes: Set<Shape> = []
    private var recent: [(request: Request, reply: Reply, until: Moment)] = []
    /// The last reply, and whether a request has followed it.
    private var previous: (reply: Reply, isFollowed: Bool)?
    private var isAnswering = false
    private var sentAt = Moment(microseconds: .min)
    private var answeredAt = Moment(microseconds: .min)
    /// A false reply may have counted in a vote. The true answer then comes by this time, and must meet no request.
    private var settledAt = Moment(microseconds: .min)
    /// The pause for a unit that has failed on requests in quick succession.
    private var rest: Int64 = 0
    /// Whether unequal replies have won a vote in this round. Any stray then voids the round.
    private(set) var hasDrifted = false
    /// The longest recent time until a reply.
    private var slowest: Int64 = 0
    /// Whether an answer has ever been missing, or one too many.
    private(set) var hasSlipped = false

    /// - Parameter start: Until then, another reader may have asked the units of the map.
    init(unit: Int, on link: Link, start: Moment) {
        values = link.units.filter { $0.id == unit }.flatMap(\.values)
        (lateAnswerTime, markers) = (link.lateAnswerTime, Markers(unit: unit, values: values))
        voteGapMax = link.pause + link.connectPause + link.lateAnswerTime + Self.stallMax
        if !values.isEmpty { debts.inherit(at: start) }
    }

    /// How soon the true answer follows one that has taken its place.
    var surplusTime: Int64 { 2 * slowest }

    /// Values that leap with each read never win a vote. They need none in two parts, whose answers have other lengths
    /// than the missing ones.
    /// - Returns: nil if the request is not in doubt, or no cut between two of its values helps.
    func firstPart(of request: Request, _ now: Moment) -> Request? {
        guard hasSlipped, rest == 0, debts.awaits(request.shape, now) else { return nil }
        func part(_ span: Range<Int>) -> Request { Request(unit: request.unit, table: request.table, span: span) }
        let spans = values.filter { $0.register.table == request.table && $0.span.overlaps(request.span) }.map(\.span)
        let cuts = Set(spans.map(\.lowerBound)).intersection(spans.map(\.upperBound))
        for cut in cuts.subtracting(spans.flatMap { $0.dropFirst() }).sorted() {
            let parts = (part(request.span.lowerBound..<cut), part(cut..<request.span.upperBound))
            if !debts.awaits(parts.0.shape, now), !debts.awaits(parts.1.shape, now) { return parts.0 }
        }
        return nil
    }

    mutating func begin() {
        dropVote()
        turn = Turn()
    }

    mutating func endRound() { hasDrifted = false }

    mutating func next(for request: Request, _ now: Moment) -> Step {
        var readyAt = turn.sentCount < Self.sentMax ? now : now.advanced(byMicroseconds: lateAnswerTime)
        // With a second master the line is never quiet, and the doubts never run out.
        let isShared = conduct.isShared(now)
        let needsMarker = trial.hasAnswers && !isShared && !isTrialBrief && !trial.hasLastMarker && !debts.isInStep
        turn.marker = needsMarker ? markers.best(before: request, debts) : nil
        if trial.hasAnswers, turn.marker == nil {
            if needsQuiet || !isShared && !isTrialBrief {
                readyAt = max(readyAt, answeredAt.advanced(byMicroseconds: max(Debts.overtakenMax, lateAnswerTime)))
            }
            if readyAt <= now {
                debts.passOverAll(now)
                (hasPassedTrial, needsQuiet) = (true, false)
            }
        }
        let isResting = rest > Self.rests.lowerBound && !isShared
        if isResting { readyAt = max(readyAt, answeredAt.advanced(byMicroseconds: rest)) }
        if debts.isInStep {
            trial = Trial()
            let doubts = debts.doubts(after: now) { $0 == request.shape || isResting }
            if isResting { readyAt = (doubts + recent.map(\.until)).reduce(readyAt, max) }
            if doubts.count > Self.doubtsMax { readyAt = doubts.sorted().dropLast().reduce(readyAt, max) }
        } else if isAnswering || debts.isSingle, !markers.areIgnored(after: trial.ignoredCount, before: request) {
            // A unit that stays silent gets no markers, or it would soon owe an answer of every shape.
            turn.marker = markers.best(before: request, debts)
        }
        guard readyAt <= now else { return .end(postponed(request, until: readyAt)) }
        let pause = min(rest, isShared ? lateAnswerTime : Self.rests.lowerBound)
        let gap = max(min(slowest, Self.gaps.upperBound), Self.gaps.lowerBound, pause)
        let isAgain =
            turn.sentCount > 0 || recent.last?.request == request && now < answeredAt.advanced(byMicroseconds: gap)
        let settling = now < settledAt ? settledAt.microseconds(since: now) : 0
        return .send(
            turn.marker?.request ?? request, turn.marker?.shape ?? request.shape, gap: max(settling, isAgain ? gap : 0))
    }

    mutating func noteSent(_ shape: Shape, _ now: Moment) {
        if answeredAt.advanced(byMicroseconds: voteGapMax) < now { dropVote() }
        (turn.sentCount, turn.wasInStep, sentAt) = (turn.sentCount + 1, debts.isInStep, now)
        turn.hasStrayData = false
        previous?.isFollowed = true
        askedShapes.insert(shape)
        debts.add(shape, now)
    }

    /// Takes a reply that has come in time and in the expected shape.
    /// - Returns: nil if it takes further steps.
    mutating func take(_ reply: Reply, for request: Request, _ now: Moment) -> Answer? {
        let isTrusted = turn.wasInStep && turn.marker == nil && debts.isSingle
        let wait = now.microseconds(since: sentAt)
        let isEarly = 3 * wait < 2 * slowest
        if isEarly, turn.sentCount == 1, previous?.reply == reply, recent.last?.request != request {
            turn.mayHaveRepeat = true
        }
        (previous, isAnswering, answeredAt) = ((reply, false), true, now)
        let twin = recent.last { $0.reply == reply && $0.request != request && sentAt < $0.until }
        // A repeated frame comes early, and so does not show that the unit has become faster.
        slowest = max(twin == nil ? slowest - slowest / 8 : slowest, wait)
        debts.pay(with: reply, now)
        conduct.noteAnswer(to: turn.marker == nil ? request : nil)
        if let marker = turn.marker {
            markers.note(marker, hasWorked: debts.hasPassedOwn)
            if trial.hasAnswers { trial = Trial() }
        } else if markers.areIgnored(after: trial.ignoredCount, before: request) {
            trial.answersCount += 1
        }
        guard isTrusted else {
            dropVote()
            return nil
        }
        let doubts = debts.doubts(after: sentAt, where: reply.fits) + [twin?.until].compactMap(\.self)
        var vote = turn.vote.take() ?? Vote(on: request, doubts: doubts)
        vote.noteWait(wait)
        if twin != nil { turn.hasTwin = true }
        let until = now.advanced(byMicroseconds: Debts.overtakenMax)
        if !reply.hasData, case .failed = reply.answer(to: request) { slowDown() }
        switch vote.add(reply, drifting: conduct.isDisordered(now) ? [] : values) {
        case .open:
            turn.vote = vote
            return nil
        case .split:
            debts.add(request.shape, now)
            // While a second master renews the doubt, a longer wait gains nothing.
            if conduct.isShared(now), debts.doubtsAll(now) {
                return postponed(request, until: now.advanced(byMicroseconds: lateAnswerTime))
            }
            needsQuiet = true
            return postponed(request, until: vote.doubts.reduce(until, max))
        case .won(let answer):
            // A gateway may keep the answer that is left over until the next request. Only a marker shows that.
            if turn.mayHaveRepeat, turn.hasTwin, markers.isProved || !vote.isUnanimous {
                debts.addUnlessPassed(request.shape, now)
            }
            if !vote.isUnanimous { hasDrifted = true }
            if vote.hasOddReply { debts.noteDisplacement() }
            if turn.hasTwin || vote.hasOddReply { settledAt = now.advanced(byMicroseconds: surplusTime) }
            recent = recent.filter { $0.request != request }.suffix(Self.recentMax - 1) + [(request, reply, until)]
            if case .failed = answer { return answer }
            rest = 0
            return answer
        }
    }

    /// Notes that the unit has not replied to what was sent.
    mutating func miss(_ request: Request, _ kind: Miss, _ reason: String, _ now: Moment) -> Answer {
        dropVote()
        let wasDue = turn.marker.map(markers.proved.contains) ?? true
        if wasDue { conduct.noteMiss(of: turn.marker == nil ? request : nil, now) }
        if let marker = turn.marker {
            markers.note(marker, hasWorked: false)
            if !turn.hasStrayData { trial.ignoredCount += 1 }
            trial.hasLastMarker = trial.hasAnswers
        } else {
            trial = Trial()
        }
        hasSlipped = true
        let isPlain = turn.marker == nil ? conduct.isPlainLoss : isTrialBrief
        if kind == .timeout { debts.noteTimeout(isPlainLoss: isPlain, now) }
        if isPlain { return .postponed(reason, until: now) }
        if wasDue, kind != .closedUsed { slowDown() }
        isAnswering = false
        guard turn.marker != nil else { return .failed(reason) }
        return .postponed(reason, until: now.advanced(byMicroseconds: lateAnswerTime))
    }

    /// Takes a reply for which nothing waits.
    /// - Returns: false if it is one too many, so that earlier replies may have been shifted.
    mutating func overhear(_ reply: Reply, _ now: Moment) -> Bool {
        let before = exchange(&previous, with: (reply, false))
        if before?.reply == reply, before?.isFollowed == false {
            previous = nil
            return true
        }
        hasSlipped = true
        if reply.hasData { conduct.noteStray(isInOrder: !debts.isInStep, now) }
        if conduct.isShared(now) {
            guard askedShapes.contains(where: reply.fits) else { return true }
            debts.doubtAll(now)
            guard markers.isProved else { return false }
        }
        if reply.hasData { (trial, turn.hasStrayData) = (Trial(), true) }
        guard !debts.payLate(with: reply, now), before?.reply != reply else { return !hasDrifted }
        debts.loseTrack(now)
        return false
    }

    /// Whether votes can take the place of a trial's quiet time.
    private var isTrialBrief: Bool { hasPassedTrial && conduct.isPlainLoss }

    /// If a reply in the vote was a false one, the true one is still to come.
    private mutating func dropVote() { if turn.vote.take() != nil { debts.loseTrack(sentAt) } }

    private mutating func slowDown() {
        guard turn.sentCount > 1 || rest > Self.rests.lowerBound && isAnswering else { return }
        rest = min(max(4 * rest, Self.rests.lowerBound), Self.rests.upperBound)
    }

    private func postponed(_ request: Request, until: Moment) -> Answer {
        let reason =
            "unit \(request.unit) may still send an earlier answer, so Starling waits a few seconds: if this lasts, try a longer timeout and pause, and check that no other program asks on this line"
        return .postponed(reason, until: until)
    }
}
