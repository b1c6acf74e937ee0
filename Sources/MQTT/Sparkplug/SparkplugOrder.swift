import Formats
import MQTTCore
import Telemetry

/// Puts the messages of one edge node into the order of their `seq`.
struct SparkplugOrder: Sendable {
    enum Step {
        case read(SparkplugMessage)
        /// The message has come before, and had this time; nil if it cannot be read again.
        case again(SparkplugMessage, Instant?)
        /// Later messages were already read without this one.
        case tooLate(SparkplugMessage)
        /// Messages are missing, or exactly one is.
        case missing(isSingle: Bool)

        static var gap: Self { .missing(isSingle: false) }
    }

    /// The place of messages that the reader has gone past, and that may still come.
    private struct Hole {
        let first: UInt8
        let count: UInt8
        /// The sender's times of the messages on both sides.
        let stamps: (from: Instant, to: Instant)

        func covers(_ sent: Instant) -> Bool { stamps.from <= sent && sent <= stamps.to }
        func fits(_ seq: UInt8, sent: Instant) -> Bool { seq &- first < count && covers(sent) }
    }

    /// For how long a skipped `seq` may still come, in microseconds.
    private static let timeout: Int64 = 5_000_000
    /// For how long strays must count on before the reader follows them, in microseconds.
    private static let strayTime: Int64 = 10_000_000
    /// By how many places a message can be early, and how many bytes may wait.
    private static let reach: UInt8 = 32
    private static let waitingBytesMax = 16 << 10
    private static let holesMax = 8
    /// By how many microseconds a birth can be overtaken. An older one is from a sender that was reset.
    private static let overtakingMax: Int64 = 300_000_000
    /// How many values `seq` has.
    static let cycle = 256
    /// By what factor an edge node may exceed its recent pace unseen.
    private static let speedupMax = 2

    private var next: UInt8?
    /// Some senders give all messages the same `seq`, or none.
    private(set) var isCounting = false
    private var waiting: [UInt8: SparkplugMessage] = [:]
    private var waitingSince: Moment?
    private var strays: (next: UInt8, since: Moment)?
    /// The farthest `seq` that a dropped message may have had. The values of those before it may have ended.
    private var dropped: UInt8?
    /// When the message after the last gap came.
    private var skippedAt: Instant?
    private var holes: [Hole] = []
    /// The sender's time of the last message about the present that was read.
    private var last: Instant?
    private var recent: [(digest: UInt64, time: Instant?)] = []
    /// The sender's time of the edge node's birth, and the `seq` that was due before it.
    private var birth: (sent: Instant?, formerNext: UInt8?)
    /// Two births within one tick of the sender's clock look like copies. The second was none if `seq` goes on from it.
    private var repeatedBirth: SparkplugMessage?

    init() {}

    var hasGap: Bool { !waiting.isEmpty }

    /// Whether the recent pace allows for so many unseen messages by that time.
    func mayHaveSent(_ count: Int, by time: Instant) -> Bool {
        guard recent.count == Self.reach, let first = recent.first?.time, let last = recent.last?.time else {
            return false
        }
        let pause = Double(last.microseconds(since: first)) / Double(recent.count * Self.speedupMax)
        return Double(time.microseconds(since: last)) > pause * Double(count)
    }

    /// Whether `seq` counts, and cannot have gone around before the message.
    func showsLosses(before message: SparkplugMessage, sentAt time: Instant) -> Bool {
        isCounting && message.payload.seq != nil && !mayHaveSent(Self.cycle, by: time)
    }

    /// - Parameter isOfEndedSession: Whether the message has a `bdSeq` that says so.
    mutating func take(_ message: SparkplugMessage, isOfEndedSession: Bool, _ now: Moment) -> [Step] {
        let (isBirth, sent) = (message.beginsSession, message.sent)
        if message.payload.seq != next, isBirth ? sent != nil : isCounting, case let digest = message.digest,
            let first = recent.last(where: { $0.digest == digest })
        {
            if isBirth { repeatedBirth = message }
            return [.again(message, first.time)]
        }
        let repeated = repeatedBirth.take()
        if isBirth { return take(birth: message, isOfEndedSession: isOfEndedSession) }
        guard let seq = message.payload.seq else { return [accept(message)] }
        if let repeated, seq != next, repeated.payload.seq == seq &- 1, waiting[seq] == nil {
            return begin(with: repeated) + read(from: message)
        }
        if next == nil { noteHole(from: 0, count: seq, before: message) }
        guard let due = next, isCounting || seq != due &- 1 else { return read(from: message) }
        let age = age(of: message)
        // The message may also be the newest, by a clock that was set back.
        if precedesBirth(message, seq: seq) { return drop(message, seq: seq) }
        isCounting = true
        // Once the clock has been set back, a straggler seems to come from the future.
        if age < -SparkplugClock.doubtMax, fitsHole(message, seq: seq) { return take(stray: message, seq: seq, now) }
        if seq == due, age <= SparkplugClock.tolerance || !mayBeSkipped(message, seq: seq) {
            return read(from: message)
        }
        if waiting[seq]?.digest == message.digest { return [.again(message, nil)] }
        let isEarly = seq &- due <= Self.reach && waiting[seq] == nil
        if age > (isEarly ? SparkplugClock.tolerance : 0) { return take(stray: message, seq: seq, now) }
        if isEarly {
            (waiting[seq], waitingSince) = (message, waitingSince ?? now)
            return waiting.values.reduce(0) { $0 + $1.raw.payload.count } > Self.waitingBytesMax ? giveUp() : []
        }
        return giveUp() + skip(to: message)
    }

