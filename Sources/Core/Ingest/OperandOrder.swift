import Ports
import Telemetry

/// Tells which records of history must wait for the store, because their owner looks there for a formula's other operands.
///
/// While a device's times rise from record to record, no record has partners in those before it. Only one that steps back
/// or repeats a time waits, and a device's first.
struct OperandOrder: Hashable, Sendable {
    /// A device's last record with operands.
    private struct Last: Hashable, Sendable {
        let newest: Instant
        let end: LogPosition
    }

    private struct Wait: Hashable, Sendable {
        let record: LogPosition
        let stored: LogPosition
    }

    private var formulas = DeviceMap<[Metric: Formula]>()
    private var last: [DeviceID: Last] = [:]
    /// In log order.
    private var waits: ArraySlice<Wait> = []

    mutating func use(_ names: NameCatalogue) { formulas = names.formulas }

    mutating func enter(_ readings: [UInt32], of entry: IngestEntry) {
        guard !formulas.isEmpty else { return }
        let batch = entry.readings
        let hasPartners = batch.series.map { name in
            formulas[name.device]?.values.contains { $0.ownOperands.count > 1 && $0.ownOperands.contains(name.metric) }
                == true
        }
        var spans: [DeviceID: ClosedRange<Instant>] = [:]
        for index in readings.lazy.map(Int.init) where hasPartners[Int(batch.seriesIndices[index])] {
            let (device, time) = (batch[index].series.device, batch.times[index])
            let span = spans[device] ?? time...time
            spans[device] = min(span.lowerBound, time)...max(span.upperBound, time)
        }
        var needed = LogPosition.start
        for (device, span) in spans {
            let before = last.updateValue(Last(newest: span.upperBound, end: entry.end), forKey: device)
            if span.lowerBound <= before?.newest ?? .distantFuture {
                needed = max(needed, before?.end ?? entry.position)
            }
        }
        if needed > .start { waits.append(Wait(record: entry.position, stored: needed)) }
    }

    /// A record waits only while the store works, and while the scored readings behind it leave room for new ones.
    /// - Parameter record: The first in the line.
    func isReady(_ record: LogPosition, in core: IngestCore) -> Bool {
        guard let wait = waits.first, wait.record == record, core.stored < wait.stored else { return true }
        let isStoring =
            core.phase == .running && core.storeRetryDelay == core.limits.storeRetryFirst && core.search.suspect == nil
        return !isStoring || core.window.readingsCount - core.unscoredReadings >= core.limits.heldBehindHistoryMax
    }

    mutating func forget(before record: LogPosition) { waits = waits.drop { $0.record < record } }
    mutating func forgetAll() { (last, waits) = ([:], []) }
}
