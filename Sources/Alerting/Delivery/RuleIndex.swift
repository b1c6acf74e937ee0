import Ports
import Telemetry

/// The rules by receiver, with what would otherwise be worked out for each pair of an alarm and a receiver.
struct RuleIndex: Hashable, Sendable {
    /// Some rules of one receiver.
    struct Rules: Hashable, Sendable {
        let all: [AlertRule]
        let hasHours: Bool
        let hasWait: Bool
        /// The rule that keeps slight alarms for the digest, and then the minutes of the week at which one is due.
        let lowInDigest: AlertRule?
        let digestMinutes: [Int]

        init(_ all: [AlertRule]) {
            (self.all, hasHours, hasWait) = (all, all.contains { $0.hours != .always }, all.contains { $0.isWait })
            lowInDigest = all.first { $0.condition == .lowInDigest }
            digestMinutes = lowInDigest == nil ? [] : CollectedDigest.minutes(under: all)
        }
    }

    /// The selectors that name devices.
    let selectors: [Selector]
    private let named: [String: Rules]
    private let common: Rules

    init(_ rules: [AlertRule]) {
        selectors = rules.compactMap(\.selector).filter { $0.devices != nil }
        let shared = rules.indices.filter { rules[$0].receiver == nil }
        common = Rules(shared.map { rules[$0] })
        named = Dictionary(grouping: rules.indices.filter { rules[$0].receiver != nil }) { rules[$0].receiver ?? "" }
            .mapValues { Rules(($0 + shared).sorted().map { rules[$0] }) }
    }

    subscript(target: AlertTarget) -> Rules { named[target.name] ?? common }
}
