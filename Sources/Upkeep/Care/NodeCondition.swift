package import Core
package import Ports
package import Telemetry

/// What a node knows of its log, its store and its members, and the troubles that this amounts to.
package struct NodeCondition: Sendable {
    package let node: String
    /// Why the log accepts nothing until the next start.
    package var logFailure: String?
    package var isLogFull = false
    /// Why the last call of the store failed.
    package var storeFailure: StoreError?
    /// Whether readings have waited for the store for seconds, and none was stored.
    package var isStalled = false
    /// Whether readings have waited for this node's own verdicts for too long.
    package var isScoringStalled = false
    package var storeTroubles: [StoreTrouble] = []
    /// Whether the store is a file on a disk that the node watches, and whether such a disk has refused a write.
    package var isStoreLocal = false
    package var isDiskRefusing = false
    package var deadMembers: [String] = []
    /// The members in the ring that did not answer their last call for verdicts.
    package var unansweringOwners: [String] = []
    /// The address of a seed that has another cluster key.
    package var strangeSeed: String?
    /// This node's `--copies`, while no peer keeps the copy that it wants.
    package var unmetPolicy: CopyPolicy?

    /// Each outlasts a restart of what it concerns. With the time to notice and to send, an alarm takes under two minutes.
    package static let storePatience: Int64 = 40_000_000
    package static let memberPatience: Int64 = 60_000_000
    /// For readings that are on one disk or on none. It outlasts a takeover.
    private static let copiesPatience: Int64 = 10_000_000
    private static let scoringPatience: Int64 = 20_000_000

    package init(node: String) {
        self.node = node
    }

    package var troubles: [Trouble] {
        let log = logFailure.map {
            Trouble(
                .disk, of: node + " log", .high, haltsWork: true,
                "Node \(node) accepts no readings: \($0.withoutFullStop)")
        }
        return [log, scoring, store, copies].compactMap(\.self) + members
    }

    private var scoring: Trouble? {
        guard isScoringStalled else { return nil }
        return Trouble(
            .scoring, of: node, .high, after: Self.scoringPatience, haltsWork: true,
            "Node \(node) does not keep up with judging its readings, so alarms come late. "
                + "Check the load and the memory of its machine, and restart the node if this lasts")
    }

    private var store: Trouble? {
        if let damage = storeTroubles.first(where: { $0.cause == .damage })?.advice
            ?? storeFailure.flatMap({ $0.cause == .damage ? $0.message : nil })
        {
            return Trouble(.store, of: "damage", .high, haltsWork: true, "The store is damaged: \(damage)")
        }
        // Readings without a verdict do not reach the store, however well it works.
        guard storeFailure != nil || (isStalled && !isScoringStalled), !(isStoreLocal && isDiskRefusing) else {
            return nil
        }
        let effect: Wording =
            isLogFull
            ? "The ingest log of node \(node) is full, so it refuses readings"
            : "Readings wait on the nodes' disks, and limits are still judged"
        let priority: AlarmPriority = isLogFull ? .high : .medium
        guard storeFailure?.cause != .diskFull else {
            return Trouble(
                .disk, of: "database", priority, after: Self.storePatience, haltsWork: true,
                "The disk of the database server is full. \(effect). Make room there")
        }
        let reason: Wording =
            storeFailure.map { "\($0.message)" } ?? "it takes no readings; look at the database server and its disk"
        return Trouble(
            .store, priority, after: Self.storePatience, haltsWork: true,
            "The store does not answer. \(effect). The cause: \(apart: reason)")
    }

    private var copies: Trouble? {
        guard let unmetPolicy else { return nil }
        let advice: Wording =
            "Check that another node runs, has room on its disk, and can be reached by TCP on its gossip port"
        guard unmetPolicy != .two else {
            return Trouble(
                .copies, of: node, .high, after: Self.copiesPatience, haltsWork: true,
                "Node \(node) refuses readings, because --copies is 2 and no other node keeps the second copy. \(advice)"
            )
        }
        // While the store keeps up, readings are on one disk for a fraction of a second.
        return Trouble(
            .copies, of: node, .medium,
            after: storeFailure != nil || isStalled ? Self.copiesPatience : Self.storePatience,
            "No other node keeps a copy of what node \(node) accepts, so readings are lost if its disk fails. \(advice)"
        )
    }

    package static func trouble(ofLosing count: UInt64) -> Trouble {
        Trouble(
            .copies, .high, after: copiesPatience,
            "Accepted readings are lost, at least \(count): neither the store nor a running node has them. "
                + "If a stopped node's data folder still exists, start that node or run 'starling drain' on it. "
                + "Otherwise run 'starling prune approve' to end this alarm")
    }

    private var members: [Trouble] {
        let dead = deadMembers.map {
            Trouble(
                .member, of: $0, .medium, after: Self.memberPatience,
                "Node \($0) is down. The others have taken over, but devices that send only to it cannot deliver. "
                    + "Start it again; if it is gone for good, run 'starling prune approve' and mark this alarm as seen"
            )
        }
        let unanswering = unansweringOwners.map {
            Trouble(
                .member, of: $0, .medium, after: Self.memberPatience, haltsWork: true,
                "Node \($0) does not answer node \(node), so readings of its devices are stored without a verdict. "
                    + "Check that it is not overloaded, and that its gossip port is open for TCP too")
        }
        let strange = strangeSeed.map {
            Trouble(
                .member, .medium, after: Self.memberPatience,
                "The node at \($0) has another cluster key than node \(node), so they do not work together. "
                    + "Give all nodes the same --cluster-key")
        }
        return dead + unanswering + [strange].compactMap(\.self)
    }

    /// - Parameters:
    ///   - deaf: The nodes that did not take the last samples of their groups of peers.
    ///   - isBehind: Whether this node has left samples out.
    package static func troubles(ofComparingOn node: String, deaf: Set<String>, isBehind: Bool) -> [Trouble] {
        let own: Wording = "Node \(node) gets more readings than it can compare with their peers. Add a node"
        let others: [(String, Wording)] = deaf.sorted().map {
            (
                $0,
                "Node \($0) does not compare its groups of peers, so a weak member may go unnoticed. Restart it"
            )
        }
        return (others + (isBehind ? [(node, own)] : [])).map {
            Trouble(.member, of: $0 + " peers", .medium, after: memberPatience, $1)
        }
    }

    private static let namedMax = 10
    private static let deletionPatience: Int64 = 10_000_000

    /// The warnings of deletions. Devices that were last heard on the same day share one.
    package static func warnings(ofDeleting devices: [SilentDevice], names: NameCatalogue, clock: LocalClock)
        -> [Trouble]
    {
        Dictionary(grouping: devices) { clock.date(of: $0.lastHeard) }.sorted { $0.key < $1.key }.map { day, devices in
            let named = devices.prefix(namedMax).map { names[$0.device].name ?? $0.device.text }
            let more = devices.count > named.count ? " and \(devices.count - named.count) more" : ""
            return Trouble(
                .store, of: "deletion " + day, .medium, after: deletionPatience,
                "Because of --delete-after, devices that have been silent since \(day) will be deleted with their history "
                    + "within a day. To keep one, run 'starling prune refuse --device ID'. They are "
                    + "\(named.joined(separator: ", ") + more)")
        }
    }
}

extension String {
    fileprivate var withoutFullStop: String { last == "." ? String(dropLast()) : self }
}
