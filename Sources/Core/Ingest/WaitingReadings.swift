package import Ports
package import Telemetry

/// Finds the live readings that wait in the `HistoryLine`, for the `Lookout` of their owners.
package struct WaitingReadings: Sendable {
    /// Most readings have their verdict within this many microseconds, and need no second call.
    private static let patience: Int64 = 1_000_000

    private var log: LogID?
    /// Each owner has seen its waiting readings before this position.
    private var seen: [Owner: LogPosition] = [:]
    private var offered: [Owner: LogPosition] = [:]

    package init() {}

    /// The next call for each owner. Its readings come again until `confirm` names that owner.
    package mutating func calls(in core: IngestCore, now: Moment) -> [Owner: ScoreCall] {
        let isSameLog = exchange(&log, with: core.log) == core.log
        (seen, offered) = (seen.filter { isSameLog && core.ring.owners.contains($0.key) }, [:])
        guard !core.history.isIdle else { return [:] }
        var calls: [Owner: ScoreCall] = [:]
        for owner in core.ring.owners { calls[owner] = call(to: owner, in: core, now) }
        return calls
    }

    package mutating func confirm(_ owner: Owner) { seen[owner] = offered[owner] ?? seen[owner] }

    private mutating func call(to owner: Owner, in core: IngestCore, _ now: Moment) -> ScoreCall? {
        var (draft, count) = (CallDraft(), 0)
        for index in core.window.firstIndex(atOrAfter: seen[owner] ?? .start)..<core.window.count {
            let entry = core.window[index]
            guard count < core.limits.callReadingsMax, now.microseconds(since: entry.since) >= Self.patience else {
                break
            }
            if !entry.isComplete, case let batch = entry.readings {
                let isWanted = batch.series.map {
                    core.history.holds($0.device) && core.ring.owner(of: Slot(of: $0.device)) == owner
                }
                let own = (0..<batch.count).filter { isWanted[Int(batch.seriesIndices[$0])] && !batch.isHistory($0) }
                draft.add(own.map { UInt32($0) }, of: batch, at: entry.position)
                count += own.count
            }
            if count == 0 { seen[owner] = entry.end } else { offered[owner] = entry.end }
        }
        guard count > 0 else { return nil }
        var call = ScoreCall(origin: core.log, writer: .unclaimed, number: CallNumber(0))
        _ = draft.fill(&call)
        return call
    }
}
