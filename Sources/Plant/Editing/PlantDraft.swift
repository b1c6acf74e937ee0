package import Ports
package import Telemetry

/// Why a change was not made. The words say what to do next.
package enum PlantRefusal: Error, Hashable, Sendable {
    case unknown(String)
    case conflict(String)
}

/// A change in the making. Its `plant` shows each edit at once, and nobody else sees any before all are stored.
package struct PlantDraft: Sendable {
    package let before: PlantState
    package private(set) var plant: PlantState
    /// Nil for what has no history: most announcements, sessions and seals.
    package let author: String?
    package let time: Instant
    /// The time on the logical clock: later than all earlier changes, also if a wall clock is wrong.
    var tick: Instant
    /// Whether nodes of 0.3 are in the flock.
    package let hasOlderNodes: Bool
    /// See `PlantChange`.
    package var since: Instant
    package var reason = ""
    package internal(set) var undoes: PlantChange.ID?
    package var isDryRun = false
    /// Whether the edits are from a file, whose author may not know today's plant.
    var isFromFile = false
    /// Whether the edit has checked the author's rights itself, because it reaches further than they could by hand.
    package var isVouchedFor = false
    /// The places and units that a sender replaces. Logs depend on them, so they have a history also without an author.
    var reannounced: Set<FactKey> = []
    private var touched: Set<FactKey> = []
    /// Those of `touched` that have not got their first value back. A look-up in a large plant is slow, so both ends are here.
    private(set) var changed: [FactKey: (old: Fact?, new: FactValue)] = [:]
    private var followers: Set<FactKey> = []

    package init(of plant: PlantState, by author: String?, at time: Instant, hasOlderNodes: Bool = false) {
        (before, self.plant, self.author) = (plant, plant, author)
        (self.time, tick, since, self.hasOlderNodes) = (time, time, time, hasOlderNodes)
    }

    package mutating func set(_ setting: some PlantSetting) { set([setting.key: setting.factValue]) }

    /// - Returns: false if there is no such setting.
    @discardableResult
    package mutating func remove(_ key: FactKey) -> Bool {
        defer { set([key: .removed]) }
        return !plant[key].isRemoved
    }

    package mutating func set(_ values: [FactKey: FactValue]) {
        var facts: [Fact] = []
        changed.reserveCapacity(values.count)
        for (key, value) in values {
            let old = plant.facts[key]
            guard old?.value ?? .removed != value else { continue }
            let (fact, first) = (Fact(key, value, after: old), before.facts[key])
            touched.insert(key)
            followers.remove(key)
            if fact.outdates(old) { changed[key] = first?.value ?? .removed == value ? nil : (first, value) }
            facts.append(fact)
        }
        plant.merge(facts)
    }

    /// Lets settings keep their meaning after a place or a device got a new name. The author needs no right for that.
    mutating func follow(_ values: [FactKey: FactValue]) {
        let unedited = values.keys.filter { followers.contains($0) || !touched.contains($0) }
        set(values)
        followers.formUnion(unedited)
    }

    /// The edits for which the author needs the right.
    package var ownEdits: [PlantChange.Edit] { edits.filter { !followers.contains($0.key) } }

    /// In no order.
    package var edits: [PlantChange.Edit] { keys.compactMap(edit) }

    private func edit(of key: FactKey) -> PlantChange.Edit? {
        changed[key].map { .init(key, from: $0.old?.value.withoutSecret ?? .removed, to: $0.new.withoutSecret) }
    }

    var ownKeys: [FactKey] { keys.filter { !followers.contains($0) } }
    var keys: [FactKey] { Array(changed.keys) }
    var replacedFacts: [Fact] { changed.values.compactMap(\.old) }

    /// What to store, as the change with this id. It is ordered by key, so that a store visits each of its pages once.
    package func parcel(as id: PlantChange.ID) -> PlantParcel {
        let (keys, least) = (keys.sorted(), author == nil ? 0 : id)
        let facts = keys.compactMap { key in changed[key].map { Fact(key, $0.new, after: $0.old, atLeast: least) } }
        let told = keys.filter { author == nil ? reannounced.contains($0) : $0 != .origin && $0.kind != WatchPage.kind }
        guard !facts.isEmpty, author != nil || !told.isEmpty else { return PlantParcel(facts) }
        var change = PlantChange(id, at: time, by: author ?? "its sender")
        (change.since, change.reason, change.undoes) = (since, reason, undoes)
        change.edits = told.compactMap(edit).filter { !$0.onlyFitsLimits }
        return PlantParcel(facts, changes: [change])
    }
}
