package import Telemetry

/// Permanent storage for readings. Every adapter runs the same conformance suite.
///
/// Every call may block up to the adapter's timeout and throws only `StoreError`. A call that throws `.unavailable`
/// leaves nothing half done, except `commit`, whose outcome is unknown until `checkpoint(of:)` answers.
package protocol ReadingStore: DeviceListing {
    /// Opens the store, migrates it and returns the cluster id. Each numbered migration runs once, on the first node to
    /// arrive. Call this first; it may be retried after `.unavailable`.
    func prepare() async throws(StoreError) -> FlockID

    /// `sqlite` or `postgres`, and its capabilities.
    var kind: StoreKind { get }

    /// Known problems that need an operator's attention. Performs no I/O.
    var troubles: [StoreTrouble] { get }

    /// Transfers the log's checkpoint to `writer` if `old` holds it, fencing off earlier writers' in-flight
    /// transactions. Idempotent.
    /// - Parameter reach: the claim fails if the checkpoint is beyond it. A takeover of `old`'s copy can move it there.
    /// - Returns: the resulting checkpoint, whichever writer holds it; nil if the log has none.
    func claim(log: LogID, from old: WriterID, by writer: WriterID, reach: LogPosition) async throws(StoreError)
        -> Checkpoint?

    /// Creates a checkpoint held by `writer`, unless the log already has one. `node` is informational.
    /// - Parameter replaced: the retired log id whose unstored readings this log takes over. Its checkpoint is closed
    ///   (`accepted` becomes `position`) in the same transaction, so it does not count as orphaned. If `writer` holds it, it
    ///   passes to `WriterID.retired`: a peer that acts in the writer's name would otherwise raise `accepted` again.
    func register(
        log: LogID, node: String, by writer: WriterID, replacing replaced: LogID?
    ) async throws(StoreError) -> Checkpoint

    /// A log's checkpoint; nil if it was never registered, or the store was restored from an earlier backup. The result
    /// is durable: the call waits until any in-doubt commit is resolved.
    func checkpoint(of log: LogID) async throws(StoreError) -> Checkpoint?

    /// Every log's row, for the ledger and for `orphaned`.
    func checkpoints() async throws(StoreError) -> [Checkpoint]

    /// In ONE durable transaction: locks the log's checkpoint, checks it against `transaction.start` and
    /// `transaction.writer`, inserts the readings (deduplicated by series, time and value), skips those of deleted
    /// devices, quarantines refused rows and `transaction.aside`, and updates the position and counters.
    /// - Throws: `.conflict` if the position or writer differs, `.refused` if the store rejected the whole transaction
    ///   for a reason that may be specific to it, `.unavailable` if the outcome is unknown.
    /// - Returns: the committed checkpoint.
    func commit(_ transaction: StoreTransaction) async throws(StoreError) -> Checkpoint

    /// A dry run of `commit`: inserts the readings and rolls back, without reading any checkpoint. Distinguishes bad
    /// readings from a store that refuses everything.
    /// - Throws: the same errors as `commit`.
    /// - Returns: how many readings would be stored, excluding duplicates, deleted devices and quarantined rows.
    func rehearse(_ batches: [ScoredBatch]) async throws(StoreError) -> Int

    /// Upserts `latest` rows unless the stored row is newer (`ReadingAge`). Devices that reported are unhidden, and
    /// their `last_heard` is set to the store's time.
    /// - Returns: the series unknown to the store, because they were deleted or have no stored reading yet.
    @discardableResult
    func flush(latest rows: [LatestRow]) async throws(StoreError) -> [Series]

    /// The `latest` rows of these slots, from which a new owner warms up. Retired devices have none.
    func saved(in slots: [Slot]) async throws(StoreError) -> SavedRows

    /// All series of these slots, also those without a `latest` row and those of retired devices.
    func series(in slots: [Slot]) async throws(StoreError) -> [ListedSeries]

    /// The time of the first later reading, for each series that has one. The keys are `ListedSeries.id`s.
    func firstTimes(after times: [Int64: Instant]) async throws(StoreError) -> [Int64: Instant]

    /// The spans that commits have noted, in the order of their ids.
    func unscoredSpans(after id: Int64, limit: Int) async throws(StoreError) -> [UnscoredSpan]

    /// Removes these spans, except those to which a commit has added since.
    func forget(unscored spans: [UnscoredSpan]) async throws(StoreError)

    /// The readings that commits have noted as backdated, by series and time.
    func backdatedReadings(after last: Reading?, limit: Int) async throws(StoreError) -> [BackdatedReading]

    /// Removes the notes of these readings.
    func forget(backdated readings: [Reading]) async throws(StoreError)

    /// The `LatestRow.state` of each of these series that has one.
    func states(of series: [Series]) async throws(StoreError) -> [Series: [UInt8]]

    /// Up to `limit` of the newest tombstones in these slots. They keep a new owner from mistaking a deleted device's
    /// replayed readings for new activity.
    func tombstones(in slots: [Slot], limit: Int) async throws(StoreError) -> [Tombstone]

    /// Readings of a series in `from..<to`, oldest first, at most `limit`, after the (time, value) of `after`.
    /// - Throws: `.unknownSeries` if the store never saw it.
    func history(
        of series: Series, from: Instant, to: Instant, after: HistoryPoint?, limit: Int
    ) async throws(StoreError) -> [HistoryPoint]

    /// Downsamples a series in `from..<to` for a chart of `points` points, oldest first: the minimum and maximum of each
    /// time bucket, and the anomalies (the highest-scoring, if there are very many).
    /// - Returns: nil if downsampling is no faster than reading everything.
    /// - Throws: `.unknownSeries` if the store never saw the series.
    func outline(
        of series: Series, from: Instant, to: Instant, points: Int
    ) async throws(StoreError) -> [HistoryPoint]?

    /// Gives the summariser the readings of a series in its window.
    /// - Throws: `.unknownSeries` if the store never saw the series.
    func summarise(_ series: Series, with summariser: Summariser) async throws(StoreError) -> Summariser

    /// The same for a log of days.
    func fill(_ log: DayLog, from series: Series) async throws(StoreError) -> DayLog

    /// Deletes the oldest of the chosen readings, as many as suit one transaction.
    /// - Returns: nil if the choice's range has no readings.
    /// - Throws: `.unknownSeries` if the store never saw the series.
    func deletePart(of choice: ReadingChoice) async throws(StoreError) -> DeletedPart?

    /// Anomalous readings in `from..<to`, newest first, at most `limit`, by device and metric if given.
    func anomalies(_ query: AnomalyQuery) async throws(StoreError) -> [AnomalyRow]

    func device(_ device: DeviceID) async throws(StoreError) -> DeviceRow?

    /// In one transaction, deletes the device and writes an audit row, the journal's `lines` and a tombstone with the
    /// store's time. Its readings become unreachable; `sweep` removes them later.
    /// - Parameter isKnown: whether an owner knows the device. If so, the tombstone is written even if its first
    ///   readings have not reached the store.
    /// - Returns: the tombstone's time; nil, writing nothing, if the device is unknown.
    func delete(_ device: DeviceID, isKnown: Bool, leaving lines: [JournalEntry]) async throws(StoreError) -> Instant?

    /// Removes the rows of deleted devices for about `microseconds`, and at least one batch. The next `prepare`,
    /// `flush` or `sweep` on any node continues. Errors are ignored, since the rows are already invisible.
    /// The embedded store then gives its free room back to the disk.
    func sweep(for microseconds: Int64) async

    /// A counter that increases whenever any node deletes or retires a device.
    func deletions() async throws(StoreError) -> Int64

    /// When each of up to `limit` retired devices was last heard. The limit leaves out those with the longest silence.
    func retiredDevices(limit: Int) async throws(StoreError) -> [DeviceID: Instant]

    /// True if the last call reached the store.
    var isReachable: Bool { get }

    /// Waits for running calls, then closes. Calls after it throw `.unavailable`.
    func close() async
}

