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

/// The marks and deeds of either database.
package struct SQLContinuity<Base: ContinuingStore>: ContinuityStore {
    /// Sums of ids are taken modulo this prime, so that they cannot overflow.
    private static var modulus: Int64 { 1_000_000_007 }

    private let store: Base
    private let deedBytesMax: Int

    package init(_ store: Base, deedBytesMax: Int = Deed.rememberedBytesMax) {
        (self.store, self.deedBytesMax) = (store, deedBytesMax)
    }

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
                if connection.dialect == .postgres, try connection.poll("SELECT pg_is_in_recovery()") != 0 {
                    throw StoreError(.unavailable, "the server is a standby: point --store at the primary")
                }
                var view = StoreView(flock: flock)
                for log in logs {
                    let rows = try connection.poll(CheckpointTable.ofLog, [.log(log)], CheckpointTable.row)
                    view.positions[log] = rows.first?.position
                }
                let marks = try connection.poll("SELECT node, count, time, since, lost, step FROM marks", []) {
                    ($0.text(0), Self.mark($0))
                }
                view.marks = Dictionary(marks) { first, _ in first }
                return view
            }
        }
    }

    private static func mark(_ row: some SQLRow) -> StoreMark {
        var mark = StoreMark(count: row.int64(1), time: row.time(2), since: row.time(3), lost: row.bits(4))
        guard !row.isNull(5) else { return mark }
        mark.step = try? ByteReader.read(all: row.bytes(5)) { reader throws(FormatError) in
            try StepBack(decoding: &reader)
        }
        return mark
    }

    package func show(_ step: StepBack) async throws(StoreError) {
        var writer = ByteWriter()
        step.encode(into: &writer)
        let values: [SQLValue] = [.bytes(writer.bytes), .text(withSight { _ in }.node)]
        try await marking {
            try await store.write("noting a step back") {
                _ = try $0.run("UPDATE marks SET step = $1 WHERE node = $2", values)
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

    // MARK: Deeds

    package func deeds(
        from first: Deed.ID, unless known: Set<Deed.ID>
    ) async throws(StoreError) -> (ids: Set<Deed.ID>, first: Deed.ID)? {
        let rows = "FROM deeds WHERE id >= $1 AND finished = 1"
        let excess = """
            SELECT id + 1 FROM (
                SELECT id, count(*) OVER newer AS place, sum(length(body)) OVER newer AS total \(rows)
                WINDOW newer AS (ORDER BY id DESC)
            ) AS newest WHERE place > \(Deed.rememberedMax) OR total > \(deedBytesMax) ORDER BY id DESC LIMIT 1
            """
        let sum = "SELECT CAST(coalesce(sum(id % \(Self.modulus) + 1), 0) AS bigint) \(rows)"
        let expected: Int64 = known.reduce(0) { $0 + $1 % Self.modulus + 1 }
        return try await store.read("listing deletions and imports") { connection in
            guard try !known.isEmpty || connection.hasRows(in: "deeds") else { return nil }
            let first = try connection.poll(excess, [.int64(first)]) ?? first
            guard try connection.poll(sum, [.int64(first)]) != expected else { return nil }
            return (Set(try connection.select("SELECT id \(rows)", [.int64(first)]) { $0.int64(0) }), first)
        }
    }

    package func deed(_ id: Deed.ID) async throws(StoreError) -> Deed? {
        try await store.read("reading a deletion or an import") { connection in
            let sql = "SELECT body FROM deeds WHERE id = $1 AND finished = 1"
            return try connection.select(sql, [.int64(id)]) { DeedTable.row($0) }.first
        }
    }

    package func begin(_ erasure: Erasure) async throws(StoreError) {
        try await store.write("noting a deletion") {
            _ = try DeedTable.insert(.erasure(erasure), isFinished: false, $0)
        }
    }

    package func finish(_ erasure: Erasure) async throws(StoreError) {
        let count = try await store.write("finishing a deletion") { connection in
            try connection.run(
                "UPDATE deeds SET finished = 1, time = $3, body = $4 WHERE id = $1 AND device = $2",
                DeedTable.values(.erasure(erasure)))
        }
        guard count > 0 else { throw StoreError(.unavailable, "the store went back during the deletion: delete again") }
    }

    package func redo(_ deed: Deed) async throws(StoreError) {
        switch deed {
        case .erasure(let erasure): try await deleteAgain(erasure)
        case .note(let row): try await store.write("noting an import again") { try ImportTable.write(row, $0) }
        }
    }

    private func deleteAgain(_ erasure: Erasure) async throws(StoreError) {
        let device = try await store.device(erasure.device)
        let readings = erasure.choice == nil ? try await readings(of: device, ifAllUntil: erasure.time) : nil
        let reason = "repeats the deletion of \(erasure.time), which the store had lost"
        let isNew = try await store.write("repeating a deletion") { connection in
            try Base.stopCommits(connection)
            let isNew = try DeedTable.insert(.erasure(erasure), isFinished: false, connection)
            if isNew {
                let decision: AuditRow.Decision = erasure.choice == nil ? .delete : .drop
                try connection.audit(decision, job: AuditRow.operatorJob, of: erasure.device, reason, nil)
            }
            if erasure.choice == nil, try DeedTable.isUnfinished(erasure.id, connection) {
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
