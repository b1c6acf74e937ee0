import Ports
import Telemetry

/// The line in which history waits, first for the log and then for its verdicts (docs/develop/decisions/0061).
///
/// Live readings pass it, except those of a device that has readings in it. These *followers* keep their place, because
/// the order of a device's readings decides their verdicts. Meanwhile the owner's `Lookout` checks their limits.
struct HistoryLine: Hashable, Sendable {
    private struct Held: Hashable, Sendable {
        let offer: IngestCore.Offer
        let since: Moment
    }

    /// The batches that are not in the log yet. Their senders wait.
    private var offers: [Held] = []
    private var offeredCount = 0
    /// In log order.
    private var chunks: ArraySlice<Chunk> = []
    /// What is left of the record that is being scored. The last chunk goes first.
    private var begun: [Chunk] = []
    private var readingsCount = 0
    /// Each device's newest entry in the line. The entries before `front` have left.
    private var newest: [DeviceID: LogPosition] = [:]
    private var front = LogPosition.start
    var operands = OperandOrder()

    /// An owner drops the verdicts that it has cached for an origin's earlier positions, so the line has its own origin.
    static func origin(of log: LogID) -> LogID { LogID(high: ~log.high, low: log.low) }

    // MARK: Before the log

    var hasOffers: Bool { !offers.isEmpty }

    /// A batch that also has live readings does not wait.
    static func paces(_ offer: IngestCore.Offer) -> Bool {
        offer.isPaced && offer.batch.holdsHistory && (0..<offer.batch.count).allSatisfy(offer.batch.isHistory)
    }

    /// - Returns: false if too much waits already.
    mutating func hold(_ offer: IngestCore.Offer, _ limits: IngestLimits, _ now: Moment) -> Bool {
        guard offers.isEmpty || offeredCount + offer.batch.count <= limits.waitingReadingsMax else { return false }
        offers.append(Held(offer: offer, since: now))
        offeredCount += offer.batch.count
        return true
    }

    /// Takes the offers that one append and the line have room for. Call it while no append is in flight.
    /// - Parameter waiting: The queue of the next append.
    mutating func admit(behind waiting: [IngestCore.Offer], _ limits: IngestLimits, _ now: Moment) -> [IngestCore.Offer]
    {
        guard let first = offers.first, !waiting.contains(where: Self.paces) else { return [] }
        var room = min(limits.appendReadingsMax, limits.historyReadingsMax - readingsCount)
        let hasWaited = now.microseconds(since: first.since) >= limits.historyHeldFor
        let isDue = hasWaited && readingsCount + first.offer.batch.count <= limits.historyBacklogMax
        var admitted: [IngestCore.Offer] = []
        // A batch of any size gets its turn once the line is nearly empty.
        while let count = offers.dropFirst(admitted.count).first?.offer.batch.count,
            count <= room || (admitted.isEmpty && (isDue || readingsCount <= limits.recordReadingsMax))
        {
            admitted.append(offers[admitted.count].offer)
            (room, offeredCount) = (room - count, offeredCount - count)
        }
        offers.removeFirst(admitted.count)
        return admitted
    }

    /// Tells the senders that have waited for too long to try again.
    mutating func refuseOverdue(_ limits: IngestLimits, _ now: Moment) -> [IngestCore.Effect] {
        let overdue = offers.prefix { now.microseconds(since: $0.since) >= limits.historyHeldMax }.map(\.offer)
        guard !overdue.isEmpty else { return [] }
        offers.removeFirst(overdue.count)
        offeredCount -= overdue.reduce(0) { $0 + $1.batch.count }
        return [.refuse(overdue.map(\.request), .overloaded(retryAfterSeconds: limits.busyRetryAfterSeconds))]
    }

    mutating func takeOffers() -> [IngestCore.Offer] {
        offeredCount = 0
        return exchange(&offers, with: []).map(\.offer)
    }

    // MARK: Before the verdicts

    var isIdle: Bool { newest.isEmpty }
    var first: Chunk? { begun.last ?? chunks.first }

    func holds(_ device: DeviceID) -> Bool { newest[device].map { $0 >= front } ?? false }

    /// Whether a follower has waited for its verdict for too long.
    func isOverdue(in window: EntryWindow, _ limits: IngestLimits, _ now: Moment) -> Bool {
        let oldest = chunks.first { !$0.isHistory }.flatMap { window.index(at: $0.position) }
        return oldest.map { now.microseconds(since: window[$0].since) >= limits.followerStalledAfter } ?? false
    }

    /// Takes the entry's history and followers.
    /// - Returns: The other readings, if there are any.
    mutating func enter(_ entry: IngestEntry) -> Chunk? {
        let (batch, position, all) = (entry.readings, entry.position, 0..<UInt32(entry.readings.count))
        guard batch.holdsHistory || !isIdle else { return Chunk(position: position, readings: Array(all)) }
        var waits = batch.series.map { holds($0.device) }
        for index in 0..<batch.count where batch.isHistory(index) { waits[Int(batch.seriesIndices[index])] = true }
        for number in waits.indices where waits[number] { newest[batch.series[number].device] = position }
        for number in waits.indices where !waits[number] {
            waits[number] = newest[batch.series[number].device] == position
        }
        let own = all.filter { waits[Int(batch.seriesIndices[Int($0)])] }
        if !own.isEmpty { chunks.append(Chunk(position: position, readings: own, isHistory: batch.holdsHistory)) }
        if !own.isEmpty { operands.enter(own, of: entry) }
        readingsCount += own.count
        let others = all.filter { !waits[Int(batch.seriesIndices[Int($0)])] }
        return others.isEmpty ? nil : Chunk(position: position, readings: others)
    }

    /// Moves on to the next history that needs verdicts. Call it while the line has no call in flight.
    /// - Returns: The chunks that have left the line: followers, and those that are stored already.
    mutating func advance(in window: EntryWindow) -> [Chunk] {
        var left: [Chunk] = []
        while let first, !first.isHistory || window.index(at: first.position) == nil {
            left.append(first)
            replaceFirst(with: [])
        }
        if let first { operands.forget(before: first.position) }
        if let first { front = first.position } else { forgetChunks() }
        return left
    }

    mutating func replaceFirst(with rest: [Chunk]) {
        readingsCount -= (begun.popLast() ?? chunks.popFirst())?.readings.count ?? 0
        for chunk in rest.reversed() { putBack(chunk) }
    }

    mutating func putBack(_ chunk: Chunk) {
        begun.append(chunk)
        readingsCount += chunk.readings.count
    }

    mutating func forgetChunks() {
        (chunks, begun, readingsCount, newest, front) = ([], [], 0, [:], .start)
        operands.forgetAll()
    }
}
