import Platform
package import Ports
import Synchronization
package import Telemetry

/// Seals and opens the addresses of the receivers and the broker.
extension SetupBook {
    static let locked =
        "this node lacks the key that its address was encrypted with; enter the address again on the Set-up page, or "
        + "give the node the former --cluster-key or file starling.secret"

    static func checkSize(ofAddress address: String?) throws(SetupError) {
        guard address?.utf8.count ?? 0 <= Setup.textBytesMax else {
            throw .invalid(field: "address", reason: "must be at most \(Setup.textBytesMax) bytes")
        }
    }

    func seal(_ address: String, of owner: String) throws(SetupError) -> SealedText {
        do { return try SealedText(address, of: owner, keys: try keys.keys(.sealing)) } catch {
            throw .conflict(
                "the address cannot be encrypted (\(error)): make that folder writable, or set --cluster-key")
        }
    }

    /// Hands the addresses to the parts of the node that call them, and notes which cannot be used.
    func useSecrets(of setup: Setup) {
        // A mailbox needs the mail server.
        PageSettings(self).use(setup)
        let (troubles, brokerTrouble) = (useReceivers(of: setup), useBroker(of: setup))
        state.withLock { ($0.troubles, $0.brokerTrouble) = (troubles, brokerTrouble) }
    }

    /// Seals the addresses for this node's new keys too, so that the old ones can go.
    func completeSeals() async throws(SetupError) {
        let hasSecrets =
            !entries(of: setup).isEmpty || brokerEntry(of: setup) != nil || setup.choices.contains { $0.sealed != nil }
        guard hasSecrets, let keys = try? keys.keys(.sealing) else { return }
        try await change(by: nil) { setup throws(SetupError) in
            let addresses = Dictionary(entries(of: setup).map { ($0.name, $0.address) }) { first, _ in first }
            for (index, one) in setup.receivers.enumerated() {
                guard let address = addresses[one.name] else { continue }
                try? setup.receivers[index].address.add(address, of: one.name, keys: keys)
            }
            if let entry = brokerEntry(of: setup) {
                try? setup.broker?.address.add(entry.address, of: Self.brokerOwner, keys: keys)
            }
            let texts = PageSettings(self).texts(of: setup)
            for (index, one) in setup.choices.enumerated() {
                if let text = texts[one.setting] {
                    try? setup.choices[index].sealed?.add(text, of: one.owner, keys: keys)
                }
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
        let unread = brokerTrouble.map {
            Trouble(
                .broker, .high, after: Self.patience, haltsWork: true,
                "The MQTT broker is not read, so its devices are not watched: \($0)")
        }
        let unused = PageSettings(self).troubles.map { ($0.rawValue, $1) }.sorted(by: <).map { name, reason in
            Trouble(
                name == PageSetting.backupDirectory.rawValue ? .backup : .receiver, of: "setting " + name, .medium,
                after: Self.patience,
                "The setting \(name) of the Set-up page is not in force: \(reason)")
        }
        return unused
            + receiverTroubles.sorted(by: <).map { name, reason in
                Trouble(
                    .receiver, of: name, .high, after: Self.patience, haltsWork: true,
                    "The receiver \(name) does not get its alarms: \(reason)")
            } + [unread].compactMap(\.self)
    }
}
