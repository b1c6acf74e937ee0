/// The MQTT broker that an administrator has set up on the page.
package struct BrokerEntry: Hashable, Sendable, CustomReflectable {
    /// As `--mqtt` takes it, with the password.
    package let address: String
    /// As `--mqtt-topics` takes them.
    package let topics: [String]

    package init(address: String, topics: [String]) { (self.address, self.topics) = (address, topics) }

    package var customMirror: Mirror { Mirror(self, children: ["topics": topics]) }
}

/// What may be shown of the broker that a node uses.
package struct BrokerFacts: Hashable, Sendable {
    /// Without user and password.
    package let address: String
    package let user: String?
    package let topics: [String]
    /// Whether the node's flags or files set it. Those win.
    package let isFixed: Bool

    package init(address: String, user: String?, topics: [String], isFixed: Bool) {
        (self.address, self.user, self.topics, self.isFixed) = (address, user, topics, isFixed)
    }
}

/// The part of a node that reads a broker, as the set-up sees it.
package protocol BrokerControl: Sendable {
    /// Nil if the node uses no broker.
    var facts: BrokerFacts? { get }

    func check(_ entry: BrokerEntry) throws(SetupError)

    /// Reads this broker from now on, or none, unless the node's settings name one.
    /// - Returns: Why the entry cannot be used.
    func use(_ entry: BrokerEntry?) -> String?

    /// Logs in at the broker in use, on a connection of its own.
    /// - Returns: Why that failed, with the remedy; nil if the broker accepted it.
    func test() async -> String?
}
