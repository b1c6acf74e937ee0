package import Detection
package import Ports
package import Telemetry

/// Watches the limits of live readings that wait behind their device's history (docs/develop/decisions/0061).
///
/// It judges them on copies of their series' states, so no verdict changes. Until a slot has scored these readings, the
/// copy runs the series' timers and speaks for it in the live feed.
package struct Lookout: Sendable {
    private struct Copy: Sendable {
        var state: SeriesState
        /// The time of the slot's newest reading when the copy was made.
        let since: Instant
        /// Whether the live feed shows a broken limit.
        var isAlarming = false
        /// The time of the last row that went to the live feed.
        var toldThrough = Instant.distantPast
        /// False once the slot has caught up. The copy then only runs a `for`, which the slot has started late.
        var isAhead = true

        init(_ original: SeriesState) {
            (state, since) = (original, original.time ?? .distantPast)
            // The rest of the history may end a breach.
            if state.verdict.isLate { state.limits = LimitWatch() }
            isAlarming = isBroken
        }

        var isBroken: Bool {
            state.limits.isBreached && state.verdict.result == .anomaly
                && state.verdict.priority != nil
        }

        /// The newest reading, if it breaks a limit or ends that alarm.
        mutating func tell(as name: Series) -> [LiveReading] {
            guard let time = state.time, isBroken || (isAlarming && state.verdict.result == .normal) else { return [] }
            (isAlarming, toldThrough) = (isBroken, time)
            return [LiveReading(state, of: name, at: time, isSilent: false)]
        }
    }

    private static let seriesMax = 50_000
    /// A copy stays for this many microseconds after its last reading, whose origin may have died.
    private static let keptFor: Int64 = 600_000_000
    private static let checkEvery: Int64 = 500_000

    private var copies: [Series: Copy] = [:]
    private var devices: Set<DeviceID> = []
    private var leading = LeadingOperands()
    private var checkAt = Moment(microseconds: .min)
    private var roundAt = Moment(microseconds: .min)

    package init() {}

    func isAhead(of name: Series) -> Bool { !copies.isEmpty && copies[name]?.isAhead == true }
    func isAhead(of device: DeviceID) -> Bool { devices.contains(device) }

    /// Judges waiting readings, and what follows from them by a formula. A repeated call changes nothing.
    /// - Parameter slot: Gives the slot of a device.
    /// - Returns: The rows for the live feed.
    package mutating func take(
        _ call: ScoreCall, _ names: NameCatalogue, _ models: ModelRegistry, now: Moment, slot: (DeviceID) -> SlotCore
    ) -> [LiveReading] {
        let derived = Derivation(call, names, leading: &leading) { [copies] in
            copies[$0]?.state ?? slot($0.device).series?[$0]
        }.results
        let all =
            (0..<call.count).map { (call[$0], call.receivedAt[$0]) }
            + derived.filter { !$0.isHistory }.map { ($0.reading, call.receivedAt[$0.after]) }
        var (scratch, rows) = (models, [LiveReading]())
        for (reading, receivedAt) in all {
            let name = reading.series
            guard var copy = copies[name] ?? slot(name.device).series.map({ Copy($0[name] ?? SeriesState()) }),
                copy.state.time ?? .distantPast < reading.time, copies.count < Self.seriesMax || copies[name] != nil
            else { continue }
            let arrival = SeriesState.Arrival(time: reading.time, value: reading.value, receivedAt: receivedAt)
            if copy.state.judge(arrival, of: name, &scratch, now: now).isNewest { rows += copy.tell(as: name) }
            copy.isAhead = true
            copies[name] = copy
            devices.insert(name.device)
        }
        return rows
    }

    /// Hands series back to their slots. Call it after a call is scored.
    /// - Returns: The indices of the call's readings that the live feed is already past.
    package mutating func settle(_ call: ScoreCall, slot: (DeviceID) -> SlotCore) -> Set<Int> {
        guard !copies.isEmpty else { return [] }
        let toldThrough = call.series.map { copies[$0]?.toldThrough ?? .distantPast }
        for name in call.series {
            guard let copy = copies[name], let own = copy.state.age,
                let scored = slot(name.device).series?[name]?.age
            else { continue }
            if scored.time == own.time, copy.state.limits.waitingSince != nil {
                copies[name]?.isAhead = false
            } else if !own.isNewer(than: scored) || scored.time < copy.since {
                copies[name] = nil
            }
        }
        return Set((0..<call.count).filter { call.times[$0] <= toldThrough[Int(call.seriesIndices[$0])] })
    }

    /// Runs each `for`, and repeats the faults that last.
    /// - Returns: The rows for the live feed.
    package mutating func tick(_ limits: LimitIndex, now: Moment, at wall: Instant, slot: (DeviceID) -> SlotCore)
        -> [LiveReading]
    {
        guard checkAt <= now else { return [] }
        checkAt = now.advanced(byMicroseconds: Self.checkEvery)
        let isRound = roundAt <= now
        if isRound { roundAt = now.advanced(byMicroseconds: SlotCore.roundEvery) }
        var rows: [LiveReading] = []
        devices = []
        for (name, var copy) in exchange(&copies, with: [:]) {
            let (home, known) = (slot(name.device), limits.limits(of: name))
            guard home.series != nil, home.tombstones[name.device] ?? .distantPast < copy.state.lastHeard,
                now.microseconds(since: copy.state.heardAt) < Self.keptFor
            else { continue }
            let hasRunOut = !copy.state.hold(known, in: name, now, at: wall).faults.isEmpty
            if hasRunOut || (isRound && !known.isEmpty) { rows += copy.tell(as: name) }
            if copy.isAhead { devices.insert(name.device) }
            copies[name] = copy
        }
        return rows.sorted { $0.series < $1.series }
    }
}
