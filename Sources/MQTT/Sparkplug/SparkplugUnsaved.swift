import Formats
import Telemetry

/// The span in which a former reader may have repeated an edge node's values without saving that. In microseconds.
struct SparkplugUnsaved: Sendable {
    /// A repetition so soon after a sure time is no further off than any reading may be.
    private static let spanMin = 2 * SparkplugClock.tolerance
    /// For how long after the span a new device may be one that only the former reader knew.
    private static let patience: Int64 = 3_600_000_000
    private static let devicesMax = 10_000

    /// The time of the state that this reader is saving; nil if it is the reader's last.
    var savedAt: Instant?
    private var formerSavedAt: Instant?
    private var run: SparkplugRun?
    /// The devices for which `run` has been taken.
    private var covered: Set<DeviceID> = []
    /// The devices that have had values, also those that have gone since.
    private(set) var seen: Set<DeviceID> = []

    init() {}

    /// Whether the adopted state was not its reader's last, until `resume`.
    var isPending: Bool { formerSavedAt != nil }

    /// - Returns: The times to doubt for the known devices, if the former reader has not saved its last state.
    mutating func resume(at time: Instant, sureAt: Instant?, known: some Collection<DeviceID>) -> SparkplugRun? {
        guard let start = formerSavedAt.take(), time.microseconds(since: sureAt ?? .distantPast) > Self.spanMin,
            let new = SparkplugRun(after: start, until: time)
        else { return nil }
        if run == nil { run = new } else { run?.join(new) }
        covered = Set(known)
        return new
    }

    /// - Returns: The times to doubt, if the saved state has lacked the device.
    mutating func meet(_ id: DeviceID, at time: Instant) -> SparkplugRun? {
        if seen.count < Self.devicesMax { seen.insert(id) }
        guard let last = run?.last else { return nil }
        if time.microseconds(since: last) > Self.patience { (run, covered) = (nil, []) }
        return run != nil && covered.count < Self.devicesMax && covered.insert(id).inserted ? run : nil
    }

    // MARK: In the store

    var tree: JSONTree {
        [
            "since": .whole((formerSavedAt ?? savedAt)?.microseconds), "run": run?.tree,
            "covered": .array(covered.map { .text($0.text) }), "seen": .array(seen.map { .text($0.text) }),
        ]
    }

    init(_ tree: JSONTree?) {
        (formerSavedAt, run) = (tree?["since"]?.instant, SparkplugRun(tree?["run"]))
        func read(_ key: String) -> Set<DeviceID> {
            Set((tree?[key]?.elements ?? []).compactMap { $0.text.flatMap { DeviceID($0) } })
        }
        (covered, seen) = (read("covered"), read("seen"))
    }
}
