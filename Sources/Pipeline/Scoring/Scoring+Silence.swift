import Core
import CoreMetrics
import Distributed
import Logging
import Platform
import Ports
import Telemetry

/// Reports the silences that the slots detect.
extension Scoring {
    /// Collects a slot's new silences on each of its ticks.
    func noticeSilences(in index: Int) {
        guard listens else { return }
        let new = slots[index].takeSilences(
            clock.moment, noticed: clock.instant, atMost: silences.room, beside: lookout)
        announce(new, in: index)
    }

    /// Starts the silences of those reported devices that this node owns.
    package distributed func offline(_ call: OfflineCall) async throws -> OfflineCall {
        OfflineCall(
            call.reports.filter { report in
                let index = Int(Slot(of: report.device).number)
                guard silences.room > 0, let noticed = slots[index].take(report, noticed: clock.instant) else {
                    return false
                }
                announce(noticed, in: index)
                noticeFaults(in: index)
                return true
            })
    }

    private func announce(_ noticed: [Silence], in index: Int) {
        guard !noticed.isEmpty else { return }
        noteChange(in: index)
        silences.note(noticed)
        NodeMetrics.silences.increment(by: noticed.count)
        guard feed.isWatched(clock.moment) else { return }
        for silence in noticed { feed.note(silence, in: slots[index]) }
    }

    func hearAgain(_ end: SilenceEnd) {
        let droppedCount = silences.droppedCount
        silences.note(end)
        if droppedCount == 0, silences.droppedCount > 0 {
            logger.warning(
                "too many silences ended during the store outage: the oldest will still appear ongoing",
                metadata: ["kept": "\(SilenceLog.endedMax)"])
        }
        guard end.end == end.start, feed.isWatched(clock.moment) else { return }
        slot(of: end.series.device).series?.row(of: end.series, isSilent: false).map { feed.note(heardAgain: $0) }
    }

    /// Writes buffered silences to the store. Any that it does not accept are retried in the next flush.
    func tellSilences() async {
        let (began, ended) = silences.next
        guard !began.isEmpty || !ended.isEmpty else { return }
        guard let unknown = try? await store.note(began, ended: ended) else { return }
        silences.forget(began, ended: ended, but: Set(unknown), at: clock.instant)
    }
}

extension LiveFeed {
    fileprivate mutating func note(_ silence: Silence, in slot: SlotCore) {
        for metric in slot.metrics(of: silence.series.device) {
            let series = Series(device: silence.series.device, metric: metric)
            if let row = slot.series?.row(of: series, isSilent: true, because: silence.cause.finding) {
                note(silent: row)
            }
        }
    }
}

extension SeriesStates {
    /// - Parameter finding: replaces that of the verdict, and becomes that of the silence's alarm.
    fileprivate func row(of series: Series, isSilent: Bool, because finding: Finding? = nil) -> LiveReading? {
        guard let state = self[series], let time = state.time else { return nil }
        var row = LiveReading(state, of: series, at: time, isSilent: isSilent)
        row.metric.verdict = state.verdict.with(finding)
        return row
    }
}
