import Ports
import Telemetry

/// A reader's part of the `RecordStore`: what it has read, and what it has yet to write.
struct Records: Sendable {
    static let configScope = "config"
    static let sleeperScope = "sleeper"
    /// Maximum number of records in one write.
    private static let writtenMax = 200

    /// When the last successful read began.
    var loadedAt = Moment(microseconds: .min)
    /// The filters of the session, as stored once `unsaved` is written.
    private(set) var filters: Set<String> = []
    private(set) var unsaved: [SourceRecord.Key: String] = [:]

    mutating func note(filters held: Set<String>, of clientID: String) {
        for filter in held.symmetricDifference(filters) {
            unsaved[SourceRecord.Key(scope: clientID, topic: filter)] = held.contains(filter) ? "held" : ""
        }
        filters = held
    }

    mutating func note(_ texts: [String: String], in scope: String) {
        for (topic, text) in texts { unsaved[SourceRecord.Key(scope: scope, topic: topic)] = text }
    }

    mutating func note(sleepers: [DeviceID: Bool]) {
        for (device, sleeps) in sleepers {
            unsaved[SourceRecord.Key(scope: Self.sleeperScope, topic: device.text)] = sleeps ? "sleeps" : ""
        }
    }

    mutating func note(stored: Set<String>) { filters.formUnion(stored) }

    var nextWrite: [SourceRecord.Key: String] {
        Dictionary(unsaved.prefix(Self.writtenMax).map { ($0.key, $0.value) }) { first, _ in first }
    }

    mutating func noteWritten(_ written: [SourceRecord.Key: String]) {
        for (key, value) in written where unsaved[key] == value { unsaved[key] = nil }
    }
}
