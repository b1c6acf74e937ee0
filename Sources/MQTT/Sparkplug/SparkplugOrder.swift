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
        /// Messages are missing.
        case gap
    }

    /// For how long a skipped `seq` may still come, in microseconds.
    private static let timeout: Int64 = 5_000_000
    /// For how long strays must count on before the reader follows them, in microseconds.
    private static let strayTime: Int64 = 10_000_000
    /// By how many places a message can be early, and how many bytes may wait.
    private static let reach: UInt8 = 32
    private static let waitingBytesMax = 16 << 10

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
    private var recent: [(digest: UInt64, time: Instant?)] = []
    /// The sender's time of the edge node's birth, and the `seq` that was due before it.
    private var birth: (sent: Instant?, formerNext: UInt8?)
    /// Two births within one tick of the sender's clock look like copies. The second was none if `seq` goes on from it.
    private var repeatedBirth: SparkplugMessage?

    init() {}

    var hasGap: Bool { !waiting.isEmpty }

    /// Whether `seq` may have gone once around by that time: the recent pace gives at least half of its 256 numbers.
    func mayHaveWrapped(by time: Instant) -> Bool {
        guard recent.count == Self.reach, let first = recent.first?.time, let last = recent.last?.time else {
            return false
        }
        return time.microseconds(since: last) / Int64(128 / Self.reach) > last.microseconds(since: first)
    }

    /// - Parameter last: The sender's time of the last message that was read.
    mutating func take(_ message: SparkplugMessage, last: Instant?, _ now: Moment) -> [Step] {
        let (isBirth, sent) = (message.isOfEdge && message.topic.kind == .birth, message.sent)
        if message.payload.seq != next, isBirth ? sent != nil : isCounting, case let digest = message.digest,
            let first = recent.last(where: { $0.digest == digest })
        {
            if isBirth { repeatedBirth = message }
            return [.again(message, first.time)]
        }
        let repeated = repeatedBirth.take()
        if isBirth { return begin(with: message) }
        guard let seq = message.payload.seq else { return [.read(message)] }
        if let repeated, seq != next, repeated.payload.seq == seq &- 1, waiting[seq] == nil {
            return begin(with: repeated) + read(from: message)
        }
        guard let due = next, isCounting || seq != due &- 1 else { return read(from: message) }
        let age = sent.flatMap { last?.microseconds(since: $0) } ?? 0
        // The birth may have overtaken a message of the session before, even one with the birth's own stamp.
        if let sent, let span = birth.sent?.microseconds(since: sent), (0...Self.timeout).contains(span),
            span > 0 ? seq != due || seq == birth.formerNext : seq != due && age > 0
        {
            return [.tooLate(message)]
        }
        isCounting = true
        // A message that was just skipped may still come, and its `seq` may fit by chance.
        let isAfterGap = skippedAt.map { message.receivedAt.microseconds(since: $0) <= Self.strayTime } ?? false
        if seq == due, !isAfterGap || age <= SparkplugClock.tolerance { return read(from: message) }
        if waiting[seq]?.digest == message.digest { return [.again(message, nil)] }
        let isEarly = seq &- due <= Self.reach && waiting[seq] == nil
        if age > (isEarly ? SparkplugClock.tolerance : 0) { return take(stray: message, seq: seq, now) }
        if isEarly {
            (waiting[seq], waitingSince) = (message, waitingSince ?? now)
            return waiting.values.reduce(0) { $0 + $1.raw.payload.count } > Self.waitingBytesMax ? giveUp() : []
        }
        return giveUp() + skip(to: message)
    }

    private mutating func begin(with message: SparkplugMessage) -> [Step] {
        let steps = giveUp()
        (birth, dropped) = ((message.sent, next), nil)
        next = message.payload.seq.map { $0 &+ 1 }
        return steps + [.read(message)]
    }

    /// A stray is out of turn, and older than the last message. Either others have overtaken it, or the clock was set back
    /// within a gap. Only in the second case do strays go on counting while nothing else comes.
    private mutating func take(stray message: SparkplugMessage, seq: UInt8, _ now: Moment) -> [Step] {
        let since = strays.flatMap { $0.next == seq ? $0.since : nil } ?? now
        if now.microseconds(since: since) > Self.strayTime { return giveUp() + skip(to: message) }
        strays = (seq &+ 1, since)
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
            steps.append(.read(message))
            (next, following) = (seq &+ 1, waiting.removeValue(forKey: seq &+ 1))
        }
        strays = nil
        if waiting.isEmpty { waitingSince = nil }
        if let dropped, let next, dropped &- next <= Self.reach { return steps + [.gap] }
        dropped = nil
        return steps
    }

    private mutating func skip(to message: SparkplugMessage) -> [Step] {
        guard let seq = message.payload.seq, let due = next, seq != due else { return read(from: message) }
        skippedAt = message.receivedAt
        return [.gap] + read(from: message)
    }

    private mutating func giveUp() -> [Step] {
        var steps: [Step] = []
        while let due = next, let seq = waiting.keys.min(by: { $0 &- due < $1 &- due }),
            let message = waiting.removeValue(forKey: seq)
        {
            steps += skip(to: message)
        }
        return steps
    }

    /// Ends the wait for skipped messages if it has lasted too long.
    mutating func expire(_ now: Moment) -> [Step] {
        guard hasGap else { return [] }
        let since = waitingSince ?? now
        waitingSince = since
        return now.microseconds(since: since) >= Self.timeout ? giveUp() : []
    }

    mutating func endSession() -> [Step] {
        defer { self = SparkplugOrder() }
        return giveUp()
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
            "waiting": .array(waiting.values.map(\.tree)),
            "recent": .array(recent.map { ["digest": .whole($0.digest), "time": .whole($0.time?.microseconds)] }),
        ]
    }

    init(_ tree: JSONTree?) {
        guard let tree, let due = tree["next"]?.bits.flatMap({ UInt8(exactly: $0) }) else { return }
        (next, isCounting) = (due, tree["counts"] == .boolean(true))
        dropped = tree["dropped"]?.bits.flatMap { UInt8(exactly: $0) }
        for message in (tree["waiting"]?.elements ?? []).compactMap(SparkplugMessage.stored) {
            if let seq = message.payload.seq { waiting[seq] = message }
        }
        for one in (tree["recent"]?.elements ?? []).suffix(Int(Self.reach)) {
            if let digest = one["digest"]?.bits { recent.append((digest, one["time"]?.instant)) }
        }
    }
}
