package import Logging
import Platform
package import Ports
import SQL
import Synchronization
package import Telemetry

/// The store on a PostgreSQL or TimescaleDB server, shared by any number of nodes.
///
/// Each workload has its own connection and thread, so that none blocks another: commits, flushes of `latest`, upkeep
/// (deletions, migrations, models), history and lists of devices, anomalies, the pruner, and all other reads.
package final class PostgresStore: ReadingStore, ModelStore, AlertStore, FaultStore, RecordStore,
    CareStore, PlantHolding, JournalStore
{
    private struct State {
        var opened: PostgresOpening.Opened?
        var isClosed = false
        var isReachable = false
        var settledAt: Moment?
    }

    private let url: PostgresURL
    let log: Logger
    let writer: PostgresSession
    let flusher: PostgresSession
    let upkeep: PostgresSession
    let historian: PostgresSession
    let searcher: PostgresSession
    let pruner: PostgresSession
    let reader: PostgresSession
    private let state = Mutex(State())
    let backlog = Mutex(CacheBacklog())
    let viewPlan = Mutex(ViewPlan())
    let heard = Mutex(HeardDevices())
    let chunks = ChunkManager()
    let proof = StoreProof()
    /// How often the node has noticed a step back.
    let stepsCount = Atomic(0)
    /// Whether `StoreMove` uses this store.
    let isMoveTarget = Atomic(false)
    let damage = Mutex<StoreTrouble?>(nil)
    let watching = Mutex(TimescaleWatch())

    /// - Parameter passwordFile: A file whose first line is the password. It overrides the password in the URL.
    package init(url: PostgresURL, passwordFile: String? = nil, logger: Logger) {
        self.url = url
        log = logger
        let connector = Connector(url: url, passwordFile: passwordFile)
        func session(_ purpose: String) -> PostgresSession {
            PostgresSession(purpose, connector: connector, log: logger)
        }
        writer = session("writer")
        flusher = session("latest")
        upkeep = session("upkeep")
        historian = session("history")
        searcher = session("anomalies")
        pruner = session("pruner")
        reader = session("reader")
    }

    package var kind: StoreKind {
        StoreKind(name: "postgres", timescale: chunks.server.kind)
    }

    package var isReachable: Bool { state.withLock { $0.isReachable } }

    package func prepare() async throws(StoreError) -> FlockID {
        var generator = SystemRandomNumberGenerator()
        let fresh = FlockID(using: &generator)
        let (url, log) = (url, log)
        let opened = try await reaching { () async throws(StoreError) in
            let opened = try await self.prepared { () async throws(StoreError) in
                try await self.upkeep.use("preparing \(url)", of: nil) { link throws(Failure) in
                    let opened = try PostgresOpening.prepare(link, fresh: fresh, url, log: log)
                    if !self.isMoveTarget.load(ordering: .relaxed) { try StoreMove.refuseUnfinished(link, url) }
                    return opened
                }
            }
            try self.state.withLock { state throws(StoreError) in
                if let known = state.opened?.flock, known != opened.flock {
                    throw StoreError(
                        .unusable, "\(url) was flock \(known) and is \(opened.flock) now: bring the old database back")
                }
                state.opened = opened
            }
            if opened.flock == fresh { self.viewPlan.withLock { $0.noteCreated() } }
            self.proof.opened(opened.flock)
            self.chunks.server = opened.timescale
            self.chunks.forget()
            return opened
        }
        log.info("the store is open", metadata: ["store": "\(url)", "timescaledb": "\(opened.timescale.kind)"])
        if opened.timescale.hasChunks { watch() }
        await sweep(for: PostgresLimits.sweepOnPrepareMicroseconds)
        return opened.flock
    }

    /// Maps `.refused` to `.unavailable`: preparation involves no readings, so a retry may succeed.
    private func prepared<T>(_ body: () async throws(StoreError) -> T) async throws(StoreError) -> T {
        do throws(StoreError) {
            return try await body()
        } catch {
            throw error.code == .refused ? StoreError(.unavailable, error.message, cause: error.cause) : error
        }
    }

    package func close() async {
        state.withLock {
            $0.isClosed = true
            $0.isReachable = false
        }
        watching.withLock { $0.end() }
        for session in [writer, flusher, upkeep, historian, searcher, pruner, reader] { await session.close() }
    }

    // MARK: Writing

    /// Shorter scores save room only in compressed chunks. A move keeps the scores that it finds.
    private var cutsScores: Bool { chunks.server.kind == .community && !isMoveTarget.load(ordering: .relaxed) }

    package func commit(_ transaction: StoreTransaction) async throws(StoreError) -> Checkpoint {
        let doing = "storing \(transaction.readingsCount) readings"
        // Readings that are set aside go to quarantine, so no chunks are prepared for them.
        let stored = transaction.aside.isEmpty ? transaction.batches : []
        let done = try await use(writer, doing) { link throws(Failure) in
            let (step, row) = try self.storing(stored, link) { () throws(Failure) in
                var step = PostgresCommitStep(transaction, on: link, cutsScores: self.cutsScores)
                let row = try step.run()
                return (step, row)
            }
            let isMuch = link.unsettledCommits >= PostgresLimits.commitsBeforeSettling
            if isMuch { link.unsettledCommits = 0 }
            let (counts, late) = (step.counts, step.late)
            self.backlog.withLock { $0.note(counts, late: late, now: SystemClock().moment) }
            return (row: row, refused: step.refused, isMuch: isMuch)
        }
        if let first = done.refused.first {
            log.warning(
                "the store refused readings; they are in its quarantine table",
                metadata: ["count": "\(done.refused.count)", "first": "\(first.reason)"])
        }
        if done.isMuch { await settle() }
        workAhead()
        return done.row
    }

    package func rehearse(_ batches: [ScoredBatch]) async throws(StoreError) -> Int {
        let transaction = StoreTransaction(rehearsing: batches)
        return try await use(writer, "trying \(transaction.readingsCount) readings") { link throws(Failure) in
            try self.storing(batches, link) { () throws(Failure) in
                var step = PostgresCommitStep(transaction, on: link)
                return try step.rehearse()
            }
        }
    }

    /// Writes in several transactions, so that a deletion does not wait for all rows.
    package func flush(latest rows: [LatestRow]) async throws(StoreError) -> [Series] {
        var rest = heard.withLock { $0.takeReports(from: rows, SystemClock().moment) }[...]
        var unknown: [Series] = []
        var refused = 0
        while !rest.isEmpty {
            let part = Array(rest.prefix(SQLLimits.flushRowsPerTransaction))
            let done = try await use(flusher, "writing \(part.count) latest rows") { link throws(Failure) in
                try PostgresLatest.flush(part, link)
            }
            unknown += done.unknown
            refused += done.refused
            rest = rest.dropFirst(part.count)
        }
        if refused > 0 {
            log.warning(
                "the store cannot hold some latest rows; the readings themselves are kept",
                metadata: ["count": "\(refused)"])
        }
        let due = state.withLock { $0.settledAt }?.advanced(byMicroseconds: PostgresLimits.settlingPauseMicroseconds)
        if SQLLimits.mayFoldCounts(flushing: rows.count), due.map({ $0 <= SystemClock().moment }) ?? true {
            await settle()
        }
        await sweep(for: 0)
        return unknown
    }

    package func record(_ change: AlertChange) async throws(StoreError) -> Set<AlertDelivery.Key> {
        try await use(flusher, "writing alerts") { link throws(Failure) in try PostgresAlerts.record(change, link) }
    }

    package func keep(_ scores: [ShadowScore]) async throws(StoreError) {
        for start in stride(from: 0, to: scores.count, by: ShadowScore.partMax) {
            let part = scores[start...].prefix(ShadowScore.partMax)
            try await use(flusher, "keeping shadow scores") { link throws(Failure) in try ShadowSQL.keep(part, link) }
        }
    }

    package func delete(_ device: DeviceID, isKnown: Bool, leaving lines: [JournalEntry]) async throws(StoreError)
        -> Instant?
    {
        try await use(upkeep, "deleting device \(device)") { link throws(Failure) in
            try DeletionSQL.entomb(device, isKnown: isKnown, leaving: lines, link)
        }
    }

    package func deletions() async throws(StoreError) -> Int64 {
        try await use(flusher, "reading the count of deletions", isRead: true) { link throws(Failure) in
            try link.polled("SELECT max(deletions) FROM flock").int64(0, 0)
        }
    }

    /// Folds the pending reading counts. A failure is harmless because they remain in `reading_counts`.
    private func settle() async {
        state.withLock { $0.settledAt = SystemClock().moment }
        let isSeldom = hasLatestView
        do {
            try await use(upkeep, "adding up counts") { link throws(Failure) in
                try ReadingCounts.settle(isSeldom: isSeldom, link)
            }
        } catch {
            log.debug("could not add up the reading counts; will retry later", metadata: ["error": "\(error)"])
        }
    }

    package func sweep(for microseconds: Int64) async {
        let start = SystemClock().moment
        let deadline = start.advanced(byMicroseconds: microseconds)
        let passing = start.advanced(byMicroseconds: max(microseconds, PostgresLimits.passingMicroseconds))
        do {
            while true {
                let outcome = try await use(upkeep, "removing deleted readings") { link throws(Failure) in
                    try SweepSQL.run(self.chunks, link)
                }
                guard outcome != .done else { return }
                guard SystemClock().moment < (outcome == .passed ? passing : deadline) else { return }
            }
        } catch {
            log.warning(
                "could not remove deleted readings from the database; will retry later", metadata: ["error": "\(error)"]
            )
        }
    }

    // MARK: Reading

    /// Reads the checkpoint after all of this node's commits, including one left in flight by a broken connection.
    package func checkpoint(of log: LogID) async throws(StoreError) -> Checkpoint? {
        try await use(writer, "reading the checkpoint of \(log)", isRead: true) { link throws(Failure) in
            try link.poll("\(CheckpointTable.ofLog) FOR SHARE", [.log(log)], CheckpointTable.row).first
        }
    }

    package func tombstones(in slots: [Slot], limit: Int) async throws(StoreError) -> [Tombstone] {
        try await use(reader, "reading tombstones", isRead: true) { link throws(Failure) in
            try DeletionSQL.tombstones(in: slots, limit: limit, link)
        }
    }

    package func devices(after: DeviceID?, limit: Int) async throws(StoreError) -> [DeviceRow] {
        try await use(historian, "reading devices", isRead: true) { link throws(Failure) in
            try PostgresDeviceListing.page(after: after, limit: limit, link)
        }
    }

    package func deviceMetrics(after: DeviceID?, limit: Int) async throws(StoreError) -> [DeviceMetrics] {
        try await use(historian, "reading the metrics of devices", isRead: true) { link throws(Failure) in
            try PostgresDeviceListing.metrics(after: after, limit: limit, link)
        }
    }

    package func device(_ device: DeviceID) async throws(StoreError) -> DeviceRow? {
        try await use(reader, "reading device \(device)", isRead: true) { link throws(Failure) in
            try PostgresDeviceListing.one(device, link)
        }
    }

    // MARK: Shared helpers

    func use<T: Sendable>(
        _ session: PostgresSession, _ doing: String, isRead: Bool = false,
        _ body: @Sendable (Link) throws(Failure) -> T
    ) async throws(StoreError) -> T {
        let flock = try state.withLock { state throws(StoreError) in
            guard !state.isClosed else { throw StoreError.closed }
            guard let opened = state.opened else { throw StoreError.unopened }
            return opened.flock
        }
        return try await reaching { () async throws(StoreError) in
            try await session.use(doing, of: flock, isRead: isRead) { link throws(Failure) in
                link.names.align(stepsCount: self.stepsCount.load(ordering: .relaxed))
                return try body(link)
            }
        }
    }

    func note(isReachable: Bool) {
        state.withLock { $0.isReachable = isReachable && !$0.isClosed }
    }
}
