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

    /// The reader trusts `seq` across this much time, which covers a takeover by another node.
    private static let bridgedMax: Int64 = 30_000_000

    /// The start of a longer interruption, until the next message.
    private var long: (start: Instant, doubt: Doubt)?
    /// How old a queued message and any other may be to show that the broker has dropped nothing after it.
    private var oldest: (queued: Instant, other: Instant)?

    init() {}

    mutating func note(_ absence: SparkplugListening.Absence, isCrash: Bool) {
        if absence.length > Self.bridgedMax, long?.doubt != .unsaved {
            long = (absence.start, isCrash ? .unsaved : .unheard)
        }
        // A crashed reader has listened for longer than it has saved.
        let margin = isCrash ? Sparkplug.listeningPeriod + SparkplugClock.tolerance : -SparkplugClock.tolerance
        let end = absence.end.advanced(byMicroseconds: -SparkplugClock.tolerance)
        oldest = (min(absence.start.advanced(byMicroseconds: margin), end), end)
    }

    /// Call this for each message in its turn. Only the first after an interruption can be in doubt.
    mutating func takeDoubt(ofMessageAt time: Instant) -> Doubt? {
        guard let (start, doubt) = long.take() else { return nil }
        return time.microseconds(since: start).magnitude > Self.bridgedMax ? doubt : nil
    }

    /// Whether the message was late on its way to the broker, which may have dropped those that overtook it.
    mutating func mayHideSuccessors(of message: SparkplugMessage, sentAt time: Instant?) -> Bool {
        if let oldest, let time, time < (message.backlog == nil ? oldest.other : oldest.queued) { return true }
        oldest = nil
        return false
    }

    // MARK: In the store

    var tree: JSONTree? {
        guard let long else { return nil }
        return ["start": .whole(long.start.microseconds), "doubt": .text(long.doubt.rawValue)]
    }

    init(_ tree: JSONTree?) {
        guard let start = tree?["start"]?.instant, let doubt = tree?["doubt"]?.text.flatMap(Doubt.init) else { return }
        long = (start, doubt)
    }
}
