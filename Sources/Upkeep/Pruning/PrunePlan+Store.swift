package import Ports

extension PrunePlan {
    /// Reads what a run would do as of the last tick. Silence since that tick is not counted.
    /// - Parameter limit: maximum number of devices in each list.
    package init(_ rules: PruneRules, _ store: any PruneStore, limit: Int) async throws(StoreError) {
        let job = try await store.job()
        var hide: [SilentDevice] = []
        var delete: [SilentDevice] = []
        if let tick = job?.lastTick {
            let totals = rules.totals(at: tick)
            if let total = totals.delete, let until = try await store.tick(atMost: total) {
                delete = try await store.silentDevices(heardThrough: until.through, limit: limit)
            }
            if let until = try await store.tick(atMost: totals.hide) {
                hide = try await store.silentDevices(
                    heardThrough: until.through, grace: rules.grace(at: tick), isHidden: false, limit: limit)
            }
        }
        var silent: [SilentDevice] = []
        if let until = job?.waiting?.approval.heardThrough {
            // Without deletions, an approval changes nothing for the ghosts of earlier years.
            silent = try await store.silentDevices(
                heardThrough: until, grace: nil, isHidden: rules.deleteAfter == nil ? false : nil, limit: limit)
        }
        self.init(
            job: job, inactiveAfter: rules.inactiveAfter, deleteAfter: rules.deleteAfter, hide: hide, delete: delete,
            silent: silent)
        retireAfter = rules.retireAfter
        deleteSoon = try await Self.deleteSoon(rules, store, limit: limit)
    }

    package static func deleteSoon(
        _ rules: PruneRules, _ store: any PruneStore, limit: Int
    ) async throws(StoreError) -> [SilentDevice] {
        guard rules.deleteAfter != nil, let tick = try await store.job()?.lastTick,
            let total = rules.totals(at: tick).delete,
            let until = try await store.tick(atMost: total + rules.warningLead)
        else { return [] }
        return try await store.silentDevices(heardThrough: until.through, limit: limit)
    }
}
