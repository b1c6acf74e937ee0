package import Ports
package import Telemetry

/// One attempt at a `Duty` that is a single request, such as a message. Nodes make the request one at a time, until one
/// gets an answer. After a refusal, which a proxy may have written, the next node waits for the next attempt.
package struct Errand: Sendable {
    /// No further node tries after this many microseconds. It is less than the timeout of an answer, so a receiver that takes
    /// a message and answers too late gets one copy of each attempt.
    package static let timeMax: Int64 = 8_000_000

    private let start: Moment
    private var asked: Set<Owner> = []
    private var outcome: PostAnswer?
    private var isAnswered = false

    package init(_ now: Moment) { start = now }

    package var answer: PostAnswer { outcome ?? .unanswered(reason: "the node that should send it does not answer") }

    /// - Returns: The node that should make the request now; nil if the attempt is over.
    package mutating func next(for duty: Duty, _ now: Moment) -> Owner? {
        guard !isAnswered, now.microseconds(since: start) < Self.timeMax else { return nil }
        return asked.insert(duty.turn).inserted ? duty.turn : nil
    }

    /// - Parameter answer: Nil if the node has declined, or has not replied.
    package mutating func take(_ answer: PostAnswer?, from node: Owner, for duty: inout Duty, _ now: Moment) {
        guard let answer else { return duty.noteAbsence(of: node, now) }
        if case .unanswered = answer {
            if outcome == nil || node == duty.holder { outcome = answer }
            return duty.noteFailure(of: node, now)
        }
        (outcome, isAnswered) = (answer, true)
        // A receiver that asks for fewer requests means the whole flock.
        if case .answered(let status, _, _) = answer, !(200..<300).contains(status), status != 429 {
            return duty.noteFailure(of: node, now)
        }
        duty.noteSuccess(of: node)
    }
}
