package import Ports
import Synchronization

/// Keeps the MQTT broker of the set-up, whose address is sealed.
extension SetupBook {
    /// No receiver can have this name.
    static let brokerOwner = "mqtt broker"
    private static let usualTopics = ["presets"]
    private static let noBroker = "no broker is set up: give its address to connect one"

    /// Why the broker of the set-up cannot be used on this node.
    package var brokerTrouble: String? { state.withLock { $0.brokerTrouble } }

    /// Sets or changes the broker. A nil address or nil topics stay as they are.
    package func putBroker(address: String?, topics: [String]?, by author: String) async throws(SetupError) {
        guard broker.facts?.isFixed != true else {
            throw .conflict("the node's settings (--mqtt) set the broker: change it there")
        }
        try Self.checkSize(ofAddress: address)
        guard topics?.count ?? 0 <= Setup.topicsMax, topics?.joined().utf8.count ?? 0 <= Setup.textBytesMax else {
            throw .invalid(
                field: "topics", reason: "must be at most \(Setup.topicsMax) of \(Setup.textBytesMax) bytes in all")
        }
        try await change(by: author) { setup throws(SetupError) in
            let (known, isNew) = (brokerEntry(of: setup), setup.broker == nil)
            guard let address = address ?? known?.address else {
                throw isNew ? .unknown(Self.noBroker) : .conflict(Self.locked)
            }
            let topics = topics ?? setup.broker?.topics ?? []
            let entry = BrokerEntry(address: address, topics: topics.isEmpty ? Self.usualTopics : topics)
            guard entry != known else { return nil }
            try broker.check(entry)
            setup.broker = Setup.Broker(address: try seal(address, of: Self.brokerOwner), topics: entry.topics)
            return "\(isNew ? "connected" : "changed") the MQTT broker"
        }
    }

    package func removeBroker(by author: String) async throws(SetupError) {
        try await change(by: author) { setup throws(SetupError) in
            guard setup.broker.take() != nil else {
                throw broker.facts?.isFixed == true
                    ? .conflict("the node's settings (--mqtt) set the broker: remove it there")
                    : .unknown(Self.noBroker)
            }
            return "removed the MQTT broker"
        }
    }

    /// - Returns: Why the broker cannot be read; nil if it has accepted the login.
    package func testBroker() async throws(SetupError) -> String? {
        // Another node may have changed the broker a moment ago.
        _ = try? await current()
        if let brokerTrouble { return brokerTrouble }
        guard broker.facts != nil else { throw .unknown(Self.noBroker) }
        return await broker.test()
    }

    /// - Returns: nil also if this node cannot open the address.
    func brokerEntry(of setup: Setup) -> BrokerEntry? {
        guard let stored = setup.broker, let keys = try? keys.keys(.opening) else { return nil }
        return stored.address.open(of: Self.brokerOwner, keys: keys).map {
            BrokerEntry(address: $0, topics: stored.topics)
        }
    }

    /// - Returns: Why it cannot be used.
    func useBroker(of setup: Setup) -> String? {
        guard broker.facts?.isFixed != true else { return nil }
        let entry = brokerEntry(of: setup)
        return broker.use(entry) ?? (entry == nil && setup.broker != nil ? Self.locked : nil)
    }
}
