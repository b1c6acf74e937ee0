package import Telemetry

// Pruning rules shared by all stores.

extension StoreError {
    /// The error for a caller whose `token` has been superseded.
    package static func fenced(_ token: FencingToken, newest: FencingToken) -> StoreError {
        StoreError(
            .fenced(newest: newest),
            "token \(token) may not act any more, the newest is \(newest): another node was elected since")
    }
}

extension RunTurn {
    /// Microseconds until the next run may begin; nil if it may begin now.
    ///
    /// A last run in the future means that the clock was set back, and causes no delay.
    package static func wait(since last: Instant?, now: Instant, period: Int64) -> Int64? {
        guard let last, last <= now else { return nil }
        let left = max(0, period) - now.microseconds(since: last)
        return left > 0 ? left : nil
    }
}

extension SilentDevice {
    /// The device's tombstone if it is deleted at `now`.
    package func tombstone(at now: Instant) -> Tombstone {
        Tombstone(device: device, time: lastHeard.advanced(byMicroseconds: now.microseconds(since: lastHeard) / 2))
    }
}

extension Approval {
    /// Maximum number of members, both per approval and across all approvals.
    package static let membersMax = 1_000

    /// This approval, or nil if it is empty.
    package var ifAny: Approval? { heardThrough == nil && members.isEmpty ? nil : self }
}

/// The stored form of approved members: one per line, most recently approved last.
package enum MemberLines {
    /// Skips names that contain a line break, which no member can have.
    package static func text(_ members: [String]) -> String {
        joined(members.filter { !$0.isEmpty && !$0.contains(where: \.isNewline) })
    }

    /// The members in `text`, sorted.
    package static func members(in text: String) -> [String] { lines(text).sorted() }

    /// The union of both lists. Above the limit, the oldest approvals are dropped.
    package static func adding(_ new: String, to old: String) -> String {
        let added = lines(new)
        let known = Set(added)
        return joined(lines(old).filter { !known.contains($0) } + added)
    }

    /// `text` without the members in `gone`.
    package static func removing(_ gone: [String], from text: String) -> String {
        let gone = Set(gone)
        return joined(lines(text).filter { !gone.contains($0) })
    }

    private static func lines(_ text: String) -> [String] { text.split(separator: "\n").map(String.init) }

    private static func joined(_ lines: [String]) -> String {
        lines.suffix(Approval.membersMax).joined(separator: "\n")
    }
}
