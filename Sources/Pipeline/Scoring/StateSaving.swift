import Core
import Detection
import Distributed
import Platform
import Ports
import Telemetry

/// Moves an owner's states to the store.
package struct StateSaving {
    /// Limits, names or models have changed, so a replay would judge the unsaved readings by the wrong ones.
    var hasNewRules = false
    private var held: HeldReadings?
    private var budget = TrailBudget()
    /// The series of the whole flock, as far as this owner's share tells.
    private var seriesCount = 0
    private var nextSlot = 0
    /// When the devices of replayed states have reported, until the store knows.
    private var replayed: [DeviceID: Instant] = [:]

    /// A periodic flush that has this many rows skips the further series whose saving can wait.
    private static let rowsUsual = 2_000
    /// A flush encodes and writes about this many rows at a time, which bounds its memory.
    private static let partRows = 5_000

    /// Fewer slots than these say too little about the whole flock.
    private static let sampledSlotsMin = 64

    /// A state never reaches the store long before its readings.
    package static func follow(_ held: HeldReadings, on owner: isolated Scoring) { owner.saving.held = held }

    /// Writes the changes since the last flush, one row per series. Resumes at the slot where the last flush stopped, so
    /// that no slot starves.
    /// - Parameter need: Only `exactly` saves the states that a replay would give. With `later`, the busy series of a large
    ///   fleet wait too.
    /// - Returns: How many consecutive slots were flushed, but for series that the store does not know yet; nil if it failed.
    static func tellStore(_ need: HeardNeed, on owner: isolated Scoring) async -> Int? {
        if need != .later { await owner.saving.held?.store() }
        // Silences go first: if a crash loses an end, it is detected again from the old row.
        await owner.tellSilences()
        await owner.tellFaults()
        await tellShadows(on: owner)
        let statuses = owner.slots.statuses
        // A slot that opened without its rows must read them before its own replace them.
        let blind = statuses.indices.filter { statuses[$0].isOpen && statuses[$0].awaitsRows }
        if !blind.isEmpty, owner.store.isReachable {
            for index in blind { owner.loading.ask(for: Slot(UInt16(index))) }
            await StateLoading.run(on: owner)
        }
        let count = statuses.reduce(0) { $0 + $1.seriesCount }
        owner.saving.seriesCount = count * Slot.count / max(sampledSlotsMin, statuses.count(where: \.isOpen))
        owner.silences.makeRoom(forSeries: count)
        let isSpared = count <= (owner.store as? any SparingStore)?.sparedSeriesMax ?? 0
        guard await tellReplayed(on: owner) else { return nil }
        let hasNewRules = exchange(&owner.saving.hasNewRules, with: false)
        let flushed = await flush(isSpared && hasNewRules ? .exactly : need, isSpared: isSpared, on: owner)
        if flushed == nil, hasNewRules { owner.saving.hasNewRules = true }
        return flushed
    }

    /// Has the next flush save the states that a replay has given.
    static func note(replayed rows: [LatestRow], on owner: isolated Scoring) {
        markChanged(rows, on: owner)
        guard owner.store is any HoldingStore else { return }
        owner.saving.replayed.merge(rows.lazy.map { ($0.series.device, $0.lastHeard) }, uniquingKeysWith: max)
    }

    /// - Returns: false if the store is unavailable.
    private static func tellReplayed(on owner: isolated Scoring) async -> Bool {
        guard !owner.saving.replayed.isEmpty, let store = owner.store as? any HoldingStore else { return true }
        let times = exchange(&owner.saving.replayed, with: [:])
        if (try? await store.hear(earlier: times)) != nil { return true }
        owner.saving.replayed.merge(times, uniquingKeysWith: max)
        return false
    }

    /// Stores buffered shadow scores. They only serve to compare models, and a crash loses the buffer.
    private static func tellShadows(on owner: isolated Scoring) async {
        let scores = owner.models.takeShadowScores()
        guard !scores.isEmpty else { return }
        do { try await owner.store.keep(scores) } catch { owner.models.putBack(scores) }
    }

    private static func flush(_ need: HeardNeed, isSpared: Bool, on owner: isolated Scoring) async
        -> Int?
    {
        let due = owner.saving.budget.takeDue(totalMax: RowTrail.totalMax)
        var (slotsCount, room, heard) = (0, Scoring.flushRowsMax, [DeviceID]())
        while slotsCount < Slot.count, room > 0 {
            var rows: [LatestRow] = []
            while slotsCount < Slot.count, rows.count < partRows {
                let (left, index) = (room - rows.count, owner.saving.nextSlot)
                var waiting: StateReplay.Waiting?
                if owner.slots.status(of: index).seriesCount > 0 {
                    if isSpared, need != .exactly, !due.contains(index) {
                        waiting = StateReplay.takeWaiting(in: &owner.slots[index], now: owner.clock.moment)
                    }
                    heard += waiting?.heard ?? []
                    rows += owner.slots[index].takeChanged(
                        atMost: left,
                        maySkip: need == .later && !due.contains(index) && Scoring.flushRowsMax - left >= rowsUsual,
                        of: waiting?.due)
                }
                owner.saving.budget.note(waiting?.readingsCount ?? 0, in: index)
                // The current slot may have more changes.
                guard rows.count < room else { break }
                slotsCount += 1
                owner.saving.nextSlot = (index + 1) % Slot.count
            }
            room -= rows.count
            let isWritten = await write(rows, on: owner)
            guard await hear(exchange(&heard, with: []), need, on: owner), isWritten else { return nil }
        }
        return slotsCount
    }

    /// Lets the store prepare for a flock of this size.
    package static func adaptStore(besideOlderNodes: Bool, on owner: isolated Scoring) async {
        guard owner.store.isReachable, let store = owner.store as? any SparingStore else { return }
        await store.adapt(toSeries: owner.saving.seriesCount, besideOlderNodes: besideOlderNodes)
    }

    /// - Returns: false if the store is unavailable.
    private static func hear(_ devices: [DeviceID], _ need: HeardNeed, on owner: isolated Scoring) async -> Bool {
        guard let store = owner.store as? any SparingStore else { return true }
        if (try? await store.hear(devices, need)) != nil { return true }
        for (slot, own) in Dictionary(grouping: devices, by: Slot.init(of:)) {
            StateReplay.putBack(Set(own), in: &owner.slots[Int(slot.number)])
        }
        return false
    }

    /// - Returns: false if the store is unavailable.
    private static func write(_ rows: [LatestRow], on owner: isolated Scoring) async -> Bool {
        guard !rows.isEmpty else { return true }
        await owner.saving.held?.store()
        let held = Set(rows.filter { !owner.deriving.queue.hasKept(rowsOf: $0.series.device) }.map(\.series))
        let unknown = (try? await owner.store.flush(latest: rows.filter { !held.contains($0.series) })).map(held.union)
        // Retry in the next flush: the store was unavailable, the reading is not stored yet, or the row is held.
        markChanged(rows.filter { unknown?.contains($0.series) ?? true }, on: owner)
        return unknown != nil
    }

    private static func markChanged(_ rows: [LatestRow], on owner: isolated Scoring) {
        for (slot, rows) in Dictionary(grouping: rows, by: { Slot(of: $0.series.device) }) {
            owner.slots[Int(slot.number)].markChanged(rows)
        }
    }
}
