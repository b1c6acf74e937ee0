package import Ports
package import Telemetry

/// Compares the record of what was watched with what is watched now, whatever has caused the difference
/// (docs/develop/decisions/0066). Its driver calls `look` about once a second, and `save` while it `hasUnsaved`.
package struct LossWatch: Sendable {
    /// What can concern any device.
    private struct Basis: Equatable {
        let roles: [RoleRule]
        let hearing: Int
        let fittings: Fittings
    }

    /// How many devices one look compares, and one change saves, rounded up to whole pages.
    private static let devicesPerLook = 20_000
    private static let devicesPerSave = 2_000
    /// The looks between two inventories: the least, the devices that add one, and the most while a watch is lost.
    private static let inventoryLooks = (least: 2, devicesPerMore: 200, whileLost: 20)
    /// The devices that add a look between two inventories while series come and go.
    private static let devicesPerRestingLook = 5_000

    private var inventory = Inventory(isWhole: false)
    private var devices: [FactKey: Set<DeviceID>] = [:]
    /// The versions of the pages that are older than a whole inventory. Only of these does it show that a series is gone.
    private var listed: [FactKey: Int64] = [:]
    /// The pages that had other watches than hold now. Only these can have a series that is gone.
    private var differing: Set<FactKey> = []
    private var looksUntilInventory = 0
    private var restingLooks = 0
    private var tally: UInt64?
    /// The plant of the last look.
    private var former = PlantState()
    private var basis: Basis?
    private var versions: [FactKey: Int64] = [:]
    /// The pages that are to be compared, the most urgent last.
    private var due: [FactKey] = []
    private var unsaved: Set<FactKey> = []
    private var alarms = LossAlarms()
    /// Whether a save has compared pages since `troubles` was made.
    private var isOutdated = false
    package private(set) var troubles: [Trouble] = []

    package init() {}

    package var hasUnsaved: Bool { !unsaved.isEmpty }

    /// An inventory costs as much as there are devices, so a large plant takes it seldom, or for a reason.
    /// - Parameter tally: A number that changes when series come or go; nil if it is not known.
    package func needsInventory(for plant: PlantState, tally: UInt64?) -> Bool {
        guard !plant.limitIndex.isEmpty else { return false }
        if restingLooks <= 0, tally == nil || tally != self.tally { return true }
        return looksUntilInventory <= 0 || basis?.fittings != plant.names.fittings
    }

    /// The plant and the tally must be from before the nodes were asked.
    package mutating func take(_ new: Inventory, listedAfter plant: PlantState, tally: UInt64? = nil) {
        let (old, fittings) = (exchange(&inventory, with: new).devices, plant.names.fittings)
        var changed = old.keys.filter { new.devices[$0] == nil }
        for device in changed { devices[WatchPage.key(of: device)]?.remove(device) }
        for (device, (metrics, time)) in new.devices {
            let known = old[device]
            if known == nil { devices[WatchPage.key(of: device), default: []].insert(device) }
            let wasOut = known.map { fittings.isTakenOut(device, lastHeard: $0.lastHeard) }
            if metrics != known?.metrics || wasOut != fittings.isTakenOut(device, lastHeard: time) {
                changed.append(device)
            }
        }
        queue(changed, fittings)
        let pages = new.isWhole ? plant.facts.all(of: WatchPage.kind) : []
        queue(Set(pages.filter { differing.contains($0.key) && listed[$0.key] != $0.version }.map(\.key)))
        listed = Dictionary(pages.map { ($0.key, $0.version) }) { $1 }
        self.tally = tally
        restingLooks = Self.inventoryLooks.least + new.devices.count / Self.devicesPerRestingLook
        looksUntilInventory = Self.inventoryLooks.least + new.devices.count / Self.inventoryLooks.devicesPerMore
    }

    /// - Parameter seen: The keys of the troubles whose alarms a person has marked as seen.
    /// - Returns: How many pages it has compared.
    @discardableResult
    package mutating func look(at protection: Protection, seen: Set<Metric>, time: Instant) -> Int {
        var (protection, codec) = (protection, WatchPage.Codec())
        plan(protection, urgent: alarms.accept(seen))
        var (devicesCount, pagesCount) = (0, 0)
        while devicesCount < Self.devicesPerLook, let key = due.popLast() {
            if revise(codec.page(key, of: protection.plant), &protection, time) != nil { unsaved.insert(key) }
            (devicesCount, pagesCount) = (devicesCount + (devices[key]?.count ?? 1), pagesCount + 1)
        }
        let known = Set(troubles.map(\.key))
        if exchange(&isOutdated, with: false) || pagesCount > 0 { troubles = alarms.troubles(in: protection.plant) }
        (looksUntilInventory, restingLooks) = (looksUntilInventory - 1, restingLooks - 1)
        if !troubles.isEmpty || !inventory.isWhole {
            // A new loss may be that of a device which was deleted since the inventory.
            let isNew = !known.isSuperset(of: troubles.map(\.key))
            looksUntilInventory = min(looksUntilInventory, isNew ? 0 : Self.inventoryLooks.whileLost)
        }
        return pagesCount
    }

    /// Compares some pages again, because a person may have accepted a loss since the look, and writes them.
    /// - Returns: The watch to go on with once the draft is stored.
    package func save(into draft: inout PlantDraft, hearing: any Hearing) -> LossWatch {
        var (next, protection, count) = (self, Protection(draft.plant, hearing: hearing), 0)
        var codec = WatchPage.Codec()
        for key in unsaved.sorted() where count < Self.devicesPerSave {
            if let page = next.revise(codec.page(key, of: protection.plant), &protection, draft.time) {
                draft.set([key: codec.value(of: page)])
            }
            next.unsaved.remove(key)
            next.versions[key] = draft.plant.facts[key]?.version
            count += devices[key]?.count ?? 1
        }
        next.isOutdated = true
        return next
    }

    private mutating func plan(_ protection: Protection, urgent: [FactKey]) {
        let plant = protection.plant
        var urgent = Set(urgent)
        let old = exchange(&former, with: plant)
        if old.facts.digest != plant.facts.digest {
            for fact in plant.facts.all(of: WatchPage.kind)
            where versions.updateValue(fact.version, forKey: fact.key) != fact.version { urgent.insert(fact.key) }
        }
        let new = Basis(
            roles: plant.names.roles.rules, hearing: protection.hearing.revision, fittings: protection.fittings)
        if exchange(&basis, with: new) == new, let changed = changedDevices(from: old, to: plant) {
            queue(changed, new.fittings)
            // A series that has lost a limit is no longer among that limit's devices.
            if old.limitsByID != plant.limitsByID { queue(Set(alarms.pages)) }
        } else {
            queue(Set(devices.keys).union(versions.keys))
        }
        if !urgent.isEmpty { due = due.filter { !urgent.contains($0) } + urgent }
    }

    /// - Returns: nil for all.
    private func changedDevices(from old: PlantState, to new: PlantState) -> [DeviceID]? {
        guard !old.limitIndex.isEmpty || !new.limitIndex.isEmpty else { return [] }
        return new.devices(withOtherLimitsThanIn: old).map {
            Array($0.union(new.names.devices.keys(differingFrom: old.names.devices)))
        }
    }

    private mutating func queue(_ changed: [DeviceID], _ fittings: Fittings) {
        queue(Set((changed + changed.flatMap(fittings.relatives)).map(WatchPage.key(of:))))
    }

    private mutating func queue(_ pages: Set<FactKey>) { due = pages.subtracting(due) + due }

    /// Notes the losses of a page.
    /// - Returns: The page as it should be; nil if it is.
    private mutating func revise(_ old: WatchPage, _ protection: inout Protection, _ time: Instant) -> WatchPage? {
        let (plant, key) = (protection.plant, old.key)
        var (new, found) = (WatchPage(key: key), [Series: LossAlarms.Noted]())
        for series in (devices[key] ?? []).flatMap({ protection.series(of: $0, in: inventory) }) {
            let cover = protection.cover(of: series)
            if !cover.isEmpty { new.entries[series] = WatchPage.Entry(cover: cover) }
        }
        differing.remove(key)
        for (series, entry) in old.entries where entry != new.entries[series] {
            differing.insert(key)
            let heir = protection.heir(of: series)
            let isThere = inventory.has(series) || (heir != series && inventory.devices[heir.device] != nil)
            // After an undo, the store takes a moment to bring the old sensor back.
            let isAwaited = plant.fittingRecords[series.device]?.contains { $0.withdrawal != nil && !$0.isTidied }
            guard isThere || isAwaited == true || listed[key] != plant.facts[key]?.version else { continue }
            // Only a person drops a series or removes a limit.
            guard plant.names.roles.chosenRole(of: heir) != .dropped else { continue }
            var kept = WatchPage.Entry(cover: entry.cover.filter { plant.limit($0.limit) != nil })
            var loss = protection.loss(of: kept.cover, by: series, in: inventory)
            if !isThere, heir != series, entry.lostAt != nil { loss.cover = kept.cover }
            // A replacement that reports has an entry of its own.
            if inventory.devices[heir.device] != nil, !inventory.misses(heir) { kept.cover = loss.cover }
            if !loss.cover.isEmpty {
                kept.lostAt = alarms.start(of: series, on: key, stored: entry.lostAt, now: time)
                if let at = kept.lostAt {
                    found[series] = (loss, at)
                } else {
                    kept.cover = kept.cover.subtracting(loss.cover)
                }
            }
            kept.cover = kept.cover.union(new.entries[series]?.cover ?? Cover())
            if !kept.cover.isEmpty { new.entries[series] = kept }
        }
        alarms.note(found, on: key)
        return new == old ? nil : new
    }
}
