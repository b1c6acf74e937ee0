import Formats
import Telemetry

/// The absences that may have hidden a device's birth. Decides which of them to blame if its next birth differs.
struct SparkplugAbsences: Sendable {
    private struct Absence {
        /// From the message before the absence to the one after it.
        let unheard: SparkplugRun
        /// The times of the readings up to the next absence.
        var readings: SparkplugRun?
        /// Those of them that the next reader may be unable to load or infer.
        var unsaved: SparkplugRun?
        var hasHiddenSession = false
    }

    /// How many microseconds of readings a difference strikes by itself. A later one is likely an ordinary change.
    private static let suspicionMax: Int64 = 3_600_000_000
    /// Beyond this number, the readings of the second absence count towards the first.
    private static let countMax = 16

    private var all: [Absence] = []
    /// The `bdSeq` from before the last absence, while only that absence could explain another one.
    private var session: UInt64?

    init() {}

    var readings: SparkplugRun? { all.map(\.readings).reduce(nil, SparkplugRun.joined) }

    mutating func add(_ unheard: SparkplugRun, session: UInt64?) {
        if all.count >= Self.countMax {
            let second = all.remove(at: 1)
            all[0].readings = SparkplugRun.joined(all[0].readings, second.readings)
            all[0].unsaved = SparkplugRun.joined(all[0].unsaved, second.unsaved)
        }
        all.append(Absence(unheard: unheard))
        self.session = session
    }

    mutating func include(_ run: SparkplugRun) {
        guard let last = all.indices.last else { return }
        all[last].readings = SparkplugRun.joined(all[last].readings, run)
        all[last].unsaved = SparkplugRun.joined(all[last].unsaved, run)
    }

    mutating func markSaved() { for index in all.indices { all[index].unsaved = nil } }

    /// Keeps only the unsaved readings of the absences that a message has ended before that time.
    mutating func forgetSaved(before time: Instant) {
        for index in all.indices where all[index].unheard.last < time { all[index].readings = all[index].unsaved }
    }

    /// Call this when data shows that a birth was missed.
    mutating func blameLast() {
        guard let last = all.indices.last else { return }
        (all[last].hasHiddenSession, session) = (true, nil)
    }

    /// - Parameter message: The edge node's birth or death; nil if one may have been lost.
    mutating func endSession(with message: SparkplugMessage?) {
        guard let old = session.take(), let message, let new = message.session, let last = all.indices.last else {
            return
        }
        // A birth can overtake the will before it, and a sender that restarts may count from 0 again.
        let expected = message.beginsSession ? [old, old &+ 1, 0] : [old]
        all[last].hasHiddenSession = !expected.contains(new)
    }

    /// The readings since the first absence that is recent, or that is known to have hidden something.
    /// - Parameter changes: When the values were captured that no data has reported.
    func blamedReadings(changes: [Instant]) -> SparkplugRun? {
        guard let end = readings?.last else { return nil }
        let first = all.firstIndex {
            end.microseconds(since: $0.unheard.last) <= Self.suspicionMax || $0.hasHiddenSession
                || changes.contains(where: $0.unheard.span.contains)
        }
        return first.flatMap { all[$0...].map(\.readings).reduce(nil, SparkplugRun.joined) }
    }

    // MARK: In the store

    var tree: JSONTree {
        let list = all.map { one -> JSONTree in
            ["unheard": one.unheard.tree, "readings": one.readings?.tree, "hidden": .boolean(one.hasHiddenSession)]
        }
        return ["all": .array(list), "bdSeq": .whole(session)]
    }

    init(_ tree: JSONTree?) {
        session = tree?["bdSeq"]?.bits
        for one in tree?["all"]?.elements ?? [] {
            guard let unheard = SparkplugRun(one["unheard"]) else { continue }
            let isHidden = one["hidden"] == .boolean(true)
            all.append(Absence(unheard: unheard, readings: SparkplugRun(one["readings"]), hasHiddenSession: isHidden))
        }
    }
}
