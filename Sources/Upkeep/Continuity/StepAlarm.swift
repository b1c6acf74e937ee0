package import Ports
package import Telemetry

/// The one alarm of a step back. Every node words it alike, from what all nodes have found.
package struct StepAlarm: Hashable, Sendable {
    /// Running nodes notice a step within so many microseconds of each other.
    static let sameWithin: Int64 = 30_000_000
    /// Nodes that notice a step at the same moment need this time to see each other's marks.
    package static let patience: Int64 = 3_000_000

    package private(set) var step: StepBack

    /// - Parameter others: the steps in the other nodes' marks.
    package init(_ own: StepBack, others: [StepBack]) {
        step = own
        for other in others where Self.earliest(own) < other.noticed && Self.earliest(other) < own.noticed {
            (step.from, step.to) = (min(step.from, other.from), max(step.to, other.to))
            (step.noticed, step.lost) = (min(step.noticed, other.noticed), step.lost &+ other.lost)
            if other.hasRepeatedDeletions { step.hasRepeatedDeletions = true }
        }
    }

    /// A node that returns with a further loss does not join an old alarm, because no receiver would hear of that.
    private static func earliest(_ step: StepBack) -> Instant {
        guard step.lost > 0 || step.hasRepeatedDeletions || step.after == .epoch else { return step.after }
        return max(step.after, step.noticed.advanced(byMicroseconds: -sameWithin))
    }

    package func trouble(clock: LocalClock) -> Trouble {
        let end = clock.minute(of: step.to.advanced(byMicroseconds: 60_000_000))
        let start: Wording = step.from == .epoch ? "the time of that state" : "\(clock.minute(of: step.from))"
        var words: Wording =
            "The store has gone back to an earlier state, as after a failover or a restored backup. "
            + "Notes, strikes and seen marks on alarms may be gone if they were "
            + "made between \(apart: start) and \(end): check them and enter them again. "
            + "The nodes repeat settings and deletions and store the readings in their logs again; a stopped node does so when it starts. "
        if step.lost > 0 {
            words = words + "The store has lost \(step.lost) readings of that span which no log holds. "
            words = words + "Import them again if their source still has them. "
        }
        if step.hasRepeatedDeletions {
            words = words + "The audit lists the repeated deletions. "
            words = words + "If you have sent or imported readings in place of the deleted ones, send them once more. "
        }
        return Trouble(
            .store, of: "\(Trouble.loss) \(step.noticed)", .high, after: Self.patience,
            words + "Mark this alarm as seen to end it")
    }
}
