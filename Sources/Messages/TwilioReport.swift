import Formats

/// What Twilio knows of an SMS or a call. It answers 201 before any carrier has seen either.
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
    private static let callCauses = [
        "busy": "the line was busy", "no-answer": "nobody answered the call", "canceled": "the call was cancelled",
        "failed": "Twilio could not place the call; check the number, and look at its log of calls",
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

    /// A call counts only if Twilio says that it was answered, and not by a machine.
    /// - Parameter id: The call that was asked about; nil for the answer to the request that places it.
    package init(call answer: [UInt8], id: String?, isLast: Bool) {
        let tree = JSONTree(parsing: answer[...])
        let (status, answerer) = (tree?["status"]?.text ?? "", tree?["answered_by"]?.text ?? "")
        if let cause = Self.callCauses[status] {
            self = .lost(reason: cause)
        } else if status == "completed" || (status == "in-progress" && isLast) {
            let isMachine = answerer.hasPrefix("machine") || answerer == "fax"
            self = isMachine ? .lost(reason: "a mailbox or another machine answered the call") : .delivered
        } else if !isLast, let id = id ?? tree?["sid"]?.text, (1...Self.idBytesMax).contains(id.utf8.count) {
            self = .underWay(id: id)
        } else {
            self = .lost(reason: "Twilio does not tell whether the call was answered; look at its log of calls")
        }
    }

    /// - Parameter id: What was asked about; nil for the answer to the request that sends it.
    /// - Returns: nil for other services, and if Twilio has taken an SMS without naming it.
    package static func of(_ form: ReceiverAddress.Form, answer: [UInt8], id: String?, isLast: Bool) -> TwilioReport? {
        switch form {
        case .call: TwilioReport(call: answer, id: id, isLast: isLast)
        case .twilio: TwilioReport(answer: answer, isLast: isLast) ?? id.map { isLast ? .delivered : .underWay(id: $0) }
        default: nil
        }
    }

    /// The request goes to the receiver's own address. The answer's `uri` could lead the login elsewhere.
    /// - Returns: nil for other services.
    package static func request(about id: String, to address: ReceiverAddress) -> ReceiverRequest? {
        let list: String
        switch address.form {
        case .twilio: list = "Messages"
        case .call: list = "Calls"
        default: return nil
        }
        let url = address.url.replacing("/\(list).json", with: "/\(list)/\(id.percentEncoded).json")
        return ReceiverRequest(url: url, contentType: nil, body: [])
    }
}
