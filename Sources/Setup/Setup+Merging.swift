/// Joins two copies of the set-up that have grown apart, as happens when somebody changes a restored store.
///
/// The later change of each person, key, receiver, broker and link wins, and a removal is a change too.
extension Setup {
    /// How many removals are remembered.
    package static let removalsMax = 1_024

    /// Notes what differs from `old` as changed in this revision.
    mutating func stamp(since old: Setup, revision: Int64) {
        for id in Self.differences(people, old.people) + Self.differences(keys, old.keys)
            + Self.differences(receivers, old.receivers) + Self.differences(brokers, old.brokers)
            + Self.differences(allLinks, old.allLinks)
        {
            changedIn[id] = revision
        }
        let present = Set(people.map(\.id) + keys.map(\.id) + receivers.map(\.id) + brokers.map(\.id)).union(
            allLinks.map(\.id))
        let removals = changedIn.filter { !present.contains($0.key) }.sorted { $0.value < $1.value }
        for (id, revision) in removals.dropLast(Self.removalsMax) {
            (changedIn[id], forgottenThrough) = (nil, max(forgottenThrough, revision))
        }
    }

    /// This set-up with the changes that only `other` knows.
    ///
    /// The set-up of another origin may be that of another flock, whose people and keys must not get in here. It may
    /// also be what a lost store held, so its receivers, broker and links are kept.
    func completed(by other: Setup) -> Setup {
        guard max(version, other.version) <= Self.knownVersion else { return self }
        let kept = Set(other.receivers.map(\.id) + other.brokers.map(\.id) + other.allLinks.map(\.id))
        let later =
            origin == other.origin
            ? other.changedIn.filter { $0.value > changedIn[$0.key] ?? forgottenThrough }
            : other.changedIn.filter { id, _ in changedIn[id] == nil && kept.contains(id) }
        func merged<Item: SetupItem>(_ own: [Item], _ others: [Item]) -> [Item] {
            own.filter { later[$0.id] == nil } + others.filter { later[$0.id] != nil }
        }
        var whole = self
        whole.people = merged(people, other.people)
        whole.keys = merged(keys, other.keys)
        whole.receivers = merged(receivers, other.receivers)
        whole.broker = merged(brokers, other.brokers).first
        whole.allLinks = merged(allLinks, other.allLinks)
        whole.changedIn.merge(later) { $1 }
        return whole
    }

    var allLinks: [Link] {
        get { links ?? [] }
        set { links = newValue.isEmpty ? nil : newValue }
    }

    private var brokers: [Broker] { broker.map { [$0] } ?? [] }

    private static func differences<Item: SetupItem>(_ new: [Item], _ old: [Item]) -> [String] {
        Set(new).symmetricDifference(old).map(\.id)
    }
}

private protocol SetupItem: Hashable {
    var id: String { get }
}

extension Person: SetupItem {
    fileprivate var id: String { "person/" + Setup.folded(name) }
}

extension Setup.DeviceKey: SetupItem {
    fileprivate var id: String { "key/" + name }
}

extension Setup.Receiver: SetupItem {
    fileprivate var id: String { "receiver/" + name }
}

extension Setup.Broker: SetupItem {
    fileprivate var id: String { "broker" }
}

extension Setup.Link: SetupItem {
    fileprivate var id: String { "link/" + address }
}
