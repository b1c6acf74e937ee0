package import Telemetry

/// Slows the guessing of passwords. After a few tries at one name, each further one must wait twice as long.
///
/// Unknown names count too, so the answers do not tell which names exist.
package struct GuessBrake: Sendable {
    private var tries: [String: (count: Int, last: Moment)] = [:]

    package static let freeTries = 5
    /// In microseconds. The longest wait is short, because a stranger's guesses make the real person wait too.
    private static let waitMin: Int64 = 1_000_000
    package static let waitMax: Int64 = 60_000_000
    private static let forgottenAfter: Int64 = 3_600_000_000
    /// At this many names, the one with the fewest tries is forgotten.
    private static let namesMax = 2_000

    package init() {}

    /// Counts a try, unless it must wait.
    /// - Returns: The microseconds left to wait; nil if the password may be checked now.
    package mutating func begin(_ name: String, now: Moment) -> Int64? {
        let old = tries[name].flatMap { now.microseconds(since: $0.last) < Self.forgottenAfter ? $0 : nil }
        if let old, old.count >= Self.freeTries {
            let wait = min(Self.waitMax, Self.waitMin << min(old.count - Self.freeTries, 16))
            if case let left = wait - now.microseconds(since: old.last), left > 0 { return left }
        }
        if tries.count >= Self.namesMax, tries[name] == nil, let least = tries.min(by: { $0.value < $1.value }) {
            tries[least.key] = nil
        }
        tries[name] = ((old?.count ?? 0) + 1, now)
        return nil
    }

    /// Call this when the right password was given.
    package mutating func forget(_ name: String) { tries[name] = nil }
}
