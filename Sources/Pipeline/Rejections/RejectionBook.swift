package import Ports
package import Telemetry

/// Tracks the devices whose values this node recently did not store, and rate-limits the log lines about them. A device
/// that sends only invalid readings appears in no other list.
package struct RejectionBook: Sendable {
    /// Maximum number of tracked devices. The least recently rejected are evicted.
    package static let devicesMax = 1_000
    /// How long a device stays listed after its last rejection, in microseconds.
    package static let keptFor: Int64 = 86_400_000_000
    /// The logging window in microseconds: at most one line per device, and `linesMax` in total.
    package static let linePeriod: Int64 = 60_000_000
    package static let linesMax = 10
    static let reasonBytesMax = 300
    static let fieldBytesMax = Metric.utf8CountMax

    /// A line to log.
    package enum Line: Hashable, Sendable {
        /// A device's rejections that have not been logged yet.
        case device(RejectedDevice)
        /// The line limit was reached; further devices are not logged.
        case more
    }

    private struct Entry {
        var row: RejectedDevice
        var untold: UInt64 = 0
        var toldAt: Moment?
    }

    private var entries: [RejectedDevice.Key: Entry] = [:]
    private var periodStart: Moment?
    private var linesCount = 0

    package init() {}

    /// - Parameters:
    ///   - sender: the client's address.
    ///   - instant: the wall-clock time, for display; `moment` is the monotonic time, for deadlines.
    package mutating func note(
        _ rejections: [Rejection], from sender: String, at instant: Instant, _ moment: Moment
    ) -> [Line] {
        var lines: [Line] = []
        for rejection in rejections {
            let (field, text) = (
                Self.cut(rejection.field, Self.fieldBytesMax), Self.cut(rejection.reason, Self.reasonBytesMax)
            )
            let (outcome, count) = (rejection.outcome, UInt64(max(0, rejection.readings)))
            var row = RejectedDevice(
                device: rejection.device, readings: outcome == .refused ? count : 0, first: instant, last: instant,
                field: field, reason: text, sender: sender)
            row.reasons = [
                .init(
                    outcome: outcome, field: field, text: text, sample: rejection.sample, values: count, last: instant)
            ]
            let known = entries.removeValue(forKey: row.key)
            var entry = known ?? Entry(row: row)
            if known != nil { entry.row.add(row) }
            entry.untold &+= row.readings
            // A device repeats what is not understood in every message, so the log gets only the first.
            let isNews = outcome == .unread ? known?.row.isOnlyDropped ?? true : outcome != .dropped
            if isNews, let line = line(for: &entry, moment) { lines.append(line) }
            entries[row.key] = entry
        }
        if entries.count > Self.devicesMax { forget() }
        return lines
    }

    private mutating func line(for entry: inout Entry, _ now: Moment) -> Line? {
        if let toldAt = entry.toldAt, now < toldAt.advanced(byMicroseconds: Self.linePeriod) { return nil }
        if periodStart.map({ now >= $0.advanced(byMicroseconds: Self.linePeriod) }) ?? true {
            periodStart = now
            linesCount = 0
        }
        linesCount += 1
        guard linesCount <= Self.linesMax else { return linesCount == Self.linesMax + 1 ? .more : nil }
        var told = entry.row
        told.readings = entry.untold
        entry.untold = 0
        entry.toldAt = now
        return .device(told)
    }

    /// Evicts in bulk, so that a flood of new devices does not cause a sort for each one.
    private mutating func forget() {
        let kept = entries.values.sorted { $0.row.rank > $1.row.rank }.prefix(Self.devicesMax * 3 / 4)
        entries = Dictionary(uniqueKeysWithValues: kept.map { ($0.row.key, $0) })
    }

    package mutating func forget(_ device: DeviceID) {
        entries[RejectedDevice.Key(device: device, sender: "")] = nil
    }

    /// The rejected devices, most recent first.
    /// - Parameter device: selects one device; nil selects all.
    package func devices(_ device: DeviceID?, limit: Int, at now: Instant) -> [RejectedDevice] {
        let since = now.advanced(byMicroseconds: -Self.keptFor)
        if let device {
            return entries[RejectedDevice.Key(device: device, sender: "")]?.row.since(since).map { [$0] } ?? []
        }
        return Array(entries.values.compactMap { $0.row.since(since) }.sorted { $0.rank > $1.rank }.prefix(limit))
    }

    private static func cut(_ text: String, _ bytesMax: Int) -> String {
        guard text.utf8.count > bytesMax else { return text }
        var text = text
        while text.utf8.count > bytesMax - 3 { text.unicodeScalars.removeLast() }
        return text + "…"
    }
}
