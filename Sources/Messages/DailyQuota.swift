import Formats
package import Telemetry

/// What is left of the day's messages at an ntfy server. The server counts them for all topics and nodes of a sender.
package struct DailyQuota: Hashable, Sendable, Codable {
    fileprivate let limit: Int
    fileprivate let remaining: Int

    /// One message in so many is kept for new high alarms, up to `reserveMax`. Reminders leave twice as many.
    private static let reservedOneIn = 5
    private static let reserveMax = 200

    fileprivate init(limit: Int, remaining: Int) { (self.limit, self.remaining) = (limit, remaining) }

    /// - Returns: nil unless the answer states a quota.
    package init?(answer: [UInt8]) {
        guard let tree = JSONTree(parsing: answer[...]), case .number(let all) = tree[path: ["limits", "messages"]],
            case .number(let left) = tree[path: ["stats", "messages_remaining"]], let limit = Int(exactly: all),
            let remaining = Int(exactly: left), limit > 0
        else { return nil }
        (self.limit, self.remaining) = (limit, remaining)
    }

    /// - Returns: nil if the service tells no quota, or the message may use all of it.
    package static func request(to address: ReceiverAddress, before message: AlertMessage) -> ReceiverRequest? {
        guard case .ntfy = address.form, reserves(leftBy: message) > 0 else { return nil }
        let root = address.url.prefix { $0 != "?" }
        return ReceiverRequest(url: "\(root)v1/account\(address.url.dropFirst(root.count))", contentType: nil, body: [])
    }

    /// Why the message must wait; nil if it may go.
    package func objection(to message: AlertMessage) -> String? {
        let kept = Self.reserves(leftBy: message) * min(limit / Self.reservedOneIn, Self.reserveMax)
        guard kept > 0, remaining <= kept else { return nil }
        return "the last \(remaining) of today's \(limit) messages are kept for more urgent news; "
            + "wait until midnight UTC, or raise the quota"
    }

    private static func reserves(leftBy message: AlertMessage) -> Int {
        if message["occasion"] == "reminder" { return 2 }
        return message.kind == AlertMessage.testKind || (message.priority == .high && message.end == nil) ? 0 : 1
    }
}

/// A node's own count, for when a server does not tell its quota. It goes on from the server's last answer.
package struct QuotaCount: Hashable, Sendable, Codable {
    private struct Entry: Hashable, Codable {
        let quota: DailyQuota
        let day: Int64
    }

    private static let serversMax = 100
    private static let dayLength: Int64 = 86_400_000_000
    /// The quotas without a paid plan, by host.
    private static let usualLimits = ["ntfy.sh": 250]

    private var entries: [String: Entry] = [:]

    package init() {}

    package func quota(of address: ReceiverAddress, at time: Instant) -> DailyQuota? {
        guard case .ntfy = address.form else { return nil }
        let known = entries[address.label]
        if known?.day == time.microseconds / Self.dayLength { return known?.quota }
        let host = address.label.lowercased().split { $0 == ":" || $0 == "/" }.dropFirst().first ?? ""
        return (known?.quota.limit ?? Self.usualLimits[String(host)]).map { DailyQuota(limit: $0, remaining: $0) }
    }

    package mutating func take(_ quota: DailyQuota, of address: ReceiverAddress, at time: Instant) {
        entries[address.label] = Entry(quota: quota, day: time.microseconds / Self.dayLength)
        if entries.count > Self.serversMax, let oldest = entries.min(by: { $0.value.day < $1.value.day }) {
            entries[oldest.key] = nil
        }
    }

    package mutating func countMessage(to address: ReceiverAddress, at time: Instant) {
        guard let old = quota(of: address, at: time), old.remaining > 0 else { return }
        take(DailyQuota(limit: old.limit, remaining: old.remaining - 1), of: address, at: time)
    }
}
