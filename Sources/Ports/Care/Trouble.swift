package import Telemetry

/// Something that is wrong with Starling itself, as one node sees it (docs/develop/decisions/0044).
package struct Trouble: Hashable, Sendable {
    /// The `what` of a system alarm. Raw values are in the API and the store: never rename.
    package enum Part: String, Sendable, CaseIterable {
        case disk, store, member, broker, receiver, clock, series, certificate, backup, copies, modbus, scoring
        case protection
    }

    /// The part and what it concerns: `member[n1]`, `broker`. Troubles with one key are one alarm, whoever sees them.
    package let key: Metric
    package let priority: AlarmPriority
    /// What is wrong and what to do, without a full stop at the end.
    package let words: String
    /// For how long the trouble must last until it is an alarm, in microseconds.
    package var patience: Int64 = 0
    /// Whether readings are not accepted, judged or stored meanwhile. The heartbeat then stops.
    package var haltsWork = false
    /// Since when it has had this priority. `TroubleWatch` sets it unless the observer has.
    package var since: Instant?
    /// Whether it has outlasted its patience. Until then it keeps an alarm open, but raises none.
    package var isConfirmed = false

    /// The first word in the subject of data that is gone. No observation shows such a trouble to be over, so a person must see it.
    package static let loss = "loss"
    package static let wordsBytesMax = 900
    private static let subjectBytesMax = 100

    /// The end of a name, which fits into a key.
    package static func subject(naming name: String) -> String {
        String(decoding: name.utf8.suffix(subjectBytesMax).drop(while: UTF8.isContinuation), as: UTF8.self)
    }

    package init(key: Metric, _ priority: AlarmPriority, _ words: String) {
        (self.key, self.priority) = (key, priority)
        let isLong = words.utf8.count > Self.wordsBytesMax
        self.words = isLong ? String(decoding: words.utf8.prefix(Self.wordsBytesMax - 6), as: UTF8.self) + "…" : words
    }

    package init(
        _ part: Part, of subject: String? = nil, _ priority: AlarmPriority, after patience: Int64 = 0,
        haltsWork: Bool = false, _ words: String
    ) {
        self.init(key: Metric(unchecked: part.rawValue + (subject.map { "[\($0)]" } ?? "")), priority, words)
        (self.patience, self.haltsWork) = (patience, haltsWork)
    }
}

/// A part of a node that `Node` does not know, and that can be in trouble. The node asks it every second.
package protocol TroubleSource: Sendable {
    /// Performs no I/O.
    func troubles(at time: Instant) -> [Trouble]
}
