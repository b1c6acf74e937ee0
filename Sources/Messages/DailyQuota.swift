import Formats
import Telemetry

/// What is left of the day's messages at an ntfy server. The server counts them for all topics and nodes of a sender.
package struct DailyQuota: Hashable, Sendable {
    private let limit: Int
    private let remaining: Int

    /// One message in so many is kept for new high alarms, up to `reserveMax`. Reminders leave twice as many.
    private static let reservedOneIn = 5
    private static let reserveMax = 200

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
