import Formats
import Telemetry

/// The span in which an edge node's readings got their times from a clock that no reader could measure.
///
/// A fresh message from a clock that was set back looks like a queued one. Only later messages tell the two apart.
struct SparkplugUncheckedTimes: Sendable {
    /// How many devices are remembered, so that they get the warning even if they have gone by then.
    static let devicesMax = 10_000

    private var span: ClosedRange<Instant>?
    private var devices: Set<DeviceID> = []
    private var recent: SparkplugRecentTimes?
    /// The times since the clock has fallen behind, of the devices that have values.
    private var behind: SparkplugRecentTimes?
    /// The spans that a message has contradicted, until the journal has their notes.
    private var shifted: [DeviceID: ClosedRange<Instant>] = [:]

    init() {}

    var hasNotes: Bool { !shifted.isEmpty }

    mutating func include(from time: Instant?, to end: Instant?, of present: some Collection<DeviceID>) {
        guard let time, let end else { return }
        if span == nil { devices = Set(present.prefix(Self.devicesMax)) }
        // A change can be older than its message.
        let start = time.advanced(byMicroseconds: -SparkplugClock.doubtMax)
        span = min(start, span?.lowerBound ?? start)...max(time, end, span?.upperBound ?? end)
    }

    /// Warns of the span if the message contradicts the clock, and forgets the span if the message confirms the clock.
    mutating func check(
        _ message: SparkplugMessage, at time: Instant?, _ finding: SparkplugClock.Finding,
        of present: some Collection<DeviceID>, withValues: Set<DeviceID>, _ news: inout SparkplugNews
    ) {
        if message.backlog != nil, finding != .changed { include(from: time, to: message.receivedAt, of: present) }
        guard let span else { return }
        if devices.count < Self.devicesMax { devices.insert(message.device) }
        if finding == .changed {
            news.warn(.shifted, of: devices.union(present), after: span.lowerBound, until: span.upperBound)
            note(span, on: devices.union(present).intersection(withValues))
        }
        if finding == .changed || finding == .fits && message.backlog == nil { (self.span, devices) = (nil, []) }
    }

    /// Notes the times of the latest messages if this one shows that a delay can have hidden a change of the clock.
    mutating func checkRecent(
        _ message: SparkplugMessage, at time: Instant?, by clock: SparkplugClock, after former: SparkplugClock,
        of present: some Collection<DeviceID>, withValues: Set<DeviceID>
    ) {
        let finding = clock.finding(after: former)
        if let time, let lead = clock.lead, recent?.isConfirmed(by: message, finding) ?? true {
            var run = SparkplugRun(at: time)
            run.join(SparkplugRun(at: former.earliest ?? time))
            recent = SparkplugRecentTimes(run, of: present, lead: lead, at: message.receivedAt)
        }
        guard recent?.add(message, at: time, finding, by: clock) == true, let span = recent?.takeNote(), let recent
        else { return }
        note(span, on: recent.devices.intersection(withValues))
    }

    /// Notes all times for as long as the clock seems behind, because a steady delay gives the same stamps.
    mutating func checkDelay(
        at arrival: Instant, by clock: SparkplugClock, after former: SparkplugClock, among present: SparkplugDevices
    ) {
        let delay = clock.possibleDelay
        if behind == nil, let delay, let lead = clock.lead {
            let start = max(arrival.advanced(byMicroseconds: -delay), former.earliest ?? .distantPast)
            behind = SparkplugRecentTimes(SparkplugRun(at: start), of: present.withMetrics, lead: lead, at: arrival)
        }
        // The message proves the repetitions of all devices.
        behind?.include(arrival, of: nil)
        noteDelay()
        if delay == nil { behind = nil }
    }

    /// Call this for a message's readings. They can be of a new device, or historical.
    mutating func checkDelay(of samples: ArraySlice<Sample>) {
        guard behind != nil else { return }
        for sample in samples { behind?.include(sample.time, of: sample.series.device) }
        noteDelay()
    }

    private mutating func noteDelay() {
        if let span = behind?.takeNote(), let behind { note(span, on: behind.devices) }
    }

    private mutating func note(_ span: ClosedRange<Instant>, on devices: Set<DeviceID>) {
        for id in devices where shifted.count < Self.devicesMax || shifted[id] != nil {
            let old = shifted[id] ?? span
            shifted[id] = min(old.lowerBound, span.lowerBound)...max(old.upperBound, span.upperBound)
        }
    }

    func collect(into notes: inout [SparkplugCorrection], limit: Int) {
        for (id, span) in shifted where notes.count < limit {
            notes.append(SparkplugCorrection(kind: .shifted, device: id, span: span))
        }
    }

    mutating func settle(_ note: SparkplugCorrection) {
        if shifted[note.device] == note.span { shifted[note.device] = nil }
    }

    // MARK: In the store

    var tree: JSONTree {
        let notes: [JSONTree] = shifted.map {
            [
                "id": .text($0.text), "from": .whole($1.lowerBound.microseconds),
                "to": .whole($1.upperBound.microseconds),
            ]
        }
        return [
            "from": .whole(span?.lowerBound.microseconds), "to": .whole(span?.upperBound.microseconds),
            "devices": .array(devices.map { .text($0.text) }), "shifted": .array(notes), "recent": recent?.tree,
            "behind": behind?.tree,
        ]
    }

    init(_ tree: JSONTree?) {
        func read(_ tree: JSONTree?) -> ClosedRange<Instant>? {
            guard let start = tree?["from"]?.instant, let end = tree?["to"]?.instant, start <= end else { return nil }
            return start...end
        }
        for one in (tree?["shifted"]?.elements ?? []).prefix(Self.devicesMax) {
            if let id = one["id"]?.text.flatMap({ DeviceID($0) }) { shifted[id] = read(one) }
        }
        (recent, behind) = (SparkplugRecentTimes(tree?["recent"]), SparkplugRecentTimes(tree?["behind"]))
        let names = (tree?["devices"]?.elements ?? []).prefix(Self.devicesMax)
        (span, devices) = (read(tree), Set(names.compactMap { $0.text.flatMap { DeviceID($0) } }))
    }
}