    /// The birth may have overtaken a message of the session before, even one with the birth's own stamp.
    private func precedesBirth(_ message: SparkplugMessage, seq: UInt8) -> Bool {
        guard let sent = message.sent, let span = birth.sent?.microseconds(since: sent),
            (0...Self.timeout).contains(span)
        else { return false }
        guard span > 0 else { return (seq != next || message.payload.time != nil) && age(of: message) > 0 }
        // Without a stamp of its own, a message has the time of a capture, which can precede the birth.
        return seq != next || seq == birth.formerNext || message.payload.time != nil && fitsHole(message, seq: seq)
    }

    /// A birth was overtaken if it is older than the last message of a living session, and either its time is that of
    /// missing messages or its `bdSeq` has ended. Any other old stamp is taken for a clock that was set back.
    private mutating func take(birth message: SparkplugMessage, isOfEndedSession: Bool) -> [Step] {
        let steps = giveUp()
        guard next != nil, let sent = message.sent, sent != birth.sent,
            (1...Self.overtakingMax).contains(age(of: message)),
            isOfEndedSession || holes.contains(where: { $0.covers(sent) })
        else { return steps + begin(with: message) }
        return steps + [.gap, .tooLate(message)]
    }

    private func age(of message: SparkplugMessage) -> Int64 {
        message.sent.flatMap { last?.microseconds(since: $0) } ?? 0
    }

    /// A skipped message may still come, and its `seq` may fit by chance. A gap can hide a birth, and so any `seq`.
    private func mayBeSkipped(_ message: SparkplugMessage, seq: UInt8) -> Bool {
        if let skippedAt, message.receivedAt.microseconds(since: skippedAt) <= Self.strayTime { return true }
        return fitsHole(message, seq: seq)
    }

    private func fitsHole(_ message: SparkplugMessage, seq: UInt8) -> Bool {
        guard message.isPresent, let sent = message.sent else { return false }
        return holes.contains { $0.fits(seq, sent: sent) }
    }

    private mutating func noteHole(from first: UInt8?, count: UInt8, before message: SparkplugMessage) {
        guard let first, let sent = message.sent else { return }
        let last = last ?? sent.advanced(byMicroseconds: -Self.timeout)
        holes = holes.suffix(Self.holesMax - 1) + [Hole(first: first, count: count, stamps: (last, sent))]
    }

    private mutating func accept(_ message: SparkplugMessage) -> Step {
        if message.isPresent { last = message.sent ?? last }
        return .read(message)
    }

    private mutating func begin(with message: SparkplugMessage) -> [Step] {
        let steps = giveUp()
        // Nothing shows how many messages the birth has overtaken.
        noteHole(from: next ?? birth.formerNext, count: Self.reach, before: message)
        (birth, dropped) = ((message.sent, next), nil)
        next = message.payload.seq.map { $0 &+ 1 }
        return steps + [accept(message)]
    }

    /// A stray is out of turn, and older than the last message. Either others have overtaken it, or the clock was set back
    /// within a gap. Only in the second case do strays go on counting while nothing else comes.
    private mutating func take(stray message: SparkplugMessage, seq: UInt8, _ now: Moment) -> [Step] {
        let since = strays.flatMap { $0.next == seq ? $0.since : nil } ?? now
        if now.microseconds(since: since) > Self.strayTime { return giveUp() + skip(to: message) }
        strays = (seq &+ 1, since)
        return drop(message, seq: seq)
    }

    private mutating func drop(_ message: SparkplugMessage, seq: UInt8) -> [Step] {
        noteDropped(seq)
        return [.gap, .tooLate(message)]
    }

    /// A dropped message may be later than all that wait, and than those that its `seq` has skipped.
    private mutating func noteDropped(_ seq: UInt8?) {
        guard let due = next else { return }
        let places = waiting.keys.map { $0 &+ 1 } + [seq, dropped].compactMap(\.self)
        dropped = places.filter { $0 &- due <= Self.reach + 1 }.max { $0 &- due < $1 &- due }
    }

