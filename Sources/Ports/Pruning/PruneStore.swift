package import Telemetry

/// The pruner's store operations: fencing tokens, the ticks that measure silence, and writes that require the newest
/// token (docs/develop/decisions/0015, 0016).
///
/// Every call that takes a token is one transaction, which locks the job's row and proceeds only if the token is the
/// newest. The lock is held to the end, so a newer token is never issued during a write. A database server aborts a
/// stalled transaction, so a frozen leader cannot block other nodes.
/// - Throws: `.fenced` if the token is not the newest. Nothing was done, and the token must not be used again.
///
/// `silentDevices`, `hide`, `retire` and `delete` skip the devices that an operator keeps (`KeepStore`); `census` counts them.
/// `delete`, and `silentDevices` for hidden and visible devices alike, also skip those with a shelved or unseen alarm,
/// or an open one that nobody has acknowledged and that is more than a silence of low priority.
/// `retire` skips those with a shelved alarm, or an open one of medium or high priority that nobody has acknowledged.
///
/// Times use the store's clock unless stated otherwise. Silence is never measured by that clock alone: see `Tick`.
package protocol PruneStore: Sendable {
    /// Issues a token larger than all earlier ones. `holder` is the node's name, for display.
    func elect(_ holder: String) async throws(StoreError) -> FencingToken

    /// Starts a run and advances the `SteadyClock`. At most one run starts per `period` microseconds across the cluster.
    func beginRun(_ token: FencingToken, every period: Int64) async throws(StoreError) -> RunTurn

    /// The newest tick whose total is at most `total`; nil if there is none.
    func tick(atMost total: Int64) async throws(StoreError) -> Tick?

    /// Counts reporting and recently silent devices, hidden or not, each by its own interval: an hourly device is not
    /// silent after a minute. While more than half are reporting, the rest are counted but not classified.
    func census(_ query: CensusQuery) async throws(StoreError) -> Census

    /// Up to `limit` devices that have not reported after `time`, longest silence first.
    /// - Parameter isHidden: nil includes both hidden and visible devices.
    func silentDevices(
        heardThrough time: Instant, grace: HidingGrace?, isHidden: Bool?, limit: Int
    ) async throws(StoreError) -> [SilentDevice]

    /// Adds a tick and deletes those whose total is below `oldest`, except the newest of them.
    func write(_ tick: Tick, keepingFrom oldest: Int64, _ token: FencingToken) async throws(StoreError)

    /// Deletes the ticks written after `time`, when that period turns out to have been an outage.
    func takeBackTicks(after time: Instant, _ token: FencingToken) async throws(StoreError)

    /// Hides up to `limit` visible devices that have not reported after `time`, with an audit row for each.
    /// - Returns: the newly hidden devices.
    func hide(
        heardThrough time: Instant, grace: HidingGrace?, limit: Int, reason: String, _ token: FencingToken
    ) async throws(StoreError) -> [DeviceID]

    /// Retires up to `limit` hidden devices that have not reported after `time`, with an audit row for each. They lose
    /// their `latest` rows and their open silences, and keep their readings. The next report or a restore undoes it.
    /// - Returns: the newly retired devices.
    func retire(
        heardThrough time: Instant, limit: Int, reason: String, _ token: FencingToken
    ) async throws(StoreError) -> [DeviceID]

    /// Deletes those `devices` with no activity or new readings since they were read, with an audit row for each.
    ///
    /// Each tombstone is dated halfway between the device's last report and now. Despite clock skew between nodes and
    /// store, a reading sent right now is then kept, and earlier ones are discarded.
    /// - Returns: the tombstones of the deleted devices.
    func delete(
        _ devices: [SilentDevice], reason: String, _ token: FencingToken
    ) async throws(StoreError) -> [Tombstone]

    /// Counts up to `limit` devices that have not reported after `time`, and that only an alarm keeps from deletion. Each gets
    /// one audit row for its silence.
    func noteSpared(
        heardThrough time: Instant, limit: Int, reason: String, _ token: FencingToken
    ) async throws(StoreError) -> Int

    /// Drops a batch of readings timestamped before `time`, and their derived data. Drops whole chunks if the store has
    /// them, but never a newer reading. Each chunk drop writes an audit row.
    /// - Parameter cursor: the cursor from the previous call; nil to start.
    func dropReadings(
        before time: Instant, after cursor: RetentionCursor?, _ token: FencingToken
    ) async throws(StoreError) -> RetentionPart

    /// The time before which readings must go for a store of more than `bytes` to be a little smaller than that.
    /// - Returns: nil if the store is small enough, if dropping readings would not help, or if it cannot tell its size.
    func cutOff(toFit bytes: Int64, now: Instant) async throws(StoreError) -> Instant?

    /// Records a run's result. A changed waiting reason writes an audit row; nil clears the waiting state.
    func endRun(_ result: String, waiting: Waiting?, _ token: FencingToken) async throws(StoreError)

    /// Records that a run failed, leaving the waiting state unchanged.
    func failRun(_ result: String, _ token: FencingToken) async throws(StoreError)

    /// Revokes the approvals of members that have returned, with an audit row for each. A later absence needs a new
    /// approval.
    func revoke(_ members: [String], _ token: FencingToken) async throws(StoreError)

    /// Records an operator's approval of the work that the last run held back.
    /// - Parameter reason: the reason shown to the operator; nil matches any reason.
    /// - Returns: what blocks the pruner; nil if there is nothing to approve. If its reason differs from `reason`,
    ///   nothing was approved and the operator must review it again.
    func approve(_ reason: String?) async throws(StoreError) -> Waiting?

    /// Unhides a device and writes an audit row. For pruning only, the device counts as having just reported.
    /// - Returns: the time of the restore; nil if there is no such device.
    func restore(_ device: DeviceID) async throws(StoreError) -> Instant?

    /// Decisions, newest first, at most `limit`.
    func audit(limit: Int) async throws(StoreError) -> [AuditRow]

    /// The job's state; nil before the first election.
    func job() async throws(StoreError) -> JobRow?

    /// See `ReadingStore.sweep`.
    func sweep(for microseconds: Int64) async
}

extension PruneStore {
    package func cutOff(toFit bytes: Int64, now: Instant) async throws(StoreError) -> Instant? { nil }

    package func approve() async throws(StoreError) -> Waiting? { try await approve(nil) }

    package func silentDevices(heardThrough time: Instant, limit: Int) async throws(StoreError) -> [SilentDevice] {
        try await silentDevices(heardThrough: time, grace: nil, isHidden: nil, limit: limit)
    }
}

/// Stores where an operator has overruled the pruner. A device's next report ends that.
package protocol KeepStore: Sendable {
    /// Keeps devices from the pruner, or releases them, with an audit row for each.
    /// - Returns: the devices that changed, sorted. Unknown ones are skipped.
    func setKept(_ isKept: Bool, _ devices: [DeviceID], by name: String) async throws(StoreError) -> [DeviceID]

    /// Up to `limit` kept devices, sorted.
    func keptDevices(limit: Int) async throws(StoreError) -> [DeviceID]

    /// Retires a silent or hidden device at once, also if it is kept or has an alarm.
    /// - Returns: false if the device is unknown or still reports. Retiring it would end alarms that are still true.
    func retire(_ device: DeviceID, by name: String) async throws(StoreError) -> Bool
}
