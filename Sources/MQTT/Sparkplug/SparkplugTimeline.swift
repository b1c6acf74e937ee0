import Formats
import Telemetry

/// Gives times to one edge node's readings, and finds what each message shows about the readings before it.
struct SparkplugTimeline: Sendable {
    var clock = SparkplugClock()
    var unproven = SparkplugUnproven()
    private var unchecked = SparkplugUncheckedTimes()
    /// Whether the last message was stamped before the one before it. It may be a straggler that fits `seq` by chance.
    private var mayBeStraggler = false

    init() {}

    var lastTime: Instant? { clock.earliest ?? clock.last.map(clock.corrected) }

    /// Call this for the messages in the order of `seq`.
    /// - Returns: When the message was sent; nil if that cannot be known.
    mutating func date(_ message: SparkplugMessage, among devices: SparkplugDevices, _ news: inout SparkplugNews)
        -> Instant?
    {
        let (id, former, time) = (message.device, clock, message.isPresent ? clock.time(of: message) : nil)
        mayBeStraggler = false
        if message.isPresent, let sent = message.sent {
            mayBeStraggler = message.payload.time != nil && sent < former.last ?? sent
            let (since, isNewDoubt) = clock.lastSureTime(after: former)
            let limit = since?.advanced(byMicroseconds: SparkplugClock.tolerance) ?? .distantPast
            let outdated = (isNewDoubt ? Array(devices.keys) : [id]).filter { devices[$0]?.newest ?? limit > limit }
            news.warn(.late, of: outdated, after: since)
            for id in outdated { unproven.doubt(id, after: limit) }
            if let since { unproven.prove(until: since) }
            unchecked.check(message, at: time, clock.finding(after: former), of: devices.keys, &news)
        } else if let time {
            unproven.prove(until: time)
        }
        if clock.isSuspect { news.warn(.clock, of: former.isSuspect ? [id] : devices.keys + [id]) }
        return time
    }

    /// Has the device read the message that was dated last.
    mutating func read(
        _ message: SparkplugMessage, at time: Instant?, for device: inout SparkplugDevice,
        into values: inout PayloadValues, _ now: Moment
    ) {
        let start = values.samples.count
        device.read(message, at: time, by: clock, into: &values, now)
        if message.topic.kind == .birth, let time { unproven.noteBirth(of: device, at: time) }
        let times = values.samples[start...].lazy.compactMap(\.time)
        unproven.spare(times)
        if mayBeStraggler {
            for time in Set(times).sorted() { unproven.add(time, of: device.id, digest: nil) }
        } else if message.isPresent {
            unproven.prove(device.id, before: times)
        }
    }

    /// Takes the device's repetitions that are due. The parameters are those of `SparkplugDevice.repetitions`.
    /// - Returns: Whether any is unproven.
    mutating func repeatValues(
        of device: inout SparkplugDevice, proven: Instant?, present: Instant?, isConfirmed: Bool,
        into values: inout PayloadValues, _ now: Moment
    ) -> Bool {
        let present = present.map { unproven.time(for: device, at: $0) }
        let samples = device.repetitions(proven: proven, present: present, isConfirmed: isConfirmed, now)
        values.samples += samples
        var times = Set(samples.lazy.filter { $0.series.metric != SparkplugDevice.lifeMetric }.compactMap(\.time))
        if let proven, !mayBeStraggler { times.remove(proven) }
        for time in times.sorted() { unproven.add(time, of: device.id, digest: device.valuesDigest) }
        return !times.isEmpty
    }

    /// A reader that has crashed may have stored readings after its last saved state.
    mutating func resume(after interruption: SparkplugListening.Absence?, with devices: SparkplugDevices) {
        unchecked.include(from: clock.earliest, to: interruption?.end, of: devices.keys)
    }

    // MARK: In the store

    var tree: JSONTree { ["clock": clock.tree, "unchecked": unchecked.tree, "unproven": unproven.tree] }

    init(_ tree: JSONTree?) {
        (clock, unchecked) = (SparkplugClock(tree?["clock"]), SparkplugUncheckedTimes(tree?["unchecked"]))
        unproven = SparkplugUnproven(tree?["unproven"])
    }
}
