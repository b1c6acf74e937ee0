import Ports
package import Telemetry

/// Streams the log to a keeper, and holds each 202 back until the keeper or the store has its readings
/// (docs/develop/decisions/0057).
extension IngestCore {
    struct Copying: Hashable, Sendable {
        let policy: CopyPolicy
        /// Nil until the node knows its flock.
        var choice: KeeperChoice?
        var link: CopyLink?
        var failures: [Owner: KeeperFailure] = [:]
        var shipmentsCount: UInt64 = 0
        /// Whether a read is in flight, perhaps for an earlier link.
        var isReading = false
        /// Since when a second copy is wanted and incomplete.
        var exposedSince: Moment?
        /// See `CopyLink.gapEnd`. A later link may resume behind the gap.
        var gapEnd = LogPosition.start
        var held: [HeldRequests] = []
        var singleCount: UInt64 = 0

        var isWanted: Bool { choice?.isWanted ?? (policy != .one) }
    }

    struct KeeperFailure: Hashable, Sendable {
        let at: Moment
        let shunnedFor: Int64
    }

    /// The requests of one append, synced here and not answered yet.
    struct HeldRequests: Hashable, Sendable {
        let requests: [RequestID]
        let readingsCount: Int
        let since: Moment
        var end: LogPosition
    }

    /// A peer's log that this node stores from its copy.
    package struct Takeover: Hashable, Sendable {
        package let source: LogSource
        /// The readings before this position are known to be stored.
        package let stored: LogPosition
        /// The log's end as its node last told it. The copy may end earlier.
        package let accepted: LogPosition

        package init(source: LogSource, stored: LogPosition, accepted: LogPosition) {
            (self.source, self.stored, self.accepted) = (source, stored, accepted)
        }
    }

    package var notice: LogNotice {
        LogNotice(source: source, stored: stored, end: end, isOwn: isOwn, keeper: copying.link?.keeper.name)
    }

    /// False if the log cannot be written or read. Its other copies must then not wait for this core.
    package var isSound: Bool { failure == nil && readFailures < limits.replayTriesMax }

    /// The position from which a retirement keeps the log. A store that has gone back needs all of it.
    package var retainsFrom: LogPosition {
        guard case .retiring(let reason, _) = phase else { return .start }
        return reason == .gap || reason == .claimedByAnother && takeover != nil ? stored : .start
    }

    /// Whether the log goes to a keeper, which then waits for `written`.
    package var hasKeeper: Bool { copying.link != nil }

    /// Whether two copies are wanted, and clients no longer wait for the second.
    package func lacksCopy(now: Moment) -> Bool {
        guard copying.isWanted else { return false }
        return copying.choice?.candidates.isEmpty == true
            || copying.exposedSince.map { now.microseconds(since: $0) >= limits.copies.patience } ?? false
    }

    mutating func copyNext(_ now: Moment, _ effects: inout [Effect]) {
        guard copying.isWanted || copying.link != nil || copying.choice?.candidates.isEmpty == false else {
            copying.exposedSince = nil
            return release(now, &effects)
        }
        if let flight = copying.link?.flight, now.microseconds(since: flight.sentAt) >= limits.copies.shipmentDeadline {
            dropKeeper(now)
        }
        if !phase.isRetiring, failure == nil {
            chooseKeeper(now)
            shipNext(now, &effects)
        }
        let isExposed = copying.isWanted && copying.link?.isCaughtUp != true
        copying.exposedSince = isExposed ? copying.exposedSince ?? now : nil
        release(now, &effects)
    }

    // MARK: The keeper

    mutating func adopt(_ choice: KeeperChoice) {
        // The first keeper after a time without any gets the whole patience.
        if copying.choice?.candidates.isEmpty ?? true, !choice.candidates.isEmpty { copying.exposedSince = nil }
        copying.choice = choice
        copying.failures = copying.failures.filter { choice.candidates.contains($0.key) }
        if let link = copying.link, !choice.candidates.contains(link.keeper) { copying.link = nil }
    }

    private func preferredKeeper(_ now: Moment, but excluded: Owner? = nil) -> Owner? {
        copying.choice?.candidates.first { keeper in
            keeper != excluded
                && copying.failures[keeper].map { now.microseconds(since: $0.at) >= $0.shunnedFor } ?? true
        }
    }

    private mutating func chooseKeeper(_ now: Moment) {
        let preferred = preferredKeeper(now)
        if let current = copying.link?.keeper {
            // A large backlog takes long to copy again, and until then new readings would have one copy.
            guard let preferred, preferred != current, end - stored <= limits.storingReadingsMax else { return }
            return copying.link = CopyLink(keeper: preferred)
        }
        guard copying.isWanted || stored < end else { return }
        let rested = copying.failures.filter { now.microseconds(since: $0.value.at) >= limits.copies.retryPause }
        let keeper = preferred ?? rested.min { ($0.value.at, $0.key) < ($1.value.at, $1.key) }?.key
        copying.link = keeper.map(CopyLink.init)
    }

