package import Logging
import Platform
package import Ports
import SQL
import Synchronization
package import Telemetry

/// The embedded store: one SQLite file, shared by the nodes of one machine.
///
/// One connection writes and a few read. Write-ahead logging keeps them from blocking each other, and
/// `synchronous=FULL` makes commits durable. `FairWriteLock` serializes the writes of different nodes.
package final class SQLiteStore: ReadingStore, ModelStore, AlertStore, FaultStore, RecordStore,
    CareStore, PlantHolding, JournalStore
{
    private struct State {
        var readers: SQLiteReaders?
        var flock: FlockID?
        var isClosed = false
        var isReachable = false
    }

    let path: String
    let log: Logger
    let writer: Writer
    let holdSign: HoldSign
    let proof = StoreProof()
    let conversionWait = Mutex(ConversionWait())
    private let state = Mutex(State())

    /// - Parameters:
    ///   - path: The database file. It and its folder are created if missing.
    ///   - keepsReserve: Whether the store holds room for the time when the disk is full (`DiskReserve`).
    ///   - clock: The store's clock. Tests replace the machine's with their own.
    package init(
        path: String, logger: Logger, keepsReserve: Bool = false,
        clock: @escaping @Sendable () -> Instant = { SystemClock().instant }
    ) {
        self.path = path
        (log, holdSign) = (logger, HoldSign(beside: path))
        writer = Writer(
            path: path, reserveBytes: keepsReserve ? SQLiteLimits.reserveBytesMax : 0, log: logger, clock: clock)
    }

    package let kind = StoreKind(name: "sqlite", timescale: .none)

    package var isReachable: Bool { state.withLock { $0.isReachable } }

    var damage: DamageNote { writer.damage }

    package var troubles: [StoreTrouble] { damage.error.map { [StoreTrouble(damage: $0)] } ?? [] }

    /// Reads the whole file, so that damage shows in `troubles` before a query meets it. It blocks for as long as that takes.
    package func check() {
        do throws(StoreError) {
            let connection = try SQLiteOpening.reader(DatabaseLocation(unchecked: path), clock: writer.clock)
            try connection.check(as: path)
            if let place = try BlockCheck.damaged(in: connection).first { throw place.damage }
        } catch {
            if error.cause == .damage { note(damage: error) }
        }
    }

    package func prepare() async throws(StoreError) -> FlockID {
        let flock = try await reaching { () async throws(StoreError) in
            let opened = try await self.writer.prepare()
            return try self.state.withLock { state throws(StoreError) in
                if let known = state.flock, known != opened.flock {
                    throw StoreError(
                        .unusable, "\(self.path) was flock \(known) and is \(opened.flock) now: put the old file back")
                }
                state.flock = opened.flock
                state.readers = opened.readers
                return opened.flock
            }
        }
        proof.opened(flock)
        await sweep(for: SQLiteLimits.sweepOnPrepareMicroseconds)
        return flock
    }

    package func close() async {
        state.withLock {
            $0.isClosed = true
            $0.isReachable = false
        }
        await writer.close()
        holdSign.withdraw()
        state.withLock { $0.readers = nil }
    }

    // MARK: Writing

    package func commit(_ transaction: StoreTransaction) async throws(StoreError) -> Checkpoint {
        let done = try await reaching { () async throws(StoreError) in try await self.writer.commit(transaction) }
        if done.isMergeDue { await merge(after: transaction.readingsCount) }
        return done.row
    }

    package func rehearse(_ batches: [ScoredBatch]) async throws(StoreError) -> Int {
        try await reaching { () async throws(StoreError) in try await self.writer.rehearse(batches) }
    }

    package func flush(latest rows: [LatestRow]) async throws(StoreError) -> [Series] {
        let unknown = try await reaching { () async throws(StoreError) in try await self.writer.flush(rows) }
        await sweep(for: 0)
        return unknown
    }

    package func record(_ change: AlertChange) async throws(StoreError) -> Set<AlertDelivery.Key> {
        try await reaching { () async throws(StoreError) in try await self.writer.record(change) }
    }

    package func keep(_ scores: [ShadowScore]) async throws(StoreError) {
        for start in stride(from: 0, to: scores.count, by: ShadowScore.partMax) {
            let part = scores[start...].prefix(ShadowScore.partMax)
            try await reaching { () async throws(StoreError) in try await self.writer.keep(part) }
        }
    }

    package func delete(_ device: DeviceID, isKnown: Bool, leaving lines: [JournalEntry]) async throws(StoreError)
        -> Instant?
    {
        try await reaching { () async throws(StoreError) in
            try await self.writer.entomb(device, isKnown: isKnown, leaving: lines)
        }
    }

    package func deletions() async throws(StoreError) -> Int64 {
        try await read("reading the count of deletions") { connection in
            let select = try connection.prepare("SELECT deletions FROM flock WHERE id = 1")
            return try select.step() ? select.int64(0) : 0
        }
    }

    package func sweep(for microseconds: Int64) async {
        let deadline = SystemClock().moment.advanced(byMicroseconds: microseconds)
        do {
            while try await writer.sweep(), SystemClock().moment < deadline {}
            while try await writer.giveRoomBack(), SystemClock().moment < deadline {}
        } catch {
            log.warning(
                "could not remove deleted readings from the file; will retry later", metadata: ["error": "\(error)"])
        }
    }

    // MARK: Reading

    /// Readers see only synced commits and would miss a transaction in flight, so this waits for the writer first.
    package func checkpoint(of log: LogID) async throws(StoreError) -> Checkpoint? {
        await writer.settle()
        return try await read("reading the checkpoint of \(log)") { connection in
            try connection.checkpoint(of: log)
        }
    }

    package func saved(in slots: [Slot]) async throws(StoreError) -> SavedRows {
        try await scanning("reading latest rows") { tables in try tables.saved(in: slots) }
    }

    package func tombstones(in slots: [Slot], limit: Int) async throws(StoreError) -> [Tombstone] {
        let search = TombstoneSearch(slots: slots, limit: limit)
        return try await read("reading tombstones") { connection in try search.run(connection) }
    }

    package func devices(after: DeviceID?, limit: Int) async throws(StoreError) -> [DeviceRow] {
        try await read("reading devices") { connection in
            try SQLiteDeviceListing.page(after: after, limit: limit, connection)
        }
    }

    package func deviceMetrics(after: DeviceID?, limit: Int) async throws(StoreError) -> [DeviceMetrics] {
        try await read("reading the metrics of devices") { connection in
            try SQLiteDeviceListing.metrics(after: after, limit: limit, connection)
        }
    }

    package func device(_ device: DeviceID) async throws(StoreError) -> DeviceRow? {
        try await read("reading device \(device)") { connection in
            try SQLiteDeviceListing.one(device, connection)
        }
    }

    // MARK: Shared helpers

    func openReaders() throws(StoreError) -> SQLiteReaders {
        try state.withLock { state throws(StoreError) in
            guard !state.isClosed else { throw StoreError.closed }
            guard let readers = state.readers else { throw StoreError.unopened }
            return readers
        }
    }

    func note(damage error: StoreError) { damage.note(error) }

    func note(isReachable: Bool) {
        state.withLock { $0.isReachable = isReachable && !$0.isClosed }
    }
}
