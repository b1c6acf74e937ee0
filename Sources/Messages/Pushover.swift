import Formats
import Telemetry

/// A message to Pushover. The limits are those of https://pushover.net/api, which counts characters and so allows more.
struct PushoverMessage {
    static let urlBytesMax = 512
    /// Leaves room for the details within `messageBytesMax`.
    static let sentenceBytesMax = 880
    private static let messageBytesMax = 1_024
    private static let titleBytesMax = 250

    let message: AlertMessage

    func body(token: String, user: String) -> [UInt8] {
        // A link that is cut leads nowhere.
        let button = message.buttons.last { $0.url.utf8.count <= Self.urlBytesMax }
        var text = message.sentence.cut(toBytes: Self.sentenceBytesMax) + "\n" + message.details
        for other in message.buttons.reversed() where other.url != button?.url {
            let longer = "\(text)\n\(other.label): \(other.url)"
            if longer.utf8.count <= Self.messageBytesMax { text = longer }
        }
        let fields = [
            ("token", token), ("user", user), ("title", message.pushTitle.cut(toBytes: Self.titleBytesMax)),
            ("message", text.cut(toBytes: Self.messageBytesMax)), ("priority", "\(priority)"),
        ]
        return ReceiverRequest.body(ofForm: fields + (button.map { [("url", $0.url), ("url_title", $0.label)] } ?? []))
    }

    /// -1 makes no sound, and 1 sounds even in the user's quiet hours.
    private var priority: Int { message.end != nil || message.isBulletin ? -1 : message.priority == .high ? 1 : 0 }
}

/// What Pushover's answer says of a message.
package enum PushoverAnswer: Hashable, Sendable {
    case taken
    /// The month's quota is spent, or the sender's address is blocked for a while.
    case overQuota
    /// A repetition fails too until somebody mends the account, and many of them get the sender blocked.
    case refused
    /// Pushover is in trouble, or something else has answered.
    case unclear

    /// The pause after a 429, in microseconds. The quota returns with the next month, but more can be bought at once.
    package static let quotaPause: Int64 = 300_000_000

    package init(status: Int, body: [UInt8]) {
        switch (status, JSONTree(parsing: body[...])?["status"]) {
        case (429, _): self = .overQuota
        case (200, .number(1)): self = .taken
        case (200, .number), (400..<500, .number): self = .refused
        default: self = .unclear
        }
    }
}
