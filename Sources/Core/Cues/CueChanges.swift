import Detection
import Ports
import Telemetry

/// The cues whose pauses have changed, and the devices that this concerns.
struct CueChanges: Sendable {
    /// Nil for all.
    private var devices: Set<DeviceID>? = []
    /// The earliest time at which each cue has turned out not to have failed its test after all.
    private var applying: [Cue: Instant] = [:]

    var isEmpty: Bool { devices?.isEmpty == true }

    mutating func note(_ cue: Cue, _ need: CueIndex.Need, appliesFrom time: Instant?) {
        if let guarded = need.guarded { devices?.formUnion(guarded) } else { devices = nil }
        if let time { applying[cue] = min(time, applying[cue] ?? time) }
    }

    /// - Parameter slots: All of a node's, or one that stands for all.
    func wake(_ slots: inout [SlotCore], _ models: ModelRegistry, at wall: Instant) {
        let late = applying.filter { wall.microseconds(since: $0.value) > Circumstance.newsLag }
        let numbers = devices.map { Set($0.map { Int(Slot(of: $0).number) % slots.count }) }
        for number in numbers?.sorted() ?? Array(slots.indices) {
            slots[number].checkLimitsAgain()
            if !late.isEmpty { Self.recheck(&slots[number], after: late, models) }
        }
    }

    /// Readings that were excused meanwhile are checked again from the store.
    private static func recheck(_ slot: inout SlotCore, after late: [Cue: Instant], _ models: ModelRegistry) {
        guard var open = slot.takeOpen() else { return }
        defer { slot.state = .open(open) }
        for number in open.series.indices {
            let series = open.series.series(at: number)
            let known = models.limits.limits(of: series)
            let cues = known.compactMap { $0.clauses.circumstance?.cue(beside: series.device, models.limits.fittings) }
            guard let from = cues.compactMap({ late[$0] }).min(), let state = open.series[at: number],
                let time = state.time, from < time, !state.verdict.isLate
            else { continue }
            let oldest = time.advanced(byMicroseconds: -ReadingBatch.bufferedAgeMax)
            open.series[at: number]?.suspect(lateAt: max(from, oldest), known)
        }
    }
}
