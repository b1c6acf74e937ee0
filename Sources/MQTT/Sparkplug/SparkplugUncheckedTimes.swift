import Formats
import Telemetry

/// The span in which an edge node's readings got their times from a clock that no reader could measure.
///
/// A fresh message from a clock that was set back looks like a queued one. Only later messages tell the two apart.
struct SparkplugUncheckedTimes: Sendable {
    /// How many devices are remembered, so that they get the warning even if they have gone by then.
    private static let devicesMax = 10_000

    private var span: ClosedRange<Instant>?
    private var devices: Set<DeviceID> = []

    init() {}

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
        of present: some Collection<DeviceID>, _ news: inout SparkplugNews
    ) {
        if message.backlog != nil, finding != .changed { include(from: time, to: message.receivedAt, of: present) }
        guard let span else { return }
        if devices.count < Self.devicesMax { devices.insert(message.device) }
        if finding == .changed {
            news.warn(.shifted, of: devices.union(present), after: span.lowerBound, until: span.upperBound)
        }
        if finding == .changed || finding == .fits && message.backlog == nil { self = Self() }
    }

    // MARK: In the store

    var tree: JSONTree? {
        guard let span else { return nil }
        return [
            "from": .whole(span.lowerBound.microseconds), "to": .whole(span.upperBound.microseconds),
            "devices": .array(devices.map { .text($0.text) }),
        ]
    }

    init(_ tree: JSONTree?) {
        guard let start = tree?["from"]?.instant, let end = tree?["to"]?.instant, start <= end else { return }
        let names = (tree?["devices"]?.elements ?? []).prefix(Self.devicesMax)
        (span, devices) = (start...end, Set(names.compactMap { $0.text.flatMap { DeviceID($0) } }))
    }
}
