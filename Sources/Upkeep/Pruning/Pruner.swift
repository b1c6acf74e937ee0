package import Ports
import Telemetry

/// One leader's pruning: one run per period, from the tick to the last deletion.
///
/// A run in which any member is absent, behind or unresponsive writes no tick, and time not covered by ticks is not
/// silence. Every write carries the fencing token, so the store rejects it after a new election. The lease is rechecked
/// between writes.
///
/// The order of steps protects a device that reports in the middle of a run:
///
/// 1. Read the store's time, then every member's backlog age. Everything that reached a node before that time minus the
///    oldest backlog is scored and stored; this is the tick's `through`.
/// 2. Read the candidates for deletion, each with its number of stored readings.
/// 3. Have every member flush its device activity. The store now knows every device that reported before `through`.
/// 4. Write the tick and hide the silent devices.
/// 5. Delete the candidates with no activity or new readings since step 2, unless more than half of the fleet is late,
///    which in a slow fleet may be the start of a network outage. Readings still in flight are newer than the tombstone
///    and recreate the device. The store checks for alarms in the deletion's own transaction.
/// 6. Retire hidden devices after their longer silence. Their next report brings them back, so this needs no such care.
package struct Pruner: Sendable {
    private let rules: PruneRules
    private let store: any PruneStore
    private let flock: any PrunedFlock
    private let token: FencingToken
    private let mayAct: @Sendable () async -> Bool
    /// The members at this leader's last tick; nil if a run has been blocked since.
    private var lives: Set<String>?
    /// The tick total since which this leader has listened without interruption.
    private var unbrokenSince: Int64 = .max
    /// When this leader's first run started.
    private var began: Instant?
    /// The present run drops the readings before this time; nil keeps all.
    private var cutOff: Instant?
    /// The start of the present run by the clock of retention.
    private var steadyTime = Instant.distantPast
    /// The cut-off that the disk limit has asked for, until all readings before it are dropped.
    private var diskCutOff: Instant?
    /// Where the next run resumes dropping readings.
    private var dropCursor: RetentionCursor?

    /// Maximum number of devices deleted per transaction, which blocks writers.
    package static let deletedAtOnceMax = 50
    /// Maximum number of devices hidden per transaction.
    package static let hiddenAtOnceMax = 1_000
    /// Maximum number of devices deleted, and hidden, per run. The next run continues.
    package static let deletedMax = 1_000
    package static let hiddenMax = 100_000
    /// Maximum number of devices retired per transaction, and per run.
    private static let retiredAtOnceMax = 200
    private static let retiredMax = 10_000
    /// Maximum number of devices that a run counts as spared, and the audit names.
    private static let sparedMax = 10_000

    /// - Parameters:
    ///   - token: the fencing token from this leader's election.
    ///   - mayAct: whether the lease is still held; checked right before each write.
    package init(
        _ rules: PruneRules, _ store: any PruneStore, _ flock: any PrunedFlock, _ token: FencingToken,
        mayAct: @escaping @Sendable () async -> Bool
    ) {
        self.rules = rules
        self.store = store
        self.flock = flock
        self.token = token
        self.mayAct = mayAct
    }

    package enum Outcome: Hashable, Sendable {
        /// The next run is due in this many microseconds.
        case early(Int64)
        case waited(Waiting)
        case done(PruneCounts)
        /// The lease ended during the run.
        case stopped
    }

    /// Performs a run, if one is due.
    /// - Throws: `.fenced` if another leader has been elected. The token must not be used again.
    package mutating func run() async throws(StoreError) -> Outcome {
        guard await mayAct() else { return .stopped }
        let start: RunStart
        switch try await store.beginRun(token, every: rules.period) {
        case .early(let wait): return .early(wait)
        case .begun(let begun): start = begun
        }
        let began = began ?? start.time
        self.began = began
        cutOff = rules.retention.map { start.steadyTime.advanced(byMicroseconds: -$0) }
        steadyTime = start.steadyTime
        let report = await flock.report()
        let returned = report.returned(of: start.approved)
        if !returned.isEmpty {
            guard await mayAct() else { return .stopped }
            try await store.revoke(returned, token)
        }
        if let waiting = report.obstacle(rules, approved: start.approved) { return try await wait(waiting) }
        let through = start.time.advanced(byMicroseconds: -report.backlog)
        // The backlog's age grew by more than the time since the last tick, so there is nothing new to count.
        if let last = start.lastTick, through <= last.through, last.through < start.time {
            return try await finish(PruneCounts())
        }
        let isUnbroken = report.isUnbroken(since: lives)
        let tick = rules.tick(after: start.lastTick, through: through, isUnbroken: isUnbroken)
        guard let tick else { return try await startAnew(from: through) }
        let totals = rules.totals(at: tick)
        // After an interruption, give live devices time to report.
        let isWatched = isUnbroken && tick.total > start.lastTick?.total ?? .max
        let mayDelete = isWatched && tick.total - unbrokenSince >= rules.rewatch
        let due = mayDelete ? try await dueThrough(totals) : nil
        let doomed = try await doomed(heardThrough: due)
        let unsettled = await flock.settle(report)
        guard unsettled.isEmpty else {
            return try await wait(
                Waiting(
                    reason: "\(unsettled.joined(separator: ", ")) cannot tell the store which devices it heard: "
                        + "silence does not count meanwhile", approval: Approval()))
        }
        let query = try await query(totals, through, start.approved)
        let census = try await store.census(query)
        if let waiting = census.obstacle(query) {
            guard await mayAct() else { return .stopped }
            try await store.takeBackTicks(after: through.advanced(byMicroseconds: -rules.unseenCut), token)
            // Devices take a while to report after an outage, so do not ask an operator yet.
            let isEarly = start.time.microseconds(since: began) < min(rules.patience, PruneRules.rewatchMax)
            return try await wait(isEarly ? Self.listening : waiting)
        }
        guard await mayAct() else { return .stopped }
        try await store.write(tick, keepingFrom: totals.oldest, token)
        lives = report.lives
        if !isWatched { unbrokenSince = tick.total }
        var counts = PruneCounts()
        counts.held = census.isUnclear ? doomed.count : 0
        let isActed = try await act(tick, census.isUnclear ? [] : doomed, &counts)
        guard isActed, try await retire(census.isUnclear ? nil : totals.retire, &counts) else { return .stopped }
        if let due {
            guard await mayAct() else { return .stopped }
            counts.spared = try await store.noteSpared(
                heardThrough: due, limit: Self.sparedMax, reason: Self.sparing, token)
        }
        return try await finish(counts)
    }

    /// Restarts counting after the store's clock was set back, which invalidates the later ticks.
    private mutating func startAnew(from through: Instant) async throws(StoreError) -> Outcome {
        guard await mayAct() else { return .stopped }
        try await store.takeBackTicks(after: through, token)
        return try await wait(
            Waiting(reason: "the store's clock was set back: silence is counted anew", approval: Approval()))
    }

    private static let listening = Waiting(
        reason: "the flock has just begun to listen, and more than half of the devices are not heard yet",
        approval: Approval())

    private static let sparing =
        "due for deletion, but an alarm of it or of the fleet is shelved, or nobody has seen it: "
        + "acknowledge the alarm to let the device go"

    // MARK: Queries

    /// Devices that have not reported after this time are due for deletion.
    private func dueThrough(_ totals: PruneRules.Totals) async throws(StoreError) -> Instant? {
        guard let total = totals.delete else { return nil }
        return try await store.tick(atMost: total)?.through
    }

    private func doomed(heardThrough time: Instant?) async throws(StoreError) -> [SilentDevice] {
        guard let time else { return [] }
        return try await store.silentDevices(heardThrough: time, limit: Self.deletedMax)
    }

    /// Builds the census query from the store's clock, since no ticks are written while the fleet is silent.
    private func query(
        _ totals: PruneRules.Totals, _ through: Instant, _ approved: Approval?
    ) async throws(StoreError) -> CensusQuery {
        let old = try await store.tick(atMost: totals.old)?.through ?? .distantPast
        // Ignore an approval dated in the future: the clock has been set back since.
        let known = approved?.heardThrough.flatMap { $0 <= through ? $0 : nil }
        return rules.census(through: through, old: old, approved: known)
    }

    // MARK: Acting

    /// - Returns: false if the lease ended partway through.
    private mutating func act(
        _ tick: Tick, _ doomed: [SilentDevice], _ counts: inout PruneCounts
    ) async throws(StoreError) -> Bool {
        if let limit = try await store.tick(atMost: rules.totals(at: tick).hide) {
            let reason = "not heard for \(SpanText(microseconds: rules.inactiveAfter)) while the flock listened"
            while counts.hidden < Self.hiddenMax {
                guard await mayAct() else { return false }
                let part = try await store.hide(
                    heardThrough: limit.through, grace: rules.grace(at: tick), limit: Self.hiddenAtOnceMax,
                    reason: reason, token)
                counts.hidden += part.count
                guard part.count == Self.hiddenAtOnceMax else { break }
            }
        }
        let reason = "not heard for \(SpanText(microseconds: rules.deleteAfter ?? 0)) while the flock listened"
        var rest = doomed[...]
        while !rest.isEmpty {
            var part = Array(rest.prefix(Self.deletedAtOnceMax))
            rest = rest.dropFirst(part.count)
            for index in part.indices { part[index].lines = try await flock.lines(ofDeleting: part[index].device) }
            guard await mayAct() else { return false }
            let tombstones = try await store.delete(part, reason: reason, token)
            counts.deleted += tombstones.count
            await flock.forget(tombstones)
        }
        return try await drop(&counts)
    }

    private func retire(_ total: Int64?, _ counts: inout PruneCounts) async throws(StoreError) -> Bool {
        guard let total, let limit = try await store.tick(atMost: total) else { return true }
        let reason = "not heard for \(SpanText(microseconds: rules.retireAfter ?? 0)) while the flock listened"
        while counts.retired < Self.retiredMax {
            guard await mayAct() else { return false }
            let part = try await store.retire(
                heardThrough: limit.through, limit: Self.retiredAtOnceMax, reason: reason, token)
            counts.retired += part.count
            guard part.count == Self.retiredAtOnceMax else { break }
        }
        return true
    }

    private mutating func drop(_ counts: inout PruneCounts) async throws(StoreError) -> Bool {
        do throws(StoreError) {
            if let limit = rules.diskLimit, diskCutOff == nil {
                diskCutOff = try await store.cutOff(toFit: limit, now: steadyTime)
                if diskCutOff != nil { dropCursor = nil }
            }
            guard let cutOff = [cutOff, diskCutOff].compactMap(\.self).max() else { return true }
            // A store that is too large gets more than a run's usual share of time.
            for _ in 0..<(diskCutOff == nil ? rules.dropsMax : Int(PruneRules.dropsMost)) {
                guard await mayAct() else { return false }
                let part = try await store.dropReadings(before: cutOff, after: dropCursor, token)
                counts.dropped += part.dropped
                dropCursor = part.next
                if dropCursor == nil { break }
            }
        } catch {
            // A retention failure must not block device pruning. The next run retries from the start.
            if case .fenced = error.code { throw error }
            (counts.dropFailure, dropCursor) = (error.message, nil)
        }
        if dropCursor == nil { diskCutOff = nil }
        return true
    }

    // MARK: Ends

    /// Ends a blocked run. The time between the ticks before and after it will not count as silence.
    /// Retention goes on, because the age of a reading does not depend on who is heard.
    private mutating func wait(_ waiting: Waiting) async throws(StoreError) -> Outcome {
        lives = nil
        var counts = PruneCounts()
        guard try await drop(&counts), await mayAct() else { return .stopped }
        let failure = counts.dropFailure == nil ? "" : "; \(counts)"
        try await store.endRun("waits: \(waiting.reason)\(failure)", waiting: waiting, token)
        return .waited(waiting)
    }

    private func finish(_ counts: PruneCounts) async throws(StoreError) -> Outcome {
        guard await mayAct() else { return .stopped }
        try await store.endRun(counts.description, waiting: nil, token)
        return .done(counts)
    }
}
