/// A receiver that an administrator has set up on the page.
package struct ReceiverEntry: Hashable, Sendable, CustomReflectable {
    package let name: String
    /// As `--webhook` takes it, without a name. It is often a secret.
    package let address: String
    /// As `--webhook-rules` takes them, without the receiver's name.
    package let rules: [String]
    /// A removed receiver gets only the ends of the alarms that it was told.
    package var isRemoved = false

    /// The rule that keeps slight alarms for the digest. A new receiver that people read has it by default.
    package static let digestRule = "low in digest"

    package static func isDigestRule(_ text: String) -> Bool {
        text.split(whereSeparator: \.isWhitespace).joined(separator: " ") == digestRule
    }

    package init(name: String, address: String, rules: [String]) {
        (self.name, self.address, self.rules) = (name, address, rules)
    }

    package var customMirror: Mirror { Mirror(self, children: ["name": name]) }
}

/// Why a change of the set-up was not made.
package enum SetupError: Error, Hashable, Sendable {
    case invalid(field: String, reason: String)
    case unknown(String)
    case conflict(String)
    /// Too many passwords were tried.
    case wait(seconds: Int)
    case store(StoreError)
}

/// A receiver's answer to a test message.
package struct ReceiverTest: Hashable, Sendable {
    /// Nil if it did not answer.
    package let status: Int?
    /// What it said, without the secrets of its address.
    package let words: String
    /// Why it did not take the message, or what else does not work, and what to do; nil if all is well.
    package var trouble: String?

    package var isTaken: Bool { (200..<300).contains(status ?? 0) }

    package init(_ answer: PostAnswer) {
        switch answer {
        case .unanswered(let reason), .withheld(let reason), .undelivered(let reason):
            (status, words, trouble) = (nil, "", reason)
        case .queued: (status, words, trouble) = (201, "the carrier has not confirmed it yet; look at the phone", nil)
        case .answered(let status, _, let words):
            (self.status, self.words, trouble) = (status, words, Self.trouble(status))
        }
    }

    private static func trouble(_ status: Int) -> String? {
        switch status {
        case 200..<300: nil
        case 300..<400: "status \(status); give the address that it redirects to"
        case 429: "status 429, too many requests; try again later"
        case ..<500: "status \(status); check the address and its key or token"
        default: "status \(status); try again later"
        }
    }
}

/// The part of a node that sends to receivers, as the set-up sees it.
package protocol ReceiverControl: Sendable {
    /// Whether the node's flags or files set a receiver of this name. Those win.
    func isFixed(_ name: String) -> Bool

    /// The receivers of the node's flags and files.
    var fixedEntries: [ReceiverEntry] { get }

    /// Refuses an entry that could not work beside the node's own receivers and the `others`.
    func check(_ entry: ReceiverEntry, beside others: [ReceiverEntry]) throws(SetupError)

    /// Whether people read what goes to this address, and a digest reaches them there.
    func showsDigest(at address: String) -> Bool

    /// Sends to these from now on, besides the node's own.
    /// - Returns: Why some cannot be used, by their names.
    func use(_ entries: [ReceiverEntry]) -> [String: String]

    /// Sends one test message, whatever the rules say.
    /// - Returns: nil if no receiver of this name is in use.
    func test(_ name: String) async -> ReceiverTest?
}
