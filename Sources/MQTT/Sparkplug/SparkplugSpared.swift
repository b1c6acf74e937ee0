import Formats
import Telemetry

/// The repetitions that have got a note instead of a strike. A device's next birth, or the history that follows it, can
/// still show that a change was lost among them.
struct SparkplugSpared: Sendable {
    private struct Repetitions {
        var run: SparkplugRun
        var values: SparkplugMarks
        var rebornAt: Instant?
    }

    /// For how long after a birth the reader expects history, in microseconds.
    private static let historyTime: Int64 = 600_000_000
    private static let devicesMax = 10_000

    private var devices: [DeviceID: Repetitions] = [:]

    init() {}

    mutating func add(_ run: SparkplugRun, of id: DeviceID, values: SparkplugMarks) {
        guard !values.isEmpty, devices[id] != nil || devices.count < Self.devicesMax else { return }
        var new = Repetitions(run: run, values: values)
        if let old = devices[id], old.rebornAt == nil {
            new.run.join(old.run)
            new.values.merge(old.values) { newer, _ in newer }
        }
        devices[id] = new
    }

    mutating func inherit(_ former: Self) {
        for (id, one) in former.devices { add(one.run, of: id, values: one.values) }
    }

    /// Call this when the device has read the message into those samples.
    /// - Returns: All its spared repetitions if one was wrong, because other changes may have been lost before.
    mutating func takeRefuted(
        by message: SparkplugMessage, at time: Instant?, of device: SparkplugDevice, _ samples: ArraySlice<Sample>
    ) -> SparkplugRun? {
        guard var old = devices.removeValue(forKey: device.id) else { return nil }
        func differs(_ name: String, _ hash: UInt64) -> Bool { old.values[name]?.hash ?? hash != hash }
        for sample in samples where sample.time.map(old.run.span.contains) == true {
            if differs(sample.series.metric.text, SparkplugMark.hash(of: sample)) { return old.run }
        }
        if message.topic.kind == .birth {
            let marks = device.marks
            for (name, captured) in message.captures(sentAt: time) where captured <= old.run.last {
                if let mark = marks[name], differs(name, mark.hash) { return old.run }
            }
            old.rebornAt = old.rebornAt ?? message.receivedAt
        }
        let waited = old.rebornAt.map { message.receivedAt.microseconds(since: $0) } ?? 0
        if waited <= Self.historyTime { devices[device.id] = old }
        return nil
    }

    // MARK: In the store

    var tree: JSONTree {
        .array(
            devices.map {
                [
                    "id": .text($0.text), "run": $1.run.tree, "values": $1.values.marksTree,
                    "reborn": .whole($1.rebornAt?.microseconds),
                ]
            })
    }

    init(_ tree: JSONTree?) {
        for one in tree?.elements ?? [] {
            guard let id = one["id"]?.text.flatMap({ DeviceID($0) }), let run = SparkplugRun(one["run"]) else {
                continue
            }
            devices[id] = Repetitions(
                run: run, values: SparkplugMarks(marks: one["values"]), rebornAt: one["reborn"]?.instant)
        }
    }
}
