package import Ports
package import Telemetry

/// An in-memory value that follows the `PruneStore` contract. The pruner's tests run on it, and the store adapters are
/// compared with it.
package struct VirtualPruneStore: Sendable {
    package struct Device: Hashable, Sendable {
        package var lastHeard: Instant
        package var restored = Instant.distantPast
        package var isHidden = false
        /// `heard` when it was retired.
        var retired: Instant?
        package var readings: UInt64
        package var usualInterval: Int64 = 0

        package init(lastHeard: Instant, readings: UInt64) {
            self.lastHeard = lastHeard
            self.readings = readings
        }

        var heard: Instant { max(lastHeard, restored) }

        package var isRetired: Bool { isHidden && retired.map { $0 >= heard } == true }

        func isDue(_ time: Instant, _ grace: HidingGrace?) -> Bool {
            heard <= time && grace?.spares(heard: heard, usualInterval: usualInterval) != true
        }
    }

    /// The store's clock.
    package var virtualTime: Instant
    package var devices: [DeviceID: Device] = [:]
    /// The devices with an open alarm that nobody has seen.
    package var alarmed: Set<DeviceID> = []
    package private(set) var tombstones: [DeviceID: Instant] = [:]
    package private(set) var ticks: [Tick] = []
    package private(set) var audit: [AuditRow] = []
    /// The start time of each run, for tests.
    package private(set) var runs: [Instant] = []
    package private(set) var token = FencingToken(0)
    private var holder = ""
    private var lastRun: Instant?
    private var lastResult: String?
    private var waiting: Waiting?
    private var approved: Approval?
    /// Injected bugs, each of which omits a required safeguard.
    package var faults: Set<PlantedPruneFault> = []
    /// If set, dropping old readings fails with this error.
    package var dropFailure: StoreError?
    /// The cut-off of each call that dropped readings.
    package private(set) var cutOffs: [Instant] = []
    private var steady: SteadyClock?

    package init(now: Instant) {
        virtualTime = now
    }

    /// Records that the device's owner reported it as active.
    /// - Parameter interval: the device's usual reporting interval, in microseconds.
    package mutating func hear(_ device: DeviceID, every interval: Int64 = 0) {
        var known = devices[device] ?? Device(lastHeard: virtualTime, readings: 0)
        known.lastHeard = virtualTime
        known.usualInterval = interval
        known.isHidden = false
        devices[device] = known
    }

    /// Counts one stored reading of the device.
    package mutating func store(_ device: DeviceID) {
        devices[device, default: Device(lastHeard: virtualTime, readings: 0)].readings += 1
    }

    // MARK: The port

    package mutating func elect(_ holder: String) -> FencingToken {
        token = FencingToken(token.number + 1)
        self.holder = holder
        return token
    }

    private func check(_ token: FencingToken) throws(StoreError) {
        guard token == self.token || faults.contains(.anyToken) else {
            throw .fenced(token, newest: self.token)
        }
    }

    package mutating func beginRun(_ token: FencingToken, every period: Int64) throws(StoreError) -> RunTurn {
        try check(token)
        if let wait = RunTurn.wait(since: lastRun, now: virtualTime, period: period) { return .early(wait) }
        var clock = steady ?? SteadyClock(time: virtualTime)
        clock.advance(from: lastRun ?? virtualTime, to: virtualTime, period: period)
        (lastRun, steady) = (virtualTime, clock)
        runs.append(virtualTime)
        return .begun(RunStart(time: virtualTime, steady: clock, lastTick: ticks.last, approved: approved))
    }

    package func tick(atMost total: Int64) -> Tick? { ticks.last { $0.total <= total } }

    package func census(_ query: CensusQuery) -> Census {
        devices.values.reduce(into: Census()) {
            $0.count(query.standing(heard: $1.heard, usualInterval: $1.usualInterval))
        }
    }

    package func silentDevices(heardThrough time: Instant, grace: HidingGrace?, isHidden: Bool?, limit: Int)
        -> [SilentDevice]
    {
        let silent = devices.filter {
            $0.value.isDue(time, grace) && $0.value.isHidden == isHidden ?? $0.value.isHidden
        }
        .filter { isHidden != nil || !alarmed.contains($0.key) }
        .sorted { ($0.value.heard, $0.key) < ($1.value.heard, $1.key) }
        return silent.prefix(limit).map {
            SilentDevice(
                device: $0.key, lastHeard: $0.value.heard, readings: $0.value.readings, isHidden: $0.value.isHidden)
        }
    }

    package mutating func write(_ tick: Tick, keepingFrom oldest: Int64, _ token: FencingToken) throws(StoreError) {
        try check(token)
        ticks.append(tick)
        ticks.sort { ($0.total, $0.through) < ($1.total, $1.through) }
        while ticks.count > 1, ticks[1].total < oldest { ticks.removeFirst() }
    }

    package mutating func takeBackTicks(after time: Instant, _ token: FencingToken) throws(StoreError) {
        try check(token)
        ticks.removeAll { $0.through > time }
    }

    package mutating func hide(
        heardThrough time: Instant, grace: HidingGrace?, limit: Int, reason: String, _ token: FencingToken
    ) throws(StoreError) -> [DeviceID] {
        try check(token)
        let found = devices.filter { !$0.value.isHidden && $0.value.isDue(time, grace) }.keys.sorted().prefix(limit)
        for device in found {
            devices[device]?.isHidden = true
            note(.hide, device, reason, token)
        }
        return Array(found)
    }

    package mutating func retire(
        heardThrough time: Instant, limit: Int, reason: String, _ token: FencingToken
    ) throws(StoreError) -> [DeviceID] {
        try check(token)
        let due = devices.filter { $0.value.isHidden && !$0.value.isRetired && $0.value.heard <= time }
        let found = Set(due.keys).subtracting(alarmed).sorted().prefix(limit)
        for device in found {
            devices[device]?.retired = due[device]?.heard
            note(.retire, device, reason, token)
        }
        return Array(found)
    }

    package mutating func delete(
        _ silent: [SilentDevice], reason: String, _ token: FencingToken
    ) throws(StoreError) -> [Tombstone] {
        try check(token)
        var deleted: [Tombstone] = []
        for one in silent {
            guard let known = devices[one.device] else { continue }
            let isUntouched = known.heard == one.lastHeard && known.readings == one.readings
            guard isUntouched || faults.contains(.deletedUnchecked) else { continue }
            guard !alarmed.contains(one.device) || faults.contains(.alarmUnchecked) else { continue }
            let wanted = faults.contains(.tombstoneNow) ? virtualTime : one.tombstone(at: virtualTime).time
            let time = max(wanted, tombstones[one.device] ?? .distantPast)
            tombstones[one.device] = time
            devices[one.device] = nil
            note(.delete, one.device, reason, token)
            deleted.append(Tombstone(device: one.device, time: time))
        }
        return deleted
    }

    package mutating func noteSpared(
        heardThrough time: Instant, limit: Int, reason: String, _ token: FencingToken
    ) throws(StoreError) -> Int {
        try check(token)
        let spared = alarmed.filter { devices[$0]?.isDue(time, nil) == true }.sorted().prefix(limit)
        for device in spared where !isWaitTold(for: device) { note(.wait, device, reason, token) }
        return spared.count
    }

    /// Whether the audit has said since the device's last report why it is not deleted.
    func isWaitTold(for device: DeviceID) -> Bool {
        guard let row = audit.last(where: { $0.decision == .wait && $0.device == device }) else { return false }
        return row.time >= devices[device]?.heard ?? .distantPast
    }

    package mutating func dropReadings(
        before time: Instant, after cursor: RetentionCursor?, _ token: FencingToken
    ) throws(StoreError) -> RetentionPart {
        try check(token)
        if let dropFailure { throw dropFailure }
        cutOffs.append(time)
        return RetentionPart(dropped: 0, next: nil)
    }

    package mutating func endRun(_ result: String, waiting: Waiting?, _ token: FencingToken) throws(StoreError) {
        try check(token)
        if let waiting, waiting.reason != self.waiting?.reason { note(.wait, nil, waiting.reason, token) }
        lastResult = result
        self.waiting = waiting
    }

    package mutating func failRun(_ result: String, _ token: FencingToken) throws(StoreError) {
        try check(token)
        lastResult = result
    }

    package mutating func revoke(_ members: [String], _ token: FencingToken) throws(StoreError) {
        try check(token)
        guard let known = approved else { return }
        approved = Approval(
            heardThrough: known.heardThrough, members: known.members.filter { !members.contains($0) })
        for member in members { note(.revoke, nil, AuditRow.revocation(of: member), token) }
    }

    package mutating func approve(_ reason: String? = nil) -> Waiting? {
        guard let waiting, waiting.approval.ifAny != nil else { return nil }
        guard reason ?? waiting.reason == waiting.reason else { return waiting }
        let before = approved ?? Approval()
        let through = [before.heardThrough, waiting.approval.heardThrough].compactMap(\.self).max()
        approved = Approval(
            heardThrough: through, members: Set(before.members + waiting.approval.members).sorted())
        note(.approve, nil, waiting.reason, nil)
        return waiting
    }

    package mutating func restore(_ device: DeviceID) -> Instant? {
        guard devices[device] != nil else { return nil }
        devices[device]?.isHidden = false
        devices[device]?.restored = virtualTime
        note(.restore, device, "asked for", nil)
        return virtualTime
    }

    package var job: JobRow? {
        guard token.number > 0 else { return nil }
        return JobRow(
            token: token, holder: holder, lastRun: lastRun, lastResult: lastResult, waiting: waiting,
            lastTick: ticks.last)
    }

    private mutating func note(
        _ decision: AuditRow.Decision, _ device: DeviceID?, _ reason: String, _ token: FencingToken?
    ) {
        audit.append(
            AuditRow(time: virtualTime, job: "prune", device: device, decision: decision, reason: reason, token: token))
    }
}

/// Bugs injected into the store or the cluster. The simulation must detect each one.
package enum PlantedPruneFault: String, CaseIterable, Sendable {
    /// The store accepts stale fencing tokens.
    case anyToken
    /// A device is deleted although it was active or had a reading stored after it was selected.
    case deletedUnchecked
    /// A device is deleted although an alarm opened after it was selected.
    case alarmUnchecked
    /// Readings in flight during their device's deletion are discarded.
    case tombstoneNow
    /// Members confirm that they flushed device activity to the store without doing so.
    case unsettled
    /// Members that are down are omitted from the report.
    case outageUnseen
    /// Backlogs are reported as zero.
    case backlogUnseen
}
