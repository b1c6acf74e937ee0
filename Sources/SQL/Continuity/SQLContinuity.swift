package import Ports
import Synchronization
package import Telemetry

/// What each database adds to `SQLContinuity`.
package protocol ContinuingStore: SQLStore, ReadingStore, JournalStore {
    func forgetCaches()

    /// Waits for running commits, and keeps new ones out until the transaction ends.
    static func stopCommits(_ connection: Connection) throws

    /// Leaves the tombstone, and deletes its device if that has exactly so many readings.
    static func entomb(_ tombstone: Tombstone, ifItHas readings: UInt64?, _ connection: Connection) throws
}

/// The marks and erasures of either database.
package struct SQLContinuity<Base: ContinuingStore>: ContinuityStore {
    /// Sums of ids are taken modulo this prime, so that they cannot overflow.
    private static var modulus: Int64 { 1_000_000_007 }
    /// An erasure of more bytes lists readings. It loses that list once no node remembers it.
    private static var keptBytesMax: Int { 1_024 }

    private let store: Base

    package init(_ store: Base) { self.store = store }

    package func withSight(_ change: (inout StoreSight) -> Void) -> StoreSight {
        store.proof.state.withLock {
            change(&$0.sight)
            return $0.sight
        }
    }

    package func shut(because reason: String?) { store.proof.state.withLock { $0.obstacle = reason } }

    package func forgetCaches() { store.forgetCaches() }

    // MARK: Marks

    private func marking<T: Sendable>(_ body: () async throws -> T) async throws(StoreError) -> T {
        do { return try await StoreProof.$isMarking.withValue(true) { try await body() } } catch {
            throw StoreError(from: error)
        }
    }

    package func view(of logs: Set<LogID>) async throws(StoreError) -> StoreView {
        guard let flock = store.proof.state.withLock({ $0.flock }) else { throw .unopened }
        return try await marking {
            try await store.read("reading the marks") { connection in
                // A pooler can lead an open connection to a standby, whose lag is no step back.
                if connection.dialect == .postgres, try connection.int64("SELECT pg_is_in_recovery()") != 0 {
                    throw StoreError(.unavailable, "the server is a standby: point --store at the primary")
                }
                var view = StoreView(flock: flock)
                for log in logs {
                    let rows = try connection.select(CheckpointTable.ofLog, [.log(log)], CheckpointTable.row)
                    view.positions[log] = rows.first?.position
                }
                let marks = try connection.select("SELECT node, count, time, since, lost FROM marks", []) {
                    ($0.text(0), StoreMark(count: $0.int64(1), time: $0.time(2), since: $0.time(3), lost: $0.bits(4)))
                }
                view.marks = Dictionary(marks) { first, _ in first }
                return view
            }
        }
    }

    package func advanceMark() async throws(StoreError) {
        try await marking { try await store.write("advancing the mark") { _ in } }
    }

    package func put(_ mark: StoreMark, replacing old: Int64?) async throws(StoreError) -> Bool {
        let node = SQLValue.text(withSight { _ in }.node)
        return try await marking {
            try await store.write("setting the mark") { connection in
                guard try connection.int64("SELECT count FROM marks WHERE node = $1", [node]) == old else {
                    return false
                }
                try connection.run(
                    """
                    INSERT INTO marks (node, count, time, since, lost) VALUES ($1, $2, $3, $4, $5)
                    ON CONFLICT (node) DO UPDATE SET count = $2, time = $3, since = $4, lost = $5
                    """, [node, .int64(mark.count), .time(mark.time), .time(mark.since), .bits(mark.lost)])
                return true
            }
        }
    }

    // MARK: Erasures

    package func erasures(
        from first: Erasure.ID, unless known: Set<Erasure.ID>
    ) async throws(StoreError) -> Set<Erasure.ID>? {
        let ids =
            "SELECT id FROM erasures WHERE id >= $1 AND finished = 1 ORDER BY id DESC LIMIT \(Erasure.rememberedMax)"
        let sum = "SELECT CAST(coalesce(sum(id % \(Self.modulus) + 1), 0) AS bigint) FROM (\(ids)) AS newest"
        let expected: Int64 = known.reduce(0) { $0 + $1 % Self.modulus + 1 }
        return try await store.read("listing deletions") { connection in
            guard try connection.int64(sum, [.int64(first)]) != expected else { return nil }
            return Set(try connection.select(ids, [.int64(first)]) { $0.int64(0) })
        }
    }

    package func erasure(_ id: Erasure.ID) async throws(StoreError) -> Erasure? {
        try await store.read("reading a deletion") { connection in
            let sql = "SELECT body FROM erasures WHERE id = $1 AND finished = 1"
            return try connection.select(sql, [.int64(id)]) { ErasureTable.row($0) }.first
        }
    }

    package func begin(_ erasure: Erasure) async throws(StoreError) {
        try await store.write("noting a deletion") { connection in
            _ = try Self.insert(erasure, connection)
            try connection.run(
                "UPDATE erasures SET body = $1 WHERE id < $2 AND length(body) > \(Self.keptBytesMax)",
                [.bytes([0]), .int64(Erasure.firstRemembered(at: erasure.time))])
        }
    }

    private static func insert(_ erasure: Erasure, _ connection: Base.Connection) throws -> Bool {
        let sql =
            "INSERT INTO erasures (id, device, time, body, finished) VALUES ($1, $2, $3, $4, 0) ON CONFLICT DO NOTHING"
        return try connection.run(sql, ErasureTable.values(erasure)) > 0
    }

    package func finish(_ erasure: Erasure) async throws(StoreError) {
        let count = try await store.write("finishing a deletion") { connection in
            try connection.run(
                "UPDATE erasures SET finished = 1, time = $3, body = $4 WHERE id = $1 AND device = $2",
                ErasureTable.values(erasure))
        }
        guard count > 0 else { throw StoreError(.unavailable, "the store went back during the deletion: delete again") }
    }

    package func redo(_ erasure: Erasure) async throws(StoreError) {
        let device = try await store.device(erasure.device)
        let readings = erasure.choice == nil ? try await readings(of: device, ifAllUntil: erasure.time) : nil
        let reason = "repeats the deletion of \(erasure.time), which the store had lost"
        let isNew = try await store.write("repeating a deletion") { connection in
            try Base.stopCommits(connection)
            let isNew = try Self.insert(erasure, connection)
            if isNew {
                let decision: AuditRow.Decision = erasure.choice == nil ? .delete : .drop
                try connection.audit(decision, job: AuditRow.operatorJob, of: erasure.device, reason, nil)
            }
            if erasure.choice == nil, try ErasureTable.isUnfinished(erasure.id, connection) {
                try Base.entomb(Tombstone(device: erasure.device, time: erasure.time), ifItHas: readings, connection)
            }
            return isNew
        }
        if isNew, let choice = erasure.choice {
            var entry = JournalEntry(.deletion, Alarm.Remark(by: "Starling", at: erasure.time, note: reason))
            entry.id = String(erasure.id, radix: 16)
            (entry.device, entry.metric, entry.span) = (erasure.device, choice.series.metric, choice.range)
            _ = try await store.add(entry)
        }
        for metric in try await store.device(erasure.device)?.metrics ?? []
        where erasure.choice.map({ $0.series.metric == metric }) ?? true {
            _ = try await store.delete(erasure.repeated(in: metric))
        }
        try await finish(erasure)
    }

    /// Nil if the device has reported since, so that only its earlier readings may go.
    private func readings(of row: DeviceRow?, ifAllUntil time: Instant) async throws(StoreError) -> UInt64? {
        guard let row else { return nil }
        for metric in row.metrics {
            let later = try await store.history(
                of: Series(device: row.device, metric: metric), from: time.advanced(byMicroseconds: 1),
                to: .distantFuture,
                after: nil, limit: 1)
            guard later.isEmpty else { return nil }
        }
        return row.readings
    }
}