extension ReadingStore {
    package var troubles: [StoreTrouble] { [] }

    package func outline(
        of series: Series, from: Instant, to: Instant, points: Int
    ) async throws(StoreError) -> [HistoryPoint]? { nil }

    package func delete(_ device: DeviceID, isKnown: Bool = false) async throws(StoreError) -> Instant? {
        try await delete(device, isKnown: isKnown, leaving: [])
    }
}

package struct StoreKind: Hashable, Sendable {
    package enum Timescale: String, Sendable { case none, apache, community }

    package let name: String
    package let timescale: Timescale

    package init(name: String, timescale: Timescale) {
        self.name = name
        self.timescale = timescale
    }
}

/// A failed store call. The code determines the handling; the message gives the operation and the library's error.
package struct StoreError: Error, Hashable, Sendable, CustomStringConvertible {
    package enum Code: Hashable, Sendable {
        /// The store is unreachable, locked for too long, or out of disk: retry later. A commit's outcome is unknown.
        case unavailable
        /// The store rejected this request and changed nothing; it may always reject it while accepting others. Causes:
        /// a statement timeout, too many locks, or another error specific to the request.
        case refused
        /// The log's checkpoint differs from the expected one: read it again.
        case conflict(Checkpoint?)
        case unknownSeries
        /// Another node has since been elected, with the token `newest`.
        case fenced(newest: FencingToken)
        /// The data is from a newer version, belongs to another cluster, or is corrupt. An operator must intervene.
        case unusable

        /// Whether the error is a response from a working store.
        package var isAnswer: Bool {
            switch self {
            case .unavailable, .unusable: false
            case .refused, .conflict, .unknownSeries, .fenced: true
            }
        }
    }

    /// The causes that have an alarm of their own.
    package enum Cause: Hashable, Sendable { case diskFull, damage }

    package let code: Code
    package let message: String
    package let cause: Cause?

    package init(_ code: Code, _ message: String, cause: Cause? = nil) {
        self.code = code
        self.message = message
        self.cause = cause
    }

    /// Names the operation that failed.
    package func doing(_ what: String) -> StoreError { StoreError(code, "\(what): \(message)", cause: cause) }

    package var description: String { message }
}

extension StoreError {
    /// A deletion has not begun, because it would leave the series' owner with a reading that is gone.
    package static let ownerAway = StoreError(.unavailable, "the node that owns the device does not answer")
}
