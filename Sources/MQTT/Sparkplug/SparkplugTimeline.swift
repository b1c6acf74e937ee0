import Formats
import Ports
import Telemetry

/// Gives times to one edge node's readings, and finds what each message shows about the readings before it.
struct SparkplugTimeline: Sendable {
    var clock = SparkplugClock()
    var unproven = SparkplugUnproven()
    var unsaved = SparkplugUnsaved()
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
        if message.topic.kind == .data { unproven.noteChange(of: id) }
        if message.isPresent, let sent = message.sent {
            mayBeStraggler = message.payload.time != nil && sent < former.last ?? sent
            let (since, isNewDoubt) = clock.lastSureTime(after: former)
            let limit = since?.advanced(byMicroseconds: SparkplugClock.tolerance) ?? .distantPast
            let outdated = (isNewDoubt ? Array(devices.keys) : [id]).filter { devices[$0]?.newest ?? limit > limit }
            news.warn(.late, of: outdated, after: since)
            // A stamp that is good enough for the change also shows until when the old values held.
            let stamp = former.corrected(sent)
            let held = time == stamp ? stamp.advanced(byMicroseconds: SparkplugClock.tolerance) : limit
            unproven.doubt(id, after: held, fault: stamp)
            if let since { unproven.prove(until: since) }
            unchecked.check(
                message, at: time, clock.finding(after: former), of: devices.keys, withValues: unsaved.seen, &news)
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
        if device.hasMetrics || device.lacksBirth, let run = unsaved.meet(device.id, at: message.receivedAt) {
            unproven.add(run, of: device.id, digest: nil)
            unproven.doubt(device.id)
        }
        guard mayBeStraggler else { return }
        for time in Set(values.samples[start...].compactMap(\.time)).sorted() {
            unproven.add(SparkplugRun(at: time), of: device.id, digest: nil)
        }
    }

    /// Call this when `seq` shows that messages are lost.
    /// - Parameters:
    ///   - isSingle: Whether only one is. It cannot have changed a value and changed it back.
    ///   - isExplained: Whether the reader has just been away. Otherwise the loss can be of any age.
    mutating func noteGap(isSingle: Bool, isExplained: Bool) {
        unproven.noteChange(of: nil)
        unproven.doubtAll(fault: isExplained ? .distantFuture : .distantPast, unlessReborn: isSingle)
    }

    /// Takes the device's repetitions that are due. The parameters are those of `SparkplugDevice.repetitions`.
    /// - Returns: Whether any is unproven.
    mutating func repeatValues(
        of device: inout SparkplugDevice, proven: Instant?, present: Instant?, isConfirmed: Bool,
        into values: inout PayloadValues, _ now: Moment
    ) -> Bool {
        let samples = device.repetitions(proven: proven, present: present, isConfirmed: isConfirmed, now)
        values.samples += samples
        var times = Set(samples.lazy.filter { $0.series.metric != SparkplugDevice.lifeMetric }.compactMap(\.time))
        if let proven, !mayBeStraggler { times.remove(proven) }
        for time in times.sorted() { unproven.add(SparkplugRun(at: time), of: device.id, digest: device.valuesDigest) }
        return !times.isEmpty
    }

    /// A reader that has crashed may have stored readings after its last saved state.
    /// - Returns: The devices that have gone, but may have come back to that reader.
    mutating func resume(_ listening: SparkplugListening, with devices: SparkplugDevices) -> Set<DeviceID> {
        let gone = unsaved.isPending ? unsaved.seen.subtracting(devices.keys) : []
        if !devices.isEmpty || !gone.isEmpty {
            unchecked.include(from: clock.earliest, to: listening.interruption?.end, of: devices.keys)
        }
        let known = devices.filter { $0.value.hasMetrics }
        if let run = unsaved.resume(at: listening.connectedAt, sureAt: clock.earliest, known: known.keys) {
            for (id, device) in known { unproven.add(run, of: id, digest: device.valuesDigest) }
        }
        return gone
    }

    // MARK: In the journal

    var hasCorrections: Bool { unproven.hasDoubts || unchecked.hasNotes }

    mutating func collect(into corrections: inout [SparkplugCorrection], limit: Int, _ now: Moment) {
        unproven.collect(into: &corrections, limit: limit, now)
        unchecked.collect(into: &corrections, limit: limit)
    }

    mutating func settle(_ correction: SparkplugCorrection) {
        if correction.kind == .strike { unproven.settle(correction) } else { unchecked.settle(correction) }
    }

    // MARK: In the store

    var tree: JSONTree {
        ["clock": clock.tree, "unchecked": unchecked.tree, "unproven": unproven.tree, "unsaved": unsaved.tree]
    }

    init(_ tree: JSONTree?) {
        (clock, unchecked) = (SparkplugClock(tree?["clock"]), SparkplugUncheckedTimes(tree?["unchecked"]))
        (unproven, unsaved) = (SparkplugUnproven(tree?["unproven"]), SparkplugUnsaved(tree?["unsaved"]))
    }
}
