/// Why an alarm has ended. Of two answers the greater counts. Raw values are stored and on the wire: never renumber.
package enum Ending: UInt8, Comparable, CaseIterable, Sendable {
    case recovered = 0
    /// Starling takes the behaviour as usual now.
    case learned = 1
    /// A person has called it normal, or has consented to a loss.
    case accepted = 2
    /// Nothing looks for the fault any more.
    case unwatched = 3
    case deleted = 4
    /// The value has gone on to break a limit on the other side.
    case swung = 5

    /// The value of `ended_because`.
    package var name: String {
        switch self {
        case .recovered: "recovered"
        case .learned: "learned"
        case .accepted: "accepted"
        case .unwatched: "unwatched"
        case .deleted: "deleted"
        case .swung: "swung"
        }
    }

    /// What a record says of the end; nil for a recovery, which needs no remark.
    package func remark(in say: Language) -> String? {
        switch self {
        case .recovered: nil
        case .learned: say("learned as usual")
        case .accepted: say("accepted by a person")
        case .unwatched: say("no longer watched")
        case .deleted: say("readings deleted")
        case .swung: say("beyond the opposite limit")
        }
    }

    package static func < (lhs: Self, rhs: Self) -> Bool { lhs.rawValue < rhs.rawValue }
}
