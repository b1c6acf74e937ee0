import Formats
import Telemetry

/// Decides what an edge node's messages show about a time in which no reader listened. Spans are in microseconds.
struct SparkplugInterruption: Sendable {
    /// Why a `seq` may fit by chance: a birth may have started it again unseen.
    enum Doubt: String {
        /// The broker may have dropped messages.
        case unheard
        /// A reader may have taken messages and crashed without saving them, so not even a queue has them.
        case unsaved
    }

    /// The reader trusts `seq` for the present values across this much time, which covers a takeover by another node.
    private static let bridgedMax: Int64 = 30_000_000
    /// The shortest mean pause between the unseen messages of an edge node that was quiet before.
    private static let pauseMin: Int64 = 1_000_000
    /// An absence of this length has room for any `seq`.
    private static let unseenMax = pauseMin * Int64(SparkplugOrder.cycle)

    /// The start of a longer interruption, until the next message.
    private var long: (start: Instant, doubt: Doubt)?
    /// How old a queued message and any other may be to show that the broker has dropped nothing after it.
    private var oldest: (queued: Instant, other: Instant)?
    /// For how long messages can have passed unseen: in all, and at least if the broker has queued during the last absence.
    private var unseen: (all: Int64?, despiteQueue: Int64?)

    init() {}

    /// Whether no message has ended the last interruption yet.
    var isOpen: Bool { unseen.all != nil }

    mutating func note(_ absence: SparkplugListening.Absence, isCrash: Bool) {
        if absence.length > Self.bridgedMax, long?.doubt != .unsaved {
            long = (absence.start, isCrash ? .unsaved : .unheard)
        }
        // A crashed reader has listened for longer than it has saved.
        let margin = isCrash ? Sparkplug.listeningPeriod + SparkplugClock.tolerance : -SparkplugClock.tolerance
        let end = absence.end.advanced(byMicroseconds: -SparkplugClock.tolerance)
        oldest = (min(absence.start.advanced(byMicroseconds: margin), end), end)
        let all = min((unseen.all ?? 0) + min(absence.length, Self.unseenMax), Self.unseenMax)
        unseen = (all, isCrash ? all : unseen.all)
    }

    /// Call this when the broker's queue may have dropped its newest messages.
    mutating func noteOverflow() {
        let all = unseen.all ?? Self.unseenMax
        unseen = (all, all)
    }

    /// How many messages a quiet edge node can have sent unseen, besides births; nil if not even a birth can have passed.
    /// - Parameters:
    ///   - queuedAt: When a message from the broker's queue was sent. The queue of a later stall proves nothing.
    ///   - pause: The time since the message before. A reader that saved nothing may have emptied the queue in it.
    func room(queuedAt: Instant?, after pause: Int64?) -> Int? {
        guard let all = unseen.all else { return nil }
        let isQueued = queuedAt ?? .distantFuture < oldest?.other ?? .distantPast
        let span = isQueued ? max(unseen.despiteQueue ?? 0, min(pause ?? all, all)) : all
        return Int((span + Self.pauseMin - 1) / Self.pauseMin)
    }

    /// Call this for each message in its turn. Only the first after an interruption can be in doubt.
    mutating func takeDoubt(ofMessageAt time: Instant) -> Doubt? {
        guard let (start, doubt) = long.take() else { return nil }
        return time.microseconds(since: start).magnitude > Self.bridgedMax ? doubt : nil
    }

    /// Whether the message was late on its way to the broker, which may have dropped those that overtook it.
    mutating func mayHideSuccessors(of message: SparkplugMessage, sentAt time: Instant?) -> Bool {
        if let oldest, let time, time < (message.backlog == nil ? oldest.other : oldest.queued) { return true }
        (oldest, unseen) = (nil, (nil, nil))
        return false
    }

    // MARK: In the store

    var tree: JSONTree? {
        guard long != nil || isOpen else { return nil }
        return [
            "start": .whole(long?.start.microseconds), "doubt": long.map { .text($0.doubt.rawValue) },
            "unseen": .whole(unseen.all),
        ]
    }

    init(_ tree: JSONTree?) {
        unseen.all = tree?["unseen"]?.span
        guard let start = tree?["start"]?.instant, let doubt = tree?["doubt"]?.text.flatMap(Doubt.init) else { return }
        long = (start, doubt)
    }
}
