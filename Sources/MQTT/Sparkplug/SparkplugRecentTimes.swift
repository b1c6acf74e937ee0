import Formats
import Telemetry

/// An edge node's latest times, until a further prompt message confirms their clock.
///
/// A delay hides a change of the clock. A late message even looks prompt if the clock has gone forward by as much.
struct SparkplugRecentTimes: Sendable {
    /// For how many microseconds the clock must fit. The stamps of a queue that empties fit only in passing.
    private static let steadyMin: Int64 = 3_000_000

    private var run: SparkplugRun
    private var noted: SparkplugRun?
    private(set) var devices: Set<DeviceID>
    /// How far the clock was ahead when the run began.
    private let lead: Int64
    /// When the run began, or the last message came that did not fit.
    private var unsettledAt: Instant
    /// Whether the stamp of a late message was believed.
    private var hasWaited = false

    /// - Parameter run: From the message before to this one, whose stamp has proved the repetitions between them.
    init(_ run: SparkplugRun, of present: some Collection<DeviceID>, lead: Int64, at arrival: Instant) {
        (self.run, self.lead, unsettledAt) = (run, lead, arrival)
        devices = Set(present.prefix(SparkplugUncheckedTimes.devicesMax))
    }

    func isConfirmed(by message: SparkplugMessage, _ finding: SparkplugClock.Finding) -> Bool {
        finding == .fits && message.backlog == nil
            && abs(message.receivedAt.microseconds(since: unsettledAt)) >= Self.steadyMin
    }

    mutating func include(_ time: Instant?, of id: DeviceID?) {
        if let id, devices.count < SparkplugUncheckedTimes.devicesMax, devices.insert(id).inserted { noted = nil }
        if let time { run.join(SparkplugRun(at: time)) }
    }

    /// - Returns: Whether the message shows that the times may be off by more than any reading may be.
    mutating func add(
        _ message: SparkplugMessage, at time: Instant?, _ finding: SparkplugClock.Finding, by clock: SparkplugClock
    ) -> Bool {
        include(time, of: message.device)
        if finding != .fits { unsettledAt = message.receivedAt }
        if finding == .unclear, time != nil { hasWaited = true }
        guard finding == .changed, hasWaited || clock.hasChanged || clock.lead != lead, let sent = message.sent else {
            return false
        }
        return abs(sent.microseconds(since: message.receivedAt) - lead) > SparkplugClock.doubtMax
    }

    /// - Returns: nil if the last note still covers all readings.
    mutating func takeNote() -> ClosedRange<Instant>? {
        // A change can be older than its message, or move behind the reading before it.
        let start = run.first.advanced(byMicroseconds: -SparkplugClock.doubtMax)
        let end = run.last.advanced(byMicroseconds: SparkplugUnsaved.spanMin)
        guard let span = SparkplugRun(over: start...end).note(beyond: noted) else { return nil }
        noted = SparkplugRun(over: span)
        return span
    }

    // MARK: In the store

    var tree: JSONTree {
        [
            "run": run.tree, "devices": .array(devices.map { .text($0.text) }), "lead": .whole(lead),
            "unsettled": .whole(unsettledAt.microseconds), "waited": .boolean(hasWaited),
        ]
    }

    init?(_ tree: JSONTree?) {
        guard let run = SparkplugRun(tree?["run"]), let lead = tree?["lead"]?.span,
            let time = tree?["unsettled"]?.instant
        else { return nil }
        let devices = (tree?["devices"]?.elements ?? []).compactMap { $0.text.flatMap { DeviceID($0) } }
        self.init(run, of: devices, lead: lead, at: time)
        hasWaited = tree?["waited"] == .boolean(true)
    }
}
