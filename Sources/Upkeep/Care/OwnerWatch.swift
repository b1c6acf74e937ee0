package import Ports
package import Telemetry

/// Knows the owners that give no verdicts. The next reading for one may be hours away, so it is asked for a sign of life.
package struct OwnerWatch: Sendable {
    /// Microseconds from a failed call until a sign of life counts. It outlasts the retry, which is the better test.
    private static let firstWait: Int64 = 10_000_000
    /// The same for an owner that has given a sign of life and then failed again.
    private static let laterWait: Int64 = 600_000_000

    private var dueAt: [Owner: Moment] = [:]
    /// The owners that have given a sign of life, and no verdict since.
    private var excused: Set<Owner> = []

    package init() {}

    package var unanswering: [Owner] { dueAt.keys.sorted() }

    /// The owners to ask for a sign of life.
    package func due(now: Moment) -> [Owner] { dueAt.filter { $0.value <= now }.keys.sorted() }

    package mutating func failed(_ owner: Owner, now: Moment) {
        dueAt[owner] = now.advanced(byMicroseconds: excused.contains(owner) ? Self.laterWait : Self.firstWait)
    }

    package mutating func judged(_ owner: Owner) {
        dueAt[owner] = nil
        excused.remove(owner)
    }

    package mutating func showedLife(_ owner: Owner, now: Moment) {
        guard let due = dueAt[owner], due <= now else { return }
        dueAt[owner] = nil
        excused.insert(owner)
    }

    package mutating func keep(only owners: [Owner]) {
        dueAt = dueAt.filter { owners.contains($0.key) }
        excused.formIntersection(owners)
    }
}
