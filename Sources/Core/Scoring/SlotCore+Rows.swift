package import Detection
package import Ports
package import Telemetry

/// The rows that a slot gives to the store and to the live feed.
extension SlotCore {
    /// Rows that changed since the last call, for the store's `latest`; marks them as taken.
    /// With `maySkip` it leaves out the series whose saving can wait (`UnsavedChanges`). Nil `devices` stand for all.
    package mutating func takeChanged(atMost limit: Int, maySkip: Bool = false, of devices: Set<DeviceID>? = nil)
        -> [LatestRow]
    {
        guard limit > 0, devices?.isEmpty != true, var open = takeOpen() else { return [] }
        var rows: [LatestRow] = []
        for number in open.series.indices where rows.count < limit && open.series[at: number]?.isChanged == true {
            if maySkip, open.series[at: number]?.unsaved.skip() == true { continue }
            let series = open.series.series(at: number)
            guard devices?.contains(series.device) != false else { continue }
            if let row = open.series[at: number]?.takeRow(of: series) { rows.append(row) }
        }
        state = .open(open)
        return rows.sorted { $0.series < $1.series }
    }

    /// Marks rows as changed again after writing them to the store failed.
    package mutating func markChanged(_ rows: some Sequence<LatestRow>) {
        guard var open = takeOpen() else { return }
        for row in rows {
            open.series[row.series]?.unsaved.noteNews()
            if row.isHeard { open.series[row.series]?.isHeard = true }
        }
        state = .open(open)
    }

    /// Adds the expected range of the series' next reading and the end of its learning, if `reading` is still its newest.
    /// It changes nothing, but a call that is not `mutating` would copy the slot out of its array.
    package mutating func complete(_ reading: inout LiveReading, _ models: inout ModelRegistry) {
        contents.open?.series[reading.series]?.complete(&reading, &models)
    }
}

extension SeriesState {
    fileprivate mutating func complete(_ reading: inout LiveReading, _ models: inout ModelRegistry) {
        guard time == reading.metric.time else { return }
        reading.metric.expected = models.rememberedModel(for: reading.metric.metric)?.expected(after: detector)
        reading.metric.learnsUntil = learnsUntil(as: reading.series, models)
    }
}
