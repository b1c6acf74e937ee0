import Formats

/// What Twilio knows of an SMS. It answers 201 before any carrier has seen the message.
package enum TwilioReport: Hashable, Sendable {
    case delivered
    case underWay(id: String)
    case lost(reason: String)

    private static let idBytesMax = 64
    private static let causes = [
        30003: "the phone is off or out of reach", 30004: "the phone blocks the sender",
        30005: "the number is unknown", 30006: "the number takes no SMS", 30007: "a filter took it for spam",
        30032: "the sender's number is not verified", 30034: "the sender's number is not registered",
    ]

    /// - Parameter isLast: Nobody will ask again. Some carriers never confirm, so `sent` then counts as delivered.
    /// - Returns: nil unless the answer describes a message.
    package init?(answer: [UInt8], isLast: Bool) {
        guard let tree = JSONTree(parsing: answer[...]), let status = tree["status"]?.text else { return nil }
        switch status {
        case "failed", "undelivered", "canceled":
            var advice = "look at its log of messages"
            if case .number(let number) = tree["error_code"], let code = Int(exactly: number) {
                advice = (Self.causes[code].map { $0 + "; " } ?? "") + "see https://www.twilio.com/docs/errors/\(code)"
            }
            self = .lost(reason: "Twilio could not deliver the SMS: " + advice)
        case "delivered", "read": self = .delivered
        case "sent" where isLast: self = .delivered
        case _ where isLast: self = .lost(reason: "Twilio has not passed the SMS on; look at its log of messages")
        default:
            guard let id = tree["sid"]?.text, (1...Self.idBytesMax).contains(id.utf8.count) else { return nil }
            self = .underWay(id: id)
        }
    }

    /// The request goes to the receiver's own address. The answer's `uri` could lead the login elsewhere.
    package static func request(about id: String, to address: ReceiverAddress) -> ReceiverRequest {
        let url = address.url.replacing("/Messages.json", with: "/Messages/\(id.percentEncoded).json")
        return ReceiverRequest(url: url, contentType: nil, body: [])
    }
}
