import Platform
package import Ports
import Synchronization

/// Keeps the receivers of the set-up, whose addresses are sealed.
extension SetupBook {
    private static let nameBytesMax = 64

    /// Why receivers of the set-up cannot be used on this node, by their names.
    package var receiverTroubles: [String: String] { state.withLock { $0.troubles } }

    /// Adds or changes a receiver. What is nil stays as it is, or takes its default.
    /// - Parameter person: Whose phone it is; empty for nobody's.
    package func putReceiver(
        _ name: String, address: String?, rules: [String]?, person: String? = nil, by author: String
    )
        async throws(SetupError)
    {
        try await changeInFlock(by: author) { setup, hasOlderNodes throws(SetupError) in
            let done = try putReceiver(name, address: address, rules: rules, hasOlderNodes: hasOlderNodes, into: &setup)
            return try person.flatMap { person throws(SetupError) in try give(name, to: person, in: &setup) } ?? done
        }
    }

    /// - Returns: What was done, in words; nil if nothing differs.
    func putReceiver(_ name: String, address: String?, rules: [String]?, hasOlderNodes: Bool, into setup: inout Setup)
        throws(SetupError) -> String?
    {
        guard !receivers.isFixed(name) else {
            throw .conflict(
                "the node's settings (--webhook) set this receiver: change it there, or choose another name")
        }
        guard name.utf8.count <= Self.nameBytesMax else {
            throw .invalid(field: "name", reason: "must be at most \(Self.nameBytesMax) bytes")
        }
        try Self.checkSize(ofAddress: address)
        guard rules?.count ?? 0 <= Setup.rulesMax, rules?.joined().utf8.count ?? 0 <= Setup.textBytesMax else {
            throw .invalid(
                field: "rules", reason: "must be at most \(Setup.rulesMax) rules of \(Setup.textBytesMax) bytes in all")
        }
        let (known, index) = (entries(of: setup), setup.receivers.firstIndex { $0.name == name })
        guard let address = address ?? known.first(where: { $0.name == name })?.address else {
            throw index == nil
                ? .unknown("no receiver has this name: give its address to add it") : .conflict(Self.locked)
        }
        guard index != nil || setup.receivers.count < Setup.receiversMax else {
            throw .conflict("there are \(Setup.receiversMax) receivers: remove some")
        }
        let old = index.map { setup.receivers[$0] }
        // A node of 0.3 would send nothing at all to a receiver with a rule that it does not know.
        let collects = !hasOlderNodes && receivers.showsDigest(at: address)
        var rules = rules ?? old?.rules ?? (collects ? [ReceiverEntry.digestRule] : [])
        guard !hasOlderNodes || !rules.contains(where: ReceiverEntry.isDigestRule) || rules == old?.rules else {
            throw .conflict("nodes of 0.3 cannot keep slight alarms for the digest: upgrade all nodes first")
        }
        let owner = old?.person.flatMap(setup.index(ofPerson:)).map { setup.people[$0] }
        if let own = owner?.placeRule, !rules.contains(own) { rules.append(own) }
        let entry = ReceiverEntry(name: name, address: address, rules: rules)
        guard !known.contains(entry) else { return nil }
        try receivers.check(entry, beside: known.filter { $0.name != name })
        let new = Setup.Receiver(
            name: name, address: try seal(address, of: name), rules: entry.rules,
            person: old?.person)
        if let index { setup.receivers[index] = new } else { setup.receivers.append(new) }
        return "\(index == nil ? "added" : "changed") the receiver \(name)"
    }

    package func removeReceiver(_ name: String, by author: String) async throws(SetupError) {
        try await change(by: author) { setup throws(SetupError) in
            guard let index = setup.receivers.firstIndex(where: { $0.name == name }) else {
                throw receivers.isFixed(name)
                    ? .conflict("the node's settings (--webhook) set this receiver: remove it there")
                    : .unknown("no receiver has this name: /receivers lists all")
            }
            setup.receivers.remove(at: index)
            return "removed the receiver \(name)"
        }
    }

    package func testReceiver(_ name: String) async throws(SetupError) -> ReceiverTest {
        // Another node may have changed the receiver a moment ago. Without the store, the copy is what alarms go by.
        _ = try? await current()
        if let reason = receiverTroubles[name] { return ReceiverTest(.unanswered(reason: reason)) }
        guard let test = await receivers.test(name) else {
            throw .unknown("no receiver has this name: /receivers lists all")
        }
        return test
    }

    /// The receivers whose addresses this node can open.
    func entries(of setup: Setup) -> [ReceiverEntry] {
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
        let keys = (try? keys.keys(.opening)) ?? []
        let former = removed.withLock { $0.follow(setup.receivers, keys: keys, at: clock.instant) }
        var troubles = receivers.use(entries + former)
        let opened = Set(entries.map(\.name))
        for one in setup.receivers where !receivers.isFixed(one.name) && !opened.contains(one.name) {
            troubles[one.name] = Self.locked
        }
        return troubles
    }
}
