import Formats
import Telemetry

/// The span in which a former reader may have repeated an edge node's values without saving that. In microseconds.
struct SparkplugUnsaved: Sendable {
    /// A repetition so soon after a sure time is no further off than any reading may be.
    static let spanMin = 2 * SparkplugClock.tolerance
    private static let devicesMax = 10_000

    /// The time of the state that this reader is saving; nil if it is the reader's last.
    private var savedAt: Instant?
    private(set) var formerSavedAt: Instant?
    /// The devices of the state that this reader is saving, and those that the stored state surely has.
    private var saving: Set<DeviceID> = []
    private var recorded: Set<DeviceID> = []
    /// The devices that have had values, also those that have gone since.
    private(set) var seen: Set<DeviceID> = []

    /// The end of the first absence that the stored state lacks, and of the first that the state being saved lacks.
    private(set) var absence: (stored: Instant?, saving: Instant?)

    init() {}

    mutating func noteAbsence(until end: Instant) { absence = (absence.stored ?? end, absence.saving ?? end) }

    /// Whether the adopted state was not its reader's last, until `resume`.
    var isPending: Bool { formerSavedAt != nil }

    /// - Returns: The times to doubt for the known devices, if the former reader has not saved its last state.
    mutating func resume(at time: Instant, sureAt: Instant?, known: Set<DeviceID>) -> SparkplugRun? {
        guard let start = formerSavedAt.take() else { return nil }
        recorded = known
        guard time.microseconds(since: sureAt ?? .distantPast) > Self.spanMin else { return nil }
        return SparkplugRun(after: start, until: time)
    }

    mutating func meet(_ id: DeviceID) { if seen.count < Self.devicesMax { seen.insert(id) } }

    /// Whether the next reader would doubt the device's presumed values if this one crashed now.
    func isOnRecord(_ id: DeviceID) -> Bool { recorded.contains(id) }

    /// - Parameter time: Nil for the reader's last state.
    mutating func beginSave(of devices: Set<DeviceID>, at time: Instant?) {
        (savedAt, saving) = (time, time == nil ? [] : devices)
        absence.saving = nil
        // A write that seems to fail may still reach the store.
        recorded.formIntersection(saving)
    }

    mutating func endSave() { (recorded, absence.stored) = (saving, absence.saving) }

    // MARK: In the store

    var tree: JSONTree {
        [
            "since": .whole((formerSavedAt ?? savedAt)?.microseconds),
            "seen": .array(seen.map { .text($0.text) }),
        ]
    }

    init(_ tree: JSONTree?) {
        formerSavedAt = tree?["since"]?.instant
        seen = Set((tree?["seen"]?.elements ?? []).compactMap { $0.text.flatMap { DeviceID($0) } })
    }
}
