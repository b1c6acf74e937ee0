package import Ports
import Telemetry

/// The members' states, as the leader found them at the start of a run.
package struct FleetReport: Hashable, Sendable {
    package struct Member: Hashable, Sendable {
        package enum State: Hashable, Sendable {
            /// The member answered. `backlog` is the age of its oldest unstored reading, in microseconds.
            case alive(backlog: Int64)
            /// The member answered but recently refused readings, as when its log is full or its disk fails.
            case refusing
            case unanswering
            case suspect
            case dead
        }

        package let name: String
        package let incarnation: UInt64
        package let state: State

        package init(name: String, incarnation: UInt64, state: State) {
            self.name = name
            self.incarnation = incarnation
            self.state = state
        }

        /// Whether the member answered.
        package var isAlive: Bool {
            switch state {
            case .alive, .refusing: true
            case .unanswering, .suspect, .dead: false
            }
        }

        /// Identifies the member's process run: its name and incarnation.
        package var life: String { "\(name) \(incarnation)" }
    }

    /// All members that have not left, including the leader.
    package let members: [Member]

    /// The number of readings in logs without a live node. Their devices are unknown.
    package let orphaned: UInt64

    /// Whether the store failed to report the orphaned readings.
    package let isOrphanedUnknown: Bool

    private var orphans: String { Self.entry(forOrphaned: orphaned) }

    /// The approval entry for orphaned readings. It covers exactly this count.
    package static func entry(forOrphaned count: UInt64) -> String { "\(count) orphaned readings" }

    /// - Parameter orphaned: nil if the store could not report the count.
    package init(members: [Member], orphaned: UInt64? = 0) {
        self.orphaned = orphaned ?? 0
        isOrphanedUnknown = orphaned == nil
        self.members = members.sorted { ($0.name, $0.incarnation) < ($1.name, $1.incarnation) }
    }

    /// The age of the oldest reading anywhere that is not stored yet.
    package var backlog: Int64 {
        members.reduce(0) { if case .alive(let backlog) = $1.state { max($0, backlog) } else { $0 } }
    }

    /// The name and incarnation of every member.
    package var lives: Set<String> { Set(members.map(\.life)) }

    /// Whether no member has restarted since the last tick. A graceful leave is no interruption, since it hands
    /// everything over.
    package func isUnbroken(since lives: Set<String>?) -> Bool {
        guard let lives else { return false }
        let present = Dictionary(members.map { ($0.name, $0.life) }) { first, _ in first }
        return lives.allSatisfy { life in
            let name = String(life[..<(life.lastIndex(of: " ") ?? life.endIndex)])
            return present[name].map { $0 == life } ?? true
        }
    }

    /// The members confirmed as gone that are alive again with the same incarnation.
    package func returned(of approved: Approval?) -> [String] {
        let alive = Set(members.filter(\.isAlive).map(\.life))
        return approved?.members.filter(alive.contains) ?? []
    }

    /// Why silence must not be counted now, or nil: a member may have received readings that it cannot report.
    package func obstacle(_ rules: PruneRules, approved: Approval?) -> Waiting? {
        let gone = Set(approved?.members ?? [])
        var reasons: [String] = []
        var dead: [String] = []
        for member in members {
            switch member.state {
            case .dead, .suspect:
                guard !gone.contains(member.life) else { continue }
                let isDead = member.state == .dead
                reasons.append("\(member.name) is \(isDead ? "dead" : "suspect")")
                if isDead { dead.append(member.life) }
            case .refusing: reasons.append("\(member.name) refuses readings (its log says why)")
            case .unanswering: reasons.append("\(member.name) does not answer")
            case .alive(let backlog) where backlog > rules.backlogMax:
                reasons.append("\(member.name) has readings that are not stored yet")
            case .alive: break
            }
        }
        if orphaned > 0, !gone.contains(orphans) {
            reasons.append("\(orphaned) readings are in logs that have no node")
            dead.append(orphans)
        }
        if isOrphanedUnknown { reasons.append("the store cannot say whether readings are in logs that have no node") }
        guard !reasons.isEmpty else { return nil }
        let way = dead.isEmpty ? "" : "; start it again, or approve that it is gone (starling prune approve)"
        return Waiting(
            reason: Self.summary(reasons, "silence does not count meanwhile" + way), approval: Approval(members: dead))
    }

    /// Maximum number of names in a reason. The rest are only counted.
    private static let namesMax = 10

    private static func summary(_ reasons: [String], _ consequence: String) -> String {
        var shown = reasons.prefix(namesMax).joined(separator: ", ")
        if reasons.count > namesMax { shown += " and \(reasons.count - namesMax) more" }
        return "\(shown): \(consequence)"
    }
}

extension Census {
    /// Whether more than half of the devices may have fallen silent together, with slow ones still only late.
    package var isUnclear: Bool { fellSilent + late > heard }

    /// Blocks pruning if over half of the recently active devices fell silent together, which suggests a network
    /// outage.
    /// - Parameter query: the query that produced this census.
    package func obstacle(_ query: CensusQuery) -> Waiting? {
        guard fellSilent > heard + late else { return nil }
        guard fellSilent - newcomers > heard + late + newcomers else {
            return Waiting(
                reason: "new devices have not shown yet how often they report: pruning resumes when they have",
                approval: Approval())
        }
        // Omit counts, so that the reason stays the same from run to run.
        return Waiting(
            reason: "more than half of the devices fell silent together: look for what they share, or approve it "
                + "(starling prune approve, POST /prune/approve)",
            approval: Approval(heardThrough: query.recent))
    }
}
