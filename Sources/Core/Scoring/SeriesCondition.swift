import Detection
package import Ports
package import Telemetry

/// How a series is now, by the word of its owner (docs/develop/decisions/0067).
package struct SeriesCondition: Hashable, Sendable {
    /// Raw values are on the wire.
    package enum Presence: UInt8, Sendable {
        /// The owner has only taken over a reading, which is recent.
        case unsure = 0
        case reporting = 1
        /// Its silence is known, or the owner has taken over a reading after which the next is overdue.
        case silent = 2
        /// No further reading is expected (`NameCatalogue.hasEnded`).
        case ended = 3
    }

    /// The newest reading. It counts as late unless the owner has received it itself.
    package var row: LiveReading
    /// Since when the value is beyond a limit, whether or not its `for` has run out.
    package var breachedSince: Instant?
    /// Whether the reading came after a clock went back, so that older ones seem to follow it.
    package var isBehind = false
    package var series = Presence.unsure
    package var device = Presence.unsure

    package init(_ row: LiveReading) { self.row = row }

    fileprivate init?(_ state: SeriesState, of name: Series, device: Presence, at wall: Instant) {
        guard let time = state.time else { return nil }
        var row = LatestMetric(
            metric: name.metric, value: state.heldValue, verdict: state.verdict, time: time, isSilent: false)
        row.verdict.isLate = row.verdict.isLate || state.isAwaited
        self.init(LiveReading(device: name.device, metric: row))
        breachedSince = state.verdict.isLate ? nil : state.limits.since
        (self.device, isBehind) = (device, state.isBehindStep)
        let isOverdue = wall.microseconds(since: state.lastHeard).magnitude > state.silentAfter
        series =
            state.vigil?.silence != nil || (state.isAwaited && isOverdue)
            ? .silent : state.isAwaited ? .unsure : .reporting
    }
}

/// The owners' answers about some series.
package struct SeriesConditions: Hashable, Sendable {
    package private(set) var all: [Series: SeriesCondition] = [:]
    /// Whether every owner could answer. A series that is missing then has no state, or an owner of 0.3.
    package var isWhole: Bool

    package init(_ conditions: [SeriesCondition] = [], isWhole: Bool = true) {
        self.isWhole = isWhole
        for one in conditions where all[one.row.series]?.row.isSignOfLife != true { all[one.row.series] = one }
    }

    package init(joining parts: [SeriesConditions], isWhole: Bool = true) {
        self.init(parts.flatMap(\.all.values), isWhole: isWhole && parts.allSatisfy(\.isWhole))
    }

    /// The answer of one owner.
    package init(
        of asked: [Series], _ catalogue: NameCatalogue = NameCatalogue(), at wall: Instant, slot: (DeviceID) -> SlotCore
    ) {
        self.init()
        for (device, names) in Dictionary(grouping: asked, by: \.device) {
            let slot = slot(device)
            guard slot.holder == .me else { continue }
            if RollCall.states(of: slot) == nil { isWhole = false }
            guard let states = slot.series, let heard = DeviceActivity(states.numbers(of: device), in: states) else {
                continue
            }
            let hasEnded = DeviceActivity(states.numbers(of: device), in: states, names: catalogue) == nil
            let isHeard = states.numbers(of: device).contains { states[at: $0]?.isAwaited == false }
            let presence: SeriesCondition.Presence =
                heard.isSilenceNoticed
                ? .silent : isHeard ? .reporting : heard.mayBeSilent(at: wall) ? .silent : .unsure
            for name in names {
                guard let state = states[name] else { continue }
                all[name] = SeriesCondition(state, of: name, device: hasEnded ? .ended : presence, at: wall)
                if catalogue.hasEnded(name, heardAt: state.heardForEnd) { all[name]?.series = .ended }
            }
        }
    }
}
