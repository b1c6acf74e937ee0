import Platform
package import Ports
import Synchronization
package import Telemetry

/// Keeps the receivers of the set-up, whose addresses are sealed.
extension SetupBook {
    private static let nameBytesMax = 64
    private static let textBytesMax = 4_096
    private static let locked =
        "this node lacks the key that its address was encrypted with; enter the address again on the Set-up page, or "
        + "give the node the former --cluster-key or file starling.secret"

    /// Why receivers of the set-up cannot be used on this node, by their names.
    package var receiverTroubles: [String: String] { state.withLock { $0.troubles } }

    /// Adds or changes a receiver. A nil address or nil rules stay as they are.
    package func putReceiver(_ name: String, address: String?, rules: [String]?, by author: String)
        async throws(SetupError)
    {
        guard !receivers.isFixed(name) else {
            throw .conflict(
                "the node's settings (--webhook) set this receiver: change it there, or choose another name")
        }
        guard name.utf8.count <= Self.nameBytesMax else {
            throw .invalid(field: "name", reason: "must be at most \(Self.nameBytesMax) bytes")
        }
        guard address?.utf8.count ?? 0 <= Self.textBytesMax else {
            throw .invalid(field: "address", reason: "must be at most \(Self.textBytesMax) bytes")
        }
        guard rules?.count ?? 0 <= Setup.rulesMax, rules?.joined().utf8.count ?? 0 <= Self.textBytesMax else {
            throw .invalid(
                field: "rules", reason: "must be at most \(Setup.rulesMax) rules of \(Self.textBytesMax) bytes in all")
        }
        try await change { setup throws(SetupError) in
            let (known, index) = (entries(of: setup), setup.receivers.firstIndex { $0.name == name })
            guard let address = address ?? known.first(where: { $0.name == name })?.address else {
                throw index == nil
                    ? .unknown("no receiver has this name: give its address to add it") : .conflict(Self.locked)
            }
            guard index != nil || setup.receivers.count < Setup.receiversMax else {
                throw .conflict("there are \(Setup.receiversMax) receivers: remove some")
            }
            let entry = ReceiverEntry(
                name: name, address: address, rules: rules ?? index.map { setup.receivers[$0].rules } ?? [])
            guard !known.contains(entry) else { return nil }
            try receivers.check(entry, beside: known.filter { $0.name != name })
            let new = Setup.Receiver(name: name, address: try seal(entry), rules: entry.rules)
            if let index { setup.receivers[index] = new } else { setup.receivers.append(new) }
            return "\(author): \(index == nil ? "added" : "changed") the receiver \(name)"
        }
    }

    package func removeReceiver(_ name: String, by author: String) async throws(SetupError) {
        try await change { setup throws(SetupError) in
            guard let index = setup.receivers.firstIndex(where: { $0.name == name }) else {
                throw receivers.isFixed(name)
                    ? .conflict("the node's settings (--webhook) set this receiver: remove it there")
                    : .unknown("no receiver has this name: /receivers lists all")
            }
            setup.receivers.remove(at: index)
            return "\(author): removed the receiver \(name)"
        }
    }

    package func testReceiver(_ name: String) async throws(SetupError) -> ReceiverTest {
        // Another node may have changed the receiver a moment ago. Without the store, the copy is what alarms go by.
        _ = try? await read()
        if let reason = receiverTroubles[name] { return ReceiverTest(.unanswered(reason: reason)) }
        guard let test = await receivers.test(name) else {
            throw .unknown("no receiver has this name: /receivers lists all")
        }
        return test
    }

    private func seal(_ entry: ReceiverEntry) throws(SetupError) -> SealedText {
        do { return try SealedText(entry.address, of: entry.name, keys: try keys.keys(.sealing)) } catch {
            throw .conflict(
                "the address cannot be encrypted (\(error)): make that folder writable, or set --cluster-key")
        }
    }

    /// The receivers whose addresses this node can open.
    private func entries(of setup: Setup) -> [ReceiverEntry] {
        guard !setup.receivers.isEmpty, let keys = try? keys.keys(.opening) else { return [] }
        return setup.receivers.compactMap { one in
            one.address.open(of: one.name, keys: keys).map {
                ReceiverEntry(name: one.name, address: $0, rules: one.rules)
            }
        }
    }

    /// - Returns: Why some cannot be used, by their names.
    func useReceivers(of setup: Setup) -> [String: String] {
        let entries = entries(of: setup)
        var troubles = receivers.use(entries)
        for one in setup.receivers
        where !receivers.isFixed(one.name) && !entries.contains(where: { $0.name == one.name }) {
            troubles[one.name] = Self.locked
        }
        return troubles
    }

    /// Seals the addresses for this node's new keys too, so that the old ones can go.
    func completeSeals() async throws(SetupError) {
        guard !entries(of: setup).isEmpty, let keys = try? keys.keys(.sealing) else { return }
        try await change { setup throws(SetupError) in
            let addresses = Dictionary(entries(of: setup).map { ($0.name, $0.address) }) { first, _ in first }
            for (index, one) in setup.receivers.enumerated() {
                guard let address = addresses[one.name] else { continue }
                try? setup.receivers[index].address.add(address, of: one.name, keys: keys)
            }
            return nil
        }
    }
}

extension SetupBook: TroubleSource {
    /// Long enough for the nodes of a flock to restart with a new key.
    private static let patience: Int64 = 10_000_000

    /// The heartbeat stops too, because no receiver may be left to hear of this.
    package func troubles(at time: Instant) -> [Trouble] {
        receiverTroubles.sorted(by: <).map { name, reason in
            Trouble(
                .receiver, of: name, .high, after: Self.patience, haltsWork: true,
                "The receiver \(name) does not get its alarms: \(reason)")
        }
    }
}
