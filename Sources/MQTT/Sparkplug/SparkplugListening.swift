import Telemetry

/// Knows whether messages come as they are sent, or from the broker's queue. Times are in microseconds.
struct SparkplugListening: Sendable {
    /// A time in which no reader of the flock took messages.
    struct Absence: Sendable {
        var start = Instant.distantPast
        var end: Instant

        var length: Int64 { end.microseconds(since: start) }
    }

    /// A reader that has done no chores for longer was absent.
    private static let stallMax: Int64 = 10_000_000
    /// The queue is empty once fewer messages of any topic come within this time.
    private static let calm: (messages: Int, time: Int64) = (40, 2_000_000)
    /// A broker that is never calm gets a multiple of the absence to empty its queue, up to a limit.
    private static let drain: (factor: Int64, max: Int64) = (4, 600_000_000)
    /// Brokers drop the newest messages of a full queue. This is the length that mosquitto has by default.
    private static let queueMin = 1_000

    /// The absence whose messages may still be coming.
    private(set) var backlog: Absence?
    /// The absence before this connection; nil if the broker had forgotten the session.
    private(set) var interruption: Absence?
    /// When a reader last had no backlog.
    private(set) var last = Instant.distantPast
    private(set) var connectedAt = Instant.distantPast
    private var activeAt: Moment?
    private var drainSince = Moment(microseconds: 0)
    private var window = (start: Moment(microseconds: 0), messages: 0)
    private var queued = 0

    mutating func connect(hasSession: Bool, at time: Instant, _ now: Moment) {
        beginBacklog(at: time, now)
        if !hasSession { (backlog, last) = (nil, time) }
        (interruption, connectedAt) = (backlog, time)
    }

    private mutating func beginBacklog(at time: Instant, _ now: Moment) {
        (backlog, activeAt, drainSince, window) = (Absence(start: min(last, time), end: time), now, now, (now, 0))
    }

    private mutating func noticeStall(at time: Instant, _ now: Moment) {
        if let activeAt, now.microseconds(since: activeAt) > Self.stallMax { beginBacklog(at: time, now) }
    }

    /// Takes another reader's `last`.
    mutating func adopt(_ time: Instant) {
        last = max(last, time)
        if let old = backlog { backlog?.start = min(last, old.end) }
        if let old = interruption, time < old.end { interruption?.start = max(old.start, time) }
    }

    /// Call this for each message of any topic.
    mutating func count(at time: Instant, _ now: Moment) {
        noticeStall(at: time, now)
        guard backlog != nil else { return }
        window.messages += 1
        queued += 1
    }

    /// Whether it is too early to tell if the broker has queued anything. A fresh message would pass for a queued one.
    var isStarting: Bool { backlog != nil && window.start == drainSince }

    /// Call this when a message has proved to be fresh.
    mutating func catchUp() { backlog = nil }

    /// - Returns: Whether a backlog has just ended that was long enough to have lost its end.
    mutating func tick(at time: Instant, _ now: Moment) -> Bool {
        noticeStall(at: time, now)
        activeAt = now
        if let backlog, now.microseconds(since: window.start) >= Self.calm.time {
            let patience = min(backlog.length, Self.drain.max / Self.drain.factor) * Self.drain.factor
            if window.messages < Self.calm.messages || now.microseconds(since: drainSince) > patience { catchUp() }
            window = (now, 0)
        }
        guard backlog == nil else { return false }
        last = time
        return exchange(&queued, with: 0) >= Self.queueMin
    }
}
