package import Core
package import Detection
package import Ports
package import Telemetry

/// Makes the rows of `GET /latest` from the states of slots.
package struct LatestBuilder {
    package var query: LatestQuery
    package let now: Instant
    /// Devices silent for more microseconds than this are omitted, unless they are slower or all are requested.
    package let inactiveAfter: Int64
    /// Restored devices, which count as having reported when they were restored.
    var shown: ShownDevices
    /// The models that supply expected ranges.
    var models: ModelRegistry
    var validMax: Int64

    package init(
        query: LatestQuery, now: Instant, inactiveAfter: Int64, shown: ShownDevices = ShownDevices(),
        models: ModelRegistry = ModelRegistry(), validMax: Int64 = LatestReply.validMax
    ) {
        self.query = query
        self.now = now
        self.inactiveAfter = inactiveAfter
        self.shown = shown
        self.models = models
        self.validMax = validMax
    }

    /// Rows and how long they stay valid without new readings, since devices turn silent or hidden over time.
    package struct Rows {
        package var devices: [LatestDevice] = []
        /// Microseconds from `now`, at most `validMax`.
        var validFor: Int64
    }

    /// A series' displayed data and the fields that decide whether it is listed.
    private struct Entry {
        let series: Series
        let metric: LatestMetric
        let lastHeard: Instant
        let rhythm: Rhythm
        /// When the series last reported or fell silent.
        let changedAt: Instant
    }

    /// The rows sorted bytewise by device id, up to the query's limit.
    package func rows(from slots: some Sequence<SeriesStates>) -> Rows {
        var rows = Rows(validFor: validMax)
        var entries: [Entry] = []
        for slot in slots { collect(slot, into: &entries, &rows) }
        // Sort indices, because entries are large.
        let order = entries.indices.sorted { entries[$0].series < entries[$1].series }
        var start = 0
        while start < order.count, query.limit.map({ rows.devices.count < $0 }) ?? true {
            let device = entries[order[start]].series.device
            let end = order[start...].firstIndex { entries[$0].series.device != device } ?? order.endIndex
            if let row = row(of: device, order[start..<end].lazy.map { entries[$0] }, &rows) {
                rows.devices.append(row)
            }
            start = end
        }
        return rows
    }

    private func collect(_ slot: SeriesStates, into entries: inout [Entry], _ rows: inout Rows) {
        for (series, state) in slot {
            guard let time = state.time else { continue }
            if query.devices?.contains(series.device) == false { continue }
            if let after = query.after, series.device <= after { continue }
            let isSilent = state.isSilent(at: now)
            let left = state.silentAfter - now.microseconds(since: state.lastHeard)
            if !isSilent, left >= 0 { rows.expire(after: left) }
            entries.append(
                Entry(
                    series: series,
                    metric: LatestMetric(
                        metric: series.metric, value: state.value, verdict: state.verdict, time: time,
                        isSilent: isSilent,
                        expected: isSilent ? nil : models.model(for: series.metric)?.expected(after: state.detector),
                        learnsUntil: state.learnsUntil(as: series, models)),
                    lastHeard: state.lastHeard, rhythm: state.rhythm,
                    changedAt: state.lastHeard.advanced(byMicroseconds: isSilent ? state.silentAfter : 0)))
        }
    }

    private func row(of device: DeviceID, _ entries: some Sequence<Entry>, _ rows: inout Rows) -> LatestDevice? {
        var lastHeard = Instant.distantPast
        var time = Instant.distantPast
        var isSilent = true
        var metrics: [LatestMetric] = []
        for entry in entries {
            // A device is as active as its most active metric, also when the query shows only another one.
            lastHeard = max(lastHeard, entry.lastHeard)
            isSilent = isSilent && entry.metric.isSilent
            guard isWanted(entry) else { continue }
            time = max(time, entry.metric.time)
            metrics.append(entry.metric)
        }
        if !query.all {
            let silence = now.microseconds(since: max(lastHeard, shown[device] ?? lastHeard))
            let ownLimit = Rhythm.dueFirst(of: entries.map { ($0.lastHeard, $0.rhythm) })?.silentAfter
            let limit = max(inactiveAfter, ownLimit ?? Self.stay(ofNewcomer: entries))
            guard silence <= limit else { return nil }
            rows.expire(after: limit - silence)
        }
        guard !metrics.isEmpty else { return nil }
        return LatestDevice(device: device, time: time, isSilent: isSilent, metrics: metrics)
    }

    /// The first pauses are too few to report a silence, but enough to keep a slow device listed.
    private static func stay(ofNewcomer entries: some Sequence<Entry>) -> Int64 {
        let interval = entries.map(\.rhythm.usualInterval).filter { $0 > 0 }.min() ?? 0
        return max(SilenceTimeout.newcomerStays, SilenceTimeout.of(usualInterval: interval))
    }

    private func isWanted(_ entry: Entry) -> Bool {
        if let wanted = query.metric, wanted != entry.metric.metric { return false }
        if let wanted = query.result, wanted != entry.metric.verdict.result { return false }
        if let since = query.since, entry.changedAt < since { return false }
        return true
    }
}

extension LatestBuilder.Rows {
    fileprivate mutating func expire(after microseconds: Int64) {
        validFor = max(0, min(validFor, microseconds))
    }
}
