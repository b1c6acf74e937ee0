import Telemetry

/// Decides what a link asks next. It has no clock and no connection (docs/develop/decisions/0058).
///
///     next ─▶ ask ─▶ take ─▶ next … ─▶ finished ─▶ close ─▶ next ─▶ wait
struct Poller: Sendable {
    enum Step: Hashable, Sendable {
        /// Call `noteAsking`, perform the request, and pass its answer to `take`.
        case ask(Request)
        /// Pass the round to `close` before its values are used.
        case finished(Round)
        case wait(until: Moment)
    }

    private struct Polled {
        var plan: ReadPlan
        /// When all values are to be read again, and when the unit is asked next. After a failure the two differ.
        var plannedAt: Moment
        var dueAt: Moment
        var failuresCount = 0
        /// The time by which the plan has slipped, less the polls that were told as missed. In microseconds.
        var lag: Int64 = 0
        var sieve = CodeSieve()
    }

    /// The pauses before a failing unit, and a link that does not connect, are tried again. In microseconds.
    private static let unitPauseMax: Int64 = 15_000_000
    private static let linkPause: Int64 = 1_000_000
    /// Each further failure doubles a unit's pause, at most this often.
    private static let doublingsMax = 8
    /// After a timeout, the units that answer have the link to themselves for this many timeouts.
    private static let timeoutsKeptFree: Int64 = 4
    /// The values of a round share a time while the wall clock stays this near to it, in microseconds.
    private static let sharedTimeMax: Int64 = 10_000_000
    /// A smaller change of the wall clock during a request is no step, in microseconds.
    private static let clockStepMin: Int64 = 1_000_000

    private let link: Link
    private var units: [Polled]
    private var round: Round?
    private var connectAt = Moment(microseconds: .min)
    private var failingMayAskAt = Moment(microseconds: .min)
    /// How far the wall clock was ahead of the steady one when the request began, in microseconds.
    private var clockLead: Int64?
    /// Why the last try to connect has failed.
    private(set) var fault: LinkFault?

    init(_ link: Link, now: Moment) {
        self.link = link
        units = link.units.map { Polled(plan: ReadPlan($0), plannedAt: now, dueAt: now) }
    }

    mutating func next(_ now: Moment) -> Step {
        if round == nil {
            let isShared = units.contains { $0.failuresCount == 0 }
            let times = units.map { isShared && $0.failuresCount > 0 ? max($0.dueAt, failingMayAskAt) : $0.dueAt }
            guard let index = times.indices.min(by: { (times[$0], units[$0].dueAt) < (times[$1], units[$1].dueAt) })
            else {
                return .wait(until: Moment(microseconds: .max))
            }
            guard max(times[index], connectAt) <= now else { return .wait(until: max(times[index], connectAt)) }
            begin(index, now)
        }
        guard var current = round.take() else { return .wait(until: now) }
        let index = current.unit
        if let request = units[index].plan.next(&current, now) {
            round = current
            return .ask(request)
        }
        if current.failure == nil { units[index].dueAt = units[index].plannedAt }
        return .finished(current)
    }

    private mutating func begin(_ index: Int, _ now: Moment) {
        let (planned, every) = (units[index].plannedAt, link.units[index].every)
        round = Round(unit: index)
        units[index].plan.begin(isWhole: planned <= now, now)
        guard planned <= now else { return }
        // A link that is behind leaves rounds out, and does not make up for them. A failure has given its own sign.
        units[index].plannedAt = max(planned.advanced(byMicroseconds: every), now.advanced(byMicroseconds: every / 2))
        guard units[index].dueAt == planned else { return }
        let lag = units[index].lag + units[index].plannedAt.microseconds(since: planned) - every
        round?.skippedCount = Int(lag / every)
        units[index].lag = lag % every
    }

    mutating func noteAsking(_ now: Moment, at time: Instant) { clockLead = time.microseconds - now.microseconds }

    mutating func take(_ answer: Answer, _ now: Moment, at time: Instant) {
        // The words that won a vote may be from before a step of the wall clock, so `next` asks for them again.
        let lead = time.microseconds - now.microseconds
        if let former = clockLead.take(), abs(lead - former) > Self.clockStepMin, answer.hasWords { return }
        guard var current = round.take() else { return }
        defer { round = current }
        let index = current.unit
        if current.time.map({ time.microseconds(since: $0).magnitude > Self.sharedTimeMax }) ?? true {
            current.time = time
        }
        units[index].plan.take(answer, &current, now)
        if case .unconnected(let found) = answer {
            (fault, connectAt) = (found, now.advanced(byMicroseconds: Self.linkPause))
            units[index].dueAt = connectAt
            return
        }
        fault = nil
        let freeUntil = now.advanced(byMicroseconds: Self.timeoutsKeptFree * link.timeout)
        if case .postponed(_, let until) = answer {
            if units[index].failuresCount > 0 { failingMayAskAt = freeUntil }
            return units[index].dueAt = until
        }
        guard current.failure != nil else { return units[index].failuresCount = 0 }
        let pause = min(link.lateAnswerTime << min(units[index].failuresCount, Self.doublingsMax), Self.unitPauseMax)
        units[index].dueAt = now.advanced(byMicroseconds: max(pause, link.lateAnswerTime))
        units[index].failuresCount += 1
        failingMayAskAt = freeUntil
    }

    /// Marks the codes for "no value" in a sound round. Any other round loses its words, and the link asks again soon.
    mutating func close(_ finished: inout Round, isSound: Bool, _ now: Moment) {
        let index = finished.unit
        if isSound { return finished.blanks = units[index].sieve.blanks(in: finished, of: link.units[index]) }
        units[index].plan.unread(finished)
        units[index].dueAt = min(units[index].dueAt, now.advanced(byMicroseconds: Self.unitPauseMax))
        finished.void()
    }
}

extension Link {
    /// For how long after a failure a unit is left alone, so that its late answer meets no request. In microseconds.
    var lateAnswerTime: Int64 { 2 * timeout }
}
