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
    @Indirect package var finding: Finding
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
    private static let translationBytesMax = 1_800
    private static let subjectBytesMax = 100

    /// The end of a name, which fits into a key.
    package static func subject(naming name: String) -> String {
        String(decoding: name.utf8.suffix(subjectBytesMax).drop(while: UTF8.isContinuation), as: UTF8.self)
    }

    package var words: String { finding.reason }

    /// - Parameter translations: nil if a released node has worded it.
    package init(key: Metric, _ priority: AlarmPriority, _ words: String, translations: [Language: String]? = nil) {
        (self.key, self.priority) = (key, priority)
        finding = Finding(
            phrase: Self.cut(words, to: Self.wordsBytesMax),
            translations: translations?.mapValues { Self.cut($0, to: Self.translationBytesMax) })
    }

    private static func cut(_ text: String, to bytesMax: Int) -> String {
        text.utf8.count > bytesMax ? String(decoding: text.utf8.prefix(bytesMax - 6), as: UTF8.self) + "…" : text
    }

    package init(
        _ part: Part, of subject: String? = nil, _ priority: AlarmPriority, after patience: Int64 = 0,
        haltsWork: Bool = false, _ words: Wording
    ) {
        let others = Language.allCases.filter { $0 != .english }.map { ($0, words.text(in: $0)) }
        self.init(
            key: Metric(unchecked: part.rawValue + (subject.map { "[\($0)]" } ?? "")), priority,
            words.text(in: .english), translations: Dictionary(uniqueKeysWithValues: others))
        (self.patience, self.haltsWork) = (patience, haltsWork)
    }
}

/// A part of a node that `Node` does not know, and that can be in trouble. The node asks it every second.
package protocol TroubleSource: Sendable {
    /// Performs no I/O.
    func troubles(at time: Instant) -> [Trouble]
}
