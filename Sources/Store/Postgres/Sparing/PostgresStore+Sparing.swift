import Logging
import Platform
package import Ports
import SQL
import Synchronization
package import Telemetry

/// Gives saved rows with the readings since, once `latest` is a view.
extension PostgresStore: SparingStore {
    var hasLatestView: Bool { viewPlan.withLock { $0.exists } }

    package var sparedSeriesMax: Int { hasLatestView ? PostgresLimits.sparedSeriesMax : 0 }

    package func adapt(toSeries count: Int, besideOlderNodes: Bool) async {
        let now = SystemClock().moment
        guard let makes = viewPlan.withLock({ $0.look(seriesCount: count, besideOlderNodes: besideOlderNodes, now) })
        else { return }
        do throws(StoreError) {
            let exists = try await use(flusher, "looking at the table latest", isRead: !makes) { link throws(Failure) in
                try makes ? LatestView.make(link) : LatestView.exists(link)
            }
            viewPlan.withLock { $0.note(exists: exists) }
            guard makes else { return }
            guard !exists else {
                return log.notice("the table latest is now a view, and nodes save their states seldom")
            }
            viewPlan.withLock { $0.waitAnew() }
            log.notice("nodes would write far less if you had no view, trigger or the like on the table latest")
        } catch {
            log.debug("could not look at the table latest; will retry later", metadata: ["error": "\(error)"])
        }
    }

    package func hear(_ devices: [DeviceID], _ need: HeardNeed) async throws(StoreError) {
        let (now, storable) = (SystemClock().moment, devices.filter { SafeText.isStorable($0.text) })
        var rest = heard.withLock { $0.due(after: storable, need, now) }[...]
        while case let part = Array(rest.prefix(SQLLimits.flushRowsPerTransaction)), !part.isEmpty {
            try await use(flusher, "noting that \(part.count) devices report") { link throws(Failure) in
                try PostgresLatest.hear(part, link)
            }
            heard.withLock { $0.noteStored(part, now) }
            rest = rest.dropFirst(part.count)
        }
        if case .roughly(let time) = need { try await SteadyDevices.vouch(within: time, now, in: self) }
    }

    package func newest(in slots: [Slot]) async throws(StoreError) -> SavedRows {
        try await rows(in: slots, isFresh: true).saved
    }

    package func saved(in slots: [Slot]) async throws(StoreError) -> SavedRows {
        let found = try await rows(in: slots, isFresh: false)
        var saved = found.saved
        guard !saved.rows.isEmpty else { return saved }
        let (doing, chunks) = ("reading the readings after latest rows", chunks)
        let map = try await use(reader, doing, isRead: true) { link throws(Failure) in
            try LatestView.exists(link) ? chunks.map(link) : nil
        }
        for query in map.map({ PostgresTrails.queries(after: saved.rows, ids: found.ids, in: $0) }) ?? [] {
            let points = try await use(reader, doing, isRead: true) { link throws(Failure) in try query.points(link) }
            saved.later.merge(points, uniquingKeysWith: +)
        }
        saved.silentSince = try await PostgresTrails.silences(after: saved, ids: found.ids, in: self)
        return saved
    }

    private func rows(in slots: [Slot], isFresh: Bool) async throws(StoreError) -> (saved: SavedRows, ids: [Int64]) {
        var rest = Set(slots).sorted()[...]
        var (saved, ids) = (SavedRows(), [Int64]())
        while !rest.isEmpty {
            let part = rest.prefix(PostgresLimits.slotsPerQuery)
            let more = try await use(reader, "reading latest rows", isRead: true) { link throws(Failure) in
                try PostgresLatest.read(part, isFresh: isFresh, link)
            }
            saved.rows += more.0.rows
            saved.lacking.formUnion(more.0.lacking)
            ids += more.ids
            rest = rest.dropFirst(part.count)
        }
        return (saved, ids)
    }
}