    private mutating func dropKeeper(_ now: Moment) {
        guard let keeper = copying.link?.keeper else { return }
        let last = copying.failures[keeper].flatMap {
            now.microseconds(since: $0.at) < 2 * $0.shunnedFor ? $0.shunnedFor : nil
        }
        let time = last.map { min(2 * $0, limits.copies.shunnedMax) } ?? limits.copies.shunnedFirst
        copying.failures[keeper] = KeeperFailure(at: now, shunnedFor: time)
        copying.link = nil
    }

    // MARK: Shipping

    /// The append's records are in the log, so their positions are final. The keeper syncs them while this node does.
    mutating func written(_ number: AppendNumber, _ now: Moment) {
        guard append?.number == number, append?.isWritten == false else { return }
        append?.isWritten = true
        guard copying.link != nil, let records = append?.records else { return }
        copying.link?.written(records, now)
        if copying.link?.waitingCount ?? 0 > limits.copies.queuedMax { copying.link = nil }
    }

    private mutating func shipNext(_ now: Moment, _ effects: inout [Effect]) {
        guard var link = exchange(&copying.link, with: nil) else { return }
        defer { copying.link = link }
        let isOpening = link.stage == .opening
        if link.flight == nil, case let records = link.take(stored: stored, limits.copies, now),
            isOpening || !records.isEmpty
        {
            copying.shipmentsCount += 1
            let number = ShipmentNumber(copying.shipmentsCount)
            link.flight = CopyLink.Flight(number: number, sentAt: now)
            let from = isOpening ? stored : link.secured
            effects.append(
                .ship(number, link.keeper, Shipment(source: source, stored: stored, from: from, records: records)))
        }
        guard case .behind(let start) = link.stage, link.isQueueEmpty, !copying.isReading else { return }
        (link.stage, copying.isReading) = (.reading(written: []), true)
        effects.append(.readLog(.copy, log, start))
    }

    mutating func shipped(_ number: ShipmentNumber, _ copyEnd: LogPosition?, _ now: Moment) {
        guard let flight = copying.link?.flight, flight.number == number else { return }
        guard let copyEnd else { return dropKeeper(now) }
        copying.link?.flight = nil
        if copying.link?.stage == .opening {
            let unstored = recordsInMemory(from: copyEnd)
            copying.link?.open(at: copyEnd, unstored: unstored, now)
            return
        }
        copying.link?.secure(through: copyEnd, after: now.microseconds(since: flight.sentAt), limits.copies)
        let slowCount = copying.link?.slowCount ?? 0
        if slowCount >= limits.copies.slowAnswersMax, preferredKeeper(now, but: copying.link?.keeper) != nil {
            dropKeeper(now)
        }
    }

    /// The log from `position` on, if memory holds all of it. That is usual while the store keeps up.
    private func recordsInMemory(from position: LogPosition) -> [LogRecord]? {
        let entries = committing + (0..<window.count).map { window[$0] }
        let first = entries.first?.position ?? end
        let count = entries.reduce(0) { $0 + $1.readings.count }
        guard first <= position, first + count == end, count <= limits.storingReadingsMax else { return nil }
        let records = entries.flatMap { entry -> [LogRecord] in
            [.readings(entry.position, entry.readings)]
                + (entry.isComplete ? [.verdicts(entry.position, entry.verdicts)] : [])
        }
        return records + (append.flatMap { $0.isWritten ? $0.records : nil } ?? [])
    }

    mutating func copyRead(_ records: [LogRecord], next: LogCursor, isAtEnd: Bool, _ now: Moment) {
        copying.isReading = false
        copying.link?.read(records, next: next, isAtEnd: isAtEnd, now)
        copying.gapEnd = max(copying.gapEnd, copying.link?.gapEnd ?? .start)
    }

    mutating func copyReadFailed(_ now: Moment) {
        copying.isReading = false
        if case .reading? = copying.link?.stage { dropKeeper(now) }
    }

    // MARK: Answering clients

    private mutating func release(_ now: Moment, _ effects: inout [Effect]) {
        guard !copying.held.isEmpty else { return }
        let (secured, gapEnd) = (copying.link?.secured ?? .start, copying.gapEnd)
        let isHopeless = lacksCopy(now: now)
        var releasedCount = 0
        for group in copying.held {
            let isCopied = group.end <= secured && gapEnd + group.readingsCount <= group.end
            if isCopied || group.end <= stored || !copying.isWanted {
                effects.append(.acknowledge(group.requests))
            } else if !isHopeless, now.microseconds(since: group.since) < limits.copies.patience {
                break
            } else if copying.policy == .two {
                effects.append(.refuse(group.requests, .noCopy(retryAfterSeconds: limits.busyRetryAfterSeconds)))
            } else {
                copying.singleCount += UInt64(group.readingsCount)
                effects.append(.acknowledge(group.requests))
            }
            releasedCount += 1
        }
        copying.held.removeFirst(releasedCount)
    }
}
