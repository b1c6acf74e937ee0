import Core
import Telemetry

/// The checker's record of the verdicts that a slot returned to origins. It moves with the slot.
struct Answers {
    private var given: [Key: Answer] = [:]
    private var lastWriter: [LogID: WriterID] = [:]
    private var newestCall: [WriterID: CallNumber] = [:]

    struct Key: Hashable {
        let origin: LogID
        let position: LogPosition
    }

    struct Answer {
        let number: Int
        let verdict: Verdict
        let writer: WriterID
        /// The call that was answered. An origin only accepts the reply to its newest call.
        let call: CallNumber
        let at: Moment
    }

    mutating func note(_ call: ScoreCall) {
        newestCall[call.writer] = max(newestCall[call.writer] ?? call.number, call.number)
    }

    /// Whether the origin has abandoned this call and no longer waits for the reply.
    func isStale(_ call: ScoreCall) -> Bool { newestCall[call.writer].map { call.number < $0 } ?? false }

    /// When two processes share a log, a call from one discards the verdicts cached for the other.
    mutating func noteWriter(_ writer: WriterID, of origin: LogID) {
        if let last = lastWriter[origin], last != writer { given = given.filter { $0.key.origin != origin } }
        lastWriter[origin] = writer
    }

    /// - Returns: the earlier verdict on this reading for the same process run of the origin, if still cached.
    func known(_ key: Key, number: Int, by writer: WriterID, _ now: Moment) -> Verdict? {
        guard let answer = given[key], answer.number == number, answer.writer == writer,
            answer.at.advanced(byMicroseconds: VerdictCache.kept) > now
        else { return nil }
        return answer.verdict
    }

    /// Whether any process run of the origin was given a verdict on this reading.
    func holds(_ number: Int, at key: Key) -> Bool { given[key]?.number == number }

    mutating func note(_ key: Key, _ answer: Answer) {
        if let known = given[key], known.number == answer.number {
            given[key] = Self.newer(known, answer)
        } else {
            given[key] = answer
        }
    }

    private static func newer(_ known: Answer, _ other: Answer) -> Answer {
        known.writer == other.writer && known.call > other.call ? known : other
    }

    mutating func take(_ other: Answers) {
        newestCall.merge(other.newestCall) { max($0, $1) }
        for (origin, writer) in other.lastWriter { noteWriter(writer, of: origin) }
        given.merge(other.given, uniquingKeysWith: Self.newer)
    }
}