    private mutating func read(from first: SparkplugMessage) -> [Step] {
        var (steps, following): ([Step], SparkplugMessage?) = ([], first)
        while let message = following, let seq = message.payload.seq {
            steps.append(accept(message))
            next = seq &+ 1
            following = takeWaiting(seq &+ 1, &steps)
        }
        strays = nil
        if waiting.isEmpty { waitingSince = nil }
        if let dropped, let next, dropped &- next <= Self.reach { return steps + [.gap] }
        dropped = nil
        return steps
    }

    /// Drops a message that has both come and been stamped before the last one: only its `seq` says that it is later.
    private mutating func takeWaiting(_ seq: UInt8, _ steps: inout [Step]) -> SparkplugMessage? {
        guard let message = waiting.removeValue(forKey: seq) else { return nil }
        guard message.isPresent, age(of: message) > SparkplugClock.tolerance else { return message }
        steps += drop(message, seq: seq)
        return nil
    }

    private mutating func skip(to message: SparkplugMessage) -> [Step] {
        guard let seq = message.payload.seq, let due = next, seq != due else { return read(from: message) }
        skippedAt = message.receivedAt
        noteHole(from: due, count: seq &- due, before: message)
        return [.missing(isSingle: seq &- due == 1)] + read(from: message)
    }

    private mutating func giveUp() -> [Step] {
        var steps: [Step] = []
        while let due = next, let seq = waiting.keys.min(by: { $0 &- due < $1 &- due }) {
            if let message = takeWaiting(seq, &steps) { steps += skip(to: message) }
        }
        waitingSince = nil
        return steps
    }

    /// Ends the wait for skipped messages if it has lasted too long.
    mutating func expire(_ now: Moment) -> [Step] {
        guard hasGap else { return [] }
        let since = waitingSince ?? now
        waitingSince = since
        return now.microseconds(since: since) >= Self.timeout ? giveUp() : []
    }

    /// Keeps only what tells this session's stragglers from the messages of the next.
    mutating func endSession() -> [Step] {
        let steps = giveUp()
        let ended = exchange(&self, with: SparkplugOrder())
        (holes, last, skippedAt) = (ended.holes, ended.last, ended.skippedAt)
        birth.formerNext = ended.next ?? ended.birth.formerNext
        return steps
    }

    /// Counts a message whose `seq` cannot be read.
    mutating func passOne() {
        if hasGap { noteDropped(nil) } else if isCounting { next = next.map { $0 &+ 1 } }
    }

    mutating func remember(_ message: SparkplugMessage, at time: Instant?) {
        if message.topic.kind != .data { recent = recent.map { ($0.digest, nil) } }
        if recent.count >= Self.reach { recent.removeFirst() }
        recent.append((message.digest, time))
    }

    // MARK: In the store

    var tree: JSONTree {
        [
            "next": .whole(next), "counts": .boolean(isCounting), "dropped": .whole(dropped),
            "last": .whole(last?.microseconds), "skipped": .whole(skippedAt?.microseconds),
            "born": .whole(birth.sent?.microseconds), "formerNext": .whole(birth.formerNext),
            "holes": .array(
                holes.map {
                    [
                        "first": .whole($0.first), "count": .whole($0.count),
                        "from": .whole($0.stamps.from.microseconds), "to": .whole($0.stamps.to.microseconds),
                    ]
                }),
            "waiting": .array(waiting.values.map(\.tree)),
            "recent": .array(recent.map { ["digest": .whole($0.digest), "time": .whole($0.time?.microseconds)] }),
        ]
    }

    init(_ tree: JSONTree?) {
        guard let tree else { return }
        (last, skippedAt) = (tree["last"]?.instant, tree["skipped"]?.instant)
        birth = (tree["born"]?.instant, tree["formerNext"]?.byte)
        holes = (tree["holes"]?.elements ?? []).suffix(Self.holesMax).compactMap {
            guard let first = $0["first"]?.byte, let count = $0["count"]?.byte, let from = $0["from"]?.instant,
                let to = $0["to"]?.instant
            else { return nil }
            return Hole(first: first, count: count, stamps: (from, to))
        }
        guard let due = tree["next"]?.byte else { return }
        (next, isCounting) = (due, tree["counts"] == .boolean(true))
        dropped = tree["dropped"]?.byte
        for message in (tree["waiting"]?.elements ?? []).compactMap(SparkplugMessage.stored) {
            if let seq = message.payload.seq { waiting[seq] = message }
        }
        for one in (tree["recent"]?.elements ?? []).suffix(Int(Self.reach)) {
            if let digest = one["digest"]?.bits { recent.append((digest, one["time"]?.instant)) }
        }
    }
}
