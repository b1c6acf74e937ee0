package import Ports
package import Telemetry

/// Decides which reply topics the alerting node reads next, and which replies count (docs/develop/decisions/0080).
package struct ReplyRounds: Sendable {
    /// For each receiver, for how many more rounds it is read.
    private var awaited: [String: Int] = [:]
    private var readAt: [String: Int] = [:]
    private var roundsCount = 0
    private var handled: Set<String> = []
    private let since: Instant

    /// An alarm may end between a reply and the next look.
    private static let lingerRounds = 2
    private static let handledMax = 100_000

    /// - Parameter since: When this node began to read.
    package init(since: Instant) { self.since = since }

    /// - Parameter unseen: The ids of the receivers that have the start of an alarm which nobody has seen.
    /// - Returns: The ids of those to read, the longest unread first.
    package mutating func next(unseen: Set<String>) -> [String] {
        roundsCount += 1
        awaited = awaited.filter { $0.value > 0 }.merging(unseen.map { ($0, Self.lingerRounds) }) { $1 }
        readAt = readAt.filter { awaited[$0.key] != nil }
        return awaited.keys.sorted { (readAt[$0] ?? 0, $0) < (readAt[$1] ?? 0, $1) }
    }

    package mutating func note(read receivers: [String]) {
        for id in receivers { (readAt[id], awaited[id]) = (roundsCount, awaited[id].map { $0 - 1 }) }
    }

    package func isNew(reply id: String) -> Bool { !handled.contains(id) }

    package mutating func note(handled id: String) {
        if handled.count >= Self.handledMax { handled = [] }
        handled.insert(id)
    }

    /// A server keeps a reply for hours. It counts for nothing that has happened since, and an earlier sender may have taken it.
    package func acknowledges(_ link: SeenLink, sentAt time: Instant, _ alarm: Alarm) -> Bool {
        let alert = alarm.alert
        let earliest = time < since ? time.advanced(byMicroseconds: -Alert.aheadMax) : time
        return !link.concernsOthers && alert.priority <= link.priority && !link.isOutdated(by: alert)
            && alert.through <= time.advanced(byMicroseconds: Alert.aheadMax)
            && !alarm.history.contains { !$0.kind.isOfShelving && $0.remark.at >= earliest }
    }
}
