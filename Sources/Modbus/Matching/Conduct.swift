import Telemetry

/// What a unit has shown of itself: whether its missing answers come later, and whether it also answers a second master.
/// A stray is an answer for which no request was waiting. Times are in microseconds.
struct Conduct: Sendable {
    /// For how long a stray is remembered.
    private static let memory: Int64 = 900_000_000
    /// After so many answers in a row, a missing one is taken for the noise of the line.
    private static let runMin = 6
    private static let missedMax = 64
    /// No backlog explains strays between so many answered requests, and for so long.
    private static let sharedMin: (count: Int, time: Int64) = (3, 10_000_000)

    private var run = 0
    private var hasMissed = false
    /// The requests that have had no answer since they missed one.
    private var missed: Set<Request> = []
    /// The strays since the last missing answer. Those between the same two answers count as one.
    private var strays: (since: Moment, count: Int, run: Int)?
    private var lateUntil = Moment(microseconds: .min)
    private var disorderedUntil = Moment(microseconds: .min)
    private var sharedUntil = Moment(microseconds: .min)
    /// Whether the last missing answer seems simply lost, so that waiting for it gains nothing.
    private(set) var isPlainLoss = false

    func isShared(_ now: Moment) -> Bool { now < sharedUntil }

    /// Whether the unit's own answers have overtaken each other.
    func isDisordered(_ now: Moment) -> Bool { now < disorderedUntil && !isShared(now) }

    mutating func noteAnswer(to request: Request?) {
        run += 1
        if let request { missed.remove(request) }
    }

    /// - Parameter request: nil for a marker that the unit is known to answer.
    mutating func noteMiss(of request: Request?, _ now: Moment) {
        let isFirst = request.map { missed.count < Self.missedMax && missed.insert($0).inserted } ?? false
        isPlainLoss = isFirst && run >= Self.runMin && lateUntil <= now
        (run, strays, hasMissed) = (0, nil, true)
    }

    /// - Parameter isInOrder: Whether the unit has owed an answer that no later one had passed.
    mutating func noteStray(isInOrder: Bool, _ now: Moment) {
        var seen = (now < lateUntil ? strays : nil) ?? (since: now, count: 0, run: 0)
        if seen.run < run { (seen.count, seen.run) = (seen.count + 1, run) }
        (strays, isPlainLoss, lateUntil) = (seen, false, now.advanced(byMicroseconds: Self.memory))
        if hasMissed, !isInOrder { disorderedUntil = lateUntil }
        if seen.count >= Self.sharedMin.count, now.microseconds(since: seen.since) >= Self.sharedMin.time {
            sharedUntil = lateUntil
        }
    }
}
