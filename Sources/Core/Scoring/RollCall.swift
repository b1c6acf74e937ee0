package import Detection
package import Ports
package import Telemetry

/// Finds strays: stored series of which their owner has no state (docs/develop/decisions/0042).
package struct RollCall: Sendable {
    private struct Counts: Equatable {
        let stored: Int
        let held: Int
    }

    /// The numbers of each slot's series when it last had no strays. Equal numbers alone would prove nothing, because an
    /// owner also holds series that are not stored.
    private var settled: [Slot: Counts] = [:]
    /// The series that were absent at the last call. One absence may be a hand-over or a deletion that is under way.
    private var absent: [Slot: Set<Series>] = [:]

    package init() {}

    /// Whether the next call should follow soon.
    package var hasAbsent: Bool { !absent.isEmpty }

    /// - Returns: nil unless this node owns the slot and has loaded it.
    static func states(of slot: SlotCore) -> SeriesStates? {
        slot.holder == .me && !slot.awaitsRows ? slot.series : nil
    }

    /// Whether the slot's series must be listed, given their number in the store.
    package mutating func isDue(_ slot: SlotCore, stored: Int) -> Bool {
        guard stored > 0, let states = Self.states(of: slot) else {
            (settled[slot.slot], absent[slot.slot]) = (nil, nil)
            return false
        }
        return settled[slot.slot] != Counts(stored: stored, held: states.count)
    }

    /// - Parameter listed: All stored series of the slot.
    /// - Returns: Those that are absent for the second time. Adopt each, or call `retry`.
    package mutating func strays(among listed: [ListedSeries], in slot: SlotCore) -> [ListedSeries] {
        let before = absent.removeValue(forKey: slot.slot) ?? []
        settled[slot.slot] = nil
        guard let states = Self.states(of: slot) else { return [] }
        let unknown = listed.filter { states.number(of: $0.series) == nil }
        let strays = unknown.filter { before.contains($0.series) }
        if strays.count < unknown.count {
            absent[slot.slot] = Set(unknown.map(\.series))
        } else {
            settled[slot.slot] = Counts(stored: listed.count, held: states.count)
        }
        return strays
    }

    package mutating func retry(_ slot: Slot) { settled[slot] = nil }

    /// Gives a stray the state that another owner has saved, or else one from its stored readings.
    /// - Returns: The silences that ended; nil if the slot cannot take it now.
    package static func adopt(
        _ stray: ListedSeries, saved: LatestRow?, _ points: [HistoryPoint], into slot: inout SlotCore,
        _ models: inout ModelRegistry, now: Moment, at wall: Instant
    ) -> [SilenceEnd]? {
        guard states(of: slot) != nil, var open = slot.takeOpen() else { return nil }
        defer { slot.state = .open(open) }
        let name = stray.series
        guard open.series[name] == nil, slot.tombstones[name.device] ?? .distantPast < stray.firstSeen else {
            return []
        }
        slot.checkLimitsAgain()
        if let saved { return open.take([saved], but: slot.tombstones, now) }
        let found = FoundReadings(name: name, points: points, received: min(stray.firstSeen, wall)...wall)
        let ended = found.judge(in: &slot, &open, &models, now, at: wall)
        // An old reading must not bring its device out of hiding.
        open.series[name]?.isHeard = points.contains { $0.time > stray.lastHeard }
        return ended
    }
}
