package import Ports
package import Telemetry

/// What a `PlantBook` needs of its node.
package protocol PlantHome: Sendable {
    var time: Instant { get }
    var hasOlderNodes: Bool { get }

    /// Puts the plant in force, and saves it. Calls never overlap.
    /// - Parameter news: What is new since the last call; nil if the copy replaces the earlier one.
    func keep(_ copy: PlantCopy, news: PlantParcel?) async

    /// Says that the store had lost these facts, and has them again.
    func noteRestored(_ facts: [Fact])

    /// Waits a moment of random length, so that nodes which change the plant together get their turns.
    func giveWay() async
}

/// Keeps a node's copy of the plant and its store equal, by one rule: each takes the facts of the other that outdate its own.
/// That serves a restart, a new node, a restore and a failover (docs/develop/decisions/0064).
package actor PlantBook {
    /// How often a change is tried while other nodes change the plant too.
    private static let triesMax = 100
    /// So many announcements of one setting get a history in a day, so that two senders who disagree cannot fill the list.
    private static let announcementsMax = 24

    private let store: any PlantStore
    private let home: any PlantHome
    private let removedNamesMax: Int
    private let editing = Turnstile()
    private let storing = Turnstile()
    private let keeping = Turnstile()
    package private(set) var copy: PlantCopy
    /// Nil until the store has answered.
    private var head: PlantHead?
    private var hasFailed = false
    private var random: SeededGenerator
    private var announcements = (day: Int64.min, counts: [FactKey: Int]())
    private var usualReview: PlantReview.Step?

    /// - Parameters:
    ///   - saved: What the node's disk has.
    ///   - removedNamesMax: How many names of deleted devices are remembered as removed.
    package init(
        store: any PlantStore, home: any PlantHome, saved: PlantCopy, seed: UInt64, removedNamesMax: Int = 100_000
    ) {
        (self.store, self.home, self.removedNamesMax) = (store, home, removedNamesMax)
        (copy, random) = (saved, SeededGenerator(seed: seed))
    }

    /// Sets the review of the changes that bring no `PlantReview.current`.
    package func review(with step: PlantReview.Step?) { usualReview = step }

    /// Takes the whole copy of a peer.
    package func take(_ parcel: PlantParcel) async {
        if !copy.isForeign(parcel.facts) { await merge(parcel) }
    }

    package func sync() async throws(StoreError) {
        try await storing.pass { () async throws(StoreError) in try await catchUp() }
    }

    package func saveAgain() async { await keeping.pass { await home.keep(copy, news: nil) } }

    /// Call this about twice a second.
    package nonisolated func look() async throws {
        try await sync()
        guard await copy.plant.facts.count(of: NameEntry.kind).removed > removedNamesMax else { return }
        try await change(by: nil) { $0.set([.sweep: FactValue([("since", $0.time.member)])]) }
    }

    /// See `PlantService`.
    @discardableResult
    package nonisolated func change(by author: String?, _ edit: (inout PlantDraft) throws -> Void) async throws
        -> PlantDraft
    {
        try await editing.pass {
            let usual = await usualReview
            for _ in 0..<Self.triesMax {
                let (plant, clock) = try await begin()
                var draft = PlantDraft(of: plant, by: author, at: home.time, hasOlderNodes: home.hasOlderNodes)
                draft.tick = max(draft.time, Instant(microseconds: PlantChange.tick(of: clock) + 1))
                try edit(&draft)
                try draft.finish()
                try await (PlantReview.current ?? usual)?(&draft)
                guard !draft.isDryRun, try await !commit(draft, at: clock) else { return draft }
                await home.giveWay()
            }
            throw PlantRefusal.conflict("others are changing the plant at the same time: try again")
        }
    }

    private func begin() async throws(StoreError) -> (PlantState, PlantChange.ID) {
        try await storing.pass { () async throws(StoreError) in
            try await catchUp()
            return (copy.plant, head?.clock ?? 0)
        }
    }

    /// The wall clock in an id only orders changes that did not know of each other, as before and after a restore.
    private func commit(_ draft: PlantDraft, at clock: PlantChange.ID) async throws(StoreError) -> Bool {
        var draft = draft
        if case let day = draft.time.microseconds / CalendarUnit.day.length, day != announcements.day {
            announcements = (day, [:])
        }
        draft.reannounced = draft.reannounced.filter { announcements.counts[$0, default: 0] < Self.announcementsMax }
        let (old, counted) = (draft.replacedFacts, draft.reannounced)
        let tick = max(draft.tick.microseconds, PlantChange.tick(of: old.map(\.version).max() ?? 0) + 1)
        let parcel = draft.parcel(as: PlantChange.id(at: tick, salt: Int64(truncatingIfNeeded: random.next())))
        guard !parcel.isEmpty else { return true }
        let replaced = old.reduce(0) { $0 &+ $1.digest }
        return try await storing.pass { () async throws(StoreError) in
            guard let new = try await store.commit(parcel, at: clock, replacing: replaced) else { return false }
            if new.sequence &- 1 == copy.sequence { copy.sequence = new.sequence }
            for key in counted { announcements.counts[key, default: 0] += 1 }
            await merge(parcel)
            return true
        }
    }

    private func catchUp() async throws(StoreError) {
        // Those who waited behind a call that timed out must not each wait as long again.
        guard store.isReachable || !hasFailed else {
            throw StoreError(.unavailable, "the store does not answer")
        }
        hasFailed = true
        // A salvaged store can have lost rows that its head still counts.
        if head == nil, copy.plant.facts.digest != 0 { try? await store.merge(PlantParcel()) }
        let (new, news) = try await store.news(after: copy.sequence)
        let isForeign = copy.isForeign(news.facts)
        if !isForeign {
            copy.sequence = new.sequence
            await merge(news)
        }
        head = isForeign || new.digest != copy.plant.facts.digest ? try await reconcile() : new
        hasFailed = false
    }

    private func reconcile() async throws(StoreError) -> PlantHead {
        let (found, whole) = try await store.news(after: 0)
        var stored = FactTable()
        stored.merge(whole.facts)
        await keeping.pass {
            guard var rest = copy.yielding(to: stored) else { return }
            rest.merge(whole)
            copy = rest
            await home.keep(copy, news: nil)
        }
        copy.sequence = found.sequence
        await merge(whole)
        let lost = stored.lacking(copy.plant.facts.all)
        guard !lost.isEmpty || found.digest != stored.digest else { return found }
        try await store.merge(PlantParcel(lost, changes: copy.recent))
        if !lost.isEmpty { home.noteRestored(lost) }
        return found
    }

    private func merge(_ parcel: PlantParcel) async {
        await keeping.pass {
            let wasKnown = copy.plant.isKnown
            let news = copy.merge(parcel)
            if !news.isEmpty || !wasKnown { await home.keep(copy, news: wasKnown ? news : nil) }
        }
    }
}
