package import Telemetry

/// The copies that a node keeps of its peers' logs: what it writes to them, and when it stores and drops them
/// (docs/develop/decisions/0057).
///
///     receive ─▶ write ─▶ written         a copy grows while its log's node ships to it
///     tick ─▶ takeOver ─▶ drained         no member stores the log, so this node does
///     tick ─▶ stop ─▶ stopped             the takeover is done, or the log's node is back
///     tick ─▶ trim, remove                the store has the readings
package struct KeeperCore: Sendable {
    /// Identifies a copy on this node.
    package typealias Number = UInt64

    package enum Effect: Hashable, Sendable {
        /// Run an `IngestCore` on the copy. Report `drained` when it has stored everything.
        case takeOver(Number, IngestCore.Takeover)
        /// End that core, and report `stopped`.
        case stop(Number)
        /// Also note the position for the next start.
        case trim(Number, before: LogPosition)
        case remove(Number)
    }

    package enum Reception: Hashable, Sendable {
        /// Answer with the copy's end, or refuse if that is nil.
        case answer(LogPosition?)
        /// Append the records, sync any readings, and answer with the result of `written`.
        case write(Number, first: Preparation?, [LogRecord])
    }

    package enum Preparation: Hashable, Sendable {
        case create(base: LogPosition)
        /// Durably note the shipment's source as that of the copy: a later run of its log continues it.
        case relabel
    }

    package enum WriteOutcome: Hashable, Sendable {
        case done
        /// Nothing was written, and a later write may succeed.
        case refused
        /// The copy takes no more writes, and may have lost earlier ones.
        case broken
    }

    private enum State: Hashable, Sendable {
        case kept
        /// The copy will have this source and this end.
        case writing(LogSource, end: LogPosition, isNew: Bool)
        case takenOver(since: Moment, drainedAt: Moment?)
        case stopping
    }

    private struct Copy: Sendable {
        var source: LogSource
        var end: LogPosition
        var stored: LogPosition
        var trimmed = LogPosition.start
        /// When a member last shipped to it, or said that it stores the log.
        var attendedAt: Moment
        var state = State.kept
        /// False if the copy is damaged or replaced. No shipment then extends it.
        var isWhole = true
        /// Whether a shipment has waited for the takeover to stop.
        var isNeeded = false

        var isTakenOver: Bool { if case .takenOver = state { true } else { false } }
    }

    private let node: String
    private let limits: CopyLimits
    private var copies: [Number: Copy] = [:]
    private var lastNumber: Number = 0
    /// A node that leaves takes no shipments, and passes on at once what no staying member has.
    package var isLeaving = false

    package init(node: String, limits: CopyLimits = CopyLimits()) {
        (self.node, self.limits) = (node, limits)
    }

    /// Adds a copy that an earlier process has left on disk.
    /// - Parameter positions: Those that may not be stored yet.
    package mutating func found(
        _ number: Number, of source: LogSource, holding positions: Range<LogPosition>, isWhole: Bool, now: Moment
    ) {
        copies[number] = Copy(
            source: source, end: positions.upperBound, stored: positions.lowerBound, attendedAt: now, isWhole: isWhole)
        skip(number)
    }

    /// Keeps new copies from getting this number.
    package mutating func skip(_ number: Number) { lastNumber = max(lastNumber, number) }

    package var holdsUnstored: Bool { copies.values.contains { $0.stored < $0.end } }

    /// The ends of the intact copies that hold unstored readings. A takeover speaks for itself.
    package var ends: [LogID: LogPosition] {
        Dictionary(
            copies.values.filter { $0.stored < $0.end && $0.isWhole && !$0.isTakenOver }.map {
                ($0.source.log, $0.end)
            }, uniquingKeysWith: max)
    }

    package var isTakingOver: Bool { copies.values.contains { $0.isTakenOver || $0.state == .stopping } }

    /// Whether a takeover has waited for the store so long that its copy needs a second one.
    package func maySpread(_ number: Number, now: Moment) -> Bool {
        guard case .takenOver(let since, drainedAt: nil)? = copies[number]?.state else { return false }
        return isLeaving || now.microseconds(since: since) >= limits.spreadAfter
    }

    // MARK: Shipments

    package mutating func receive(_ shipment: Shipment, hasRoom: Bool, now: Moment) -> Reception {
        guard !isLeaving else { return .answer(nil) }
        let fit = copies.filter { $0.value.isWhole && shipment.source.covers($0.value.source, through: $0.value.end) }
        let found = fit.max { ($0.value.end, $0.key) < ($1.value.end, $1.key) }
        // After a restart, a replaced copy looks intact again, and would stay for as long as its successor is in use.
        for number in fit.keys where number != found?.key { copies[number]?.isWhole = false }
        guard let number = found?.key, var copy = found?.value else { return begin(shipment, hasRoom: hasRoom, now) }
        defer { copies[number] = copy }
        (copy.stored, copy.attendedAt) = (max(copy.stored, shipment.stored), now)
        if copy.end < shipment.from {
            copy.isWhole = false
            return begin(shipment, hasRoom: hasRoom, now)
        }
        let (records, end) = shipment.records(after: copy.end)
        switch copy.state {
        case .kept:
            guard hasRoom else { return .answer(nil) }
            let isSameRun = copy.source.isSameRun(as: shipment.source)
            guard !records.isEmpty || !isSameRun else { return .answer(end) }
            copy.state = .writing(shipment.source, end: end, isNew: false)
            return .write(number, first: isSameRun ? nil : .relabel, records)
        case .takenOver:
            copy.isNeeded = copy.isNeeded || end > copy.end
            return .answer(end > copy.end ? nil : end)
        case .writing, .stopping: return .answer(nil)
        }
    }

    private mutating func begin(_ shipment: Shipment, hasRoom: Bool, _ now: Moment) -> Reception {
        // A copy that began after an unstored reading would be no copy of that one.
        guard hasRoom, shipment.from <= shipment.stored, copies.count < CopyLimits.copiesMax else {
            return .answer(nil)
        }
        let (records, end) = shipment.records(after: shipment.from)
        lastNumber += 1
        copies[lastNumber] = Copy(
            source: shipment.source, end: shipment.from, stored: shipment.stored, attendedAt: now,
            state: .writing(shipment.source, end: end, isNew: true))
        return .write(lastNumber, first: .create(base: shipment.from), records)
    }

    /// The driver removes a new copy whose first write has failed.
    /// - Returns: The answer to the shipment.
    package mutating func written(_ number: Number, _ outcome: WriteOutcome) -> LogPosition? {
        guard var copy = copies[number], case .writing(let source, let end, let isNew) = copy.state else { return nil }
        (copy.state, copy.isWhole) = (.kept, copy.isWhole && outcome != .broken)
        if outcome == .done { (copy.source, copy.end) = (source, end) }
        copies[number] = isNew && outcome != .done ? nil : copy
        return outcome == .done ? end : nil
    }

    // MARK: Storing and dropping

    /// - Parameters:
    ///   - running: The notices of the members that are still at work.
    ///   - past: The last notices of the others.
    package mutating func tick(running: [LogNotice], past: [LogNotice], now: Moment) -> [Effect] {
        guard !copies.isEmpty else { return [] }
        let (live, all) = (
            Dictionary(grouping: running, by: \.source.log), Dictionary(grouping: running + past, by: \.source.log)
        )
        return copies.keys.sorted().compactMap { number in
            guard var copy = copies[number] else { return nil }
            let log = copy.source.log
            let effect = decide(on: &copy, number, live: live[log] ?? [], all: all[log] ?? [], now)
            copies[number] = effect == .remove(number) ? nil : copy
            return effect
        }
    }

    private func decide(
        on copy: inout Copy, _ number: Number, live: [LogNotice], all: [LogNotice], _ now: Moment
    ) -> Effect? {
        let (source, end) = (copy.source, copy.end)
        for notice in all where notice.source.covers(source, through: end) {
            // A later run's positions beyond the copy are other readings than this run may still ship.
            copy.stored = max(copy.stored, min(notice.stored, end))
        }
        let tenders = live.filter { $0.source.covers(source, through: end) && ($0.isOwn || end <= $0.end) }
        if !tenders.isEmpty { copy.attendedAt = now }
        let isStored = end <= copy.stored
        switch copy.state {
        case .writing, .stopping: return nil
        case .takenOver(_, let drainedAt):
            let isOver = drainedAt.map { isLeaving || now.microseconds(since: $0) >= limits.linger } ?? isStored
            guard isOver || copy.isNeeded || tenders.contains(where: \.isOwn) else { return nil }
            copy.state = .stopping
            return .stop(number)
        case .kept:
            let isInUse = copy.isWhole && tenders.contains { $0.keeper == node && $0.source.isSameRun(as: source) }
            if isStored, isLeaving || !isInUse { return .remove(number) }
            if !isStored, tenders.isEmpty, isLeaving || now.microseconds(since: copy.attendedAt) >= limits.takeoverAfter
            {
                (copy.state, copy.isNeeded) = (.takenOver(since: now, drainedAt: nil), false)
                let accepted = all.filter { $0.isOwn && $0.source.isSameRun(as: source) }.map(\.end).max()
                return .takeOver(
                    number, IngestCore.Takeover(source: source, stored: copy.stored, accepted: accepted ?? .start))
            }
            guard copy.trimmed < copy.stored else { return nil }
            copy.trimmed = copy.stored
            return .trim(number, before: copy.stored)
        }
    }

    package mutating func drained(_ number: Number, now: Moment) {
        guard case .takenOver(let since, drainedAt: nil)? = copies[number]?.state else { return }
        copies[number]?.state = .takenOver(since: since, drainedAt: now)
    }

    /// The copy's files are gone, so nothing is left to store.
    package mutating func vanished(_ number: Number) {
        guard let end = copies[number]?.end else { return }
        copies[number]?.stored = end
    }

    /// - Parameter notice: The last of the takeover. Its log may have got a new id.
    package mutating func stopped(_ number: Number, _ notice: LogNotice, now: Moment) {
        guard let copy = copies[number] else { return }
        copies[number] =
            notice.source.isSameRun(as: copy.source)
            ? Copy(
                source: copy.source, end: copy.end, stored: max(copy.stored, notice.stored), attendedAt: now,
                isWhole: copy.isWhole)
            : Copy(
                source: notice.source, end: notice.end, stored: notice.stored, attendedAt: now, isWhole: copy.isWhole)
    }
}
