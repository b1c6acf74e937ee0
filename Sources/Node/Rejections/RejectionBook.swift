package import Ports
package import Telemetry

/// Tracks the devices whose readings this node recently rejected, and rate-limits the log lines about them. A device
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
    static let fieldBytesMax = 64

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
            let row = RejectedDevice(
                device: rejection.device, readings: UInt64(max(0, rejection.readings)), first: instant, last: instant,
                field: Self.cut(rejection.field, Self.fieldBytesMax),
                reason: Self.cut(rejection.reason, Self.reasonBytesMax), sender: sender)
            var entry = entries[row.key] ?? Entry(row: row)
            if entries[row.key] != nil { entry.row.add(row) }
            entry.untold &+= row.readings
            if let line = line(for: &entry, moment) { lines.append(line) }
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
        let kept = entries.values.sorted { $0.row.last > $1.row.last }.prefix(Self.devicesMax * 3 / 4)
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
            let row = entries[RejectedDevice.Key(device: device, sender: "")]?.row
            return row.map { $0.last >= since ? [$0] : [] } ?? []
        }
        return Array(entries.values.map(\.row).filter { $0.last >= since }.sorted { $0.last > $1.last }.prefix(limit))
    }

    private static func cut(_ text: String, _ bytesMax: Int) -> String {
        guard text.utf8.count > bytesMax else { return text }
        var text = text
        while text.utf8.count > bytesMax - 3 { text.unicodeScalars.removeLast() }
        return text + "…"
    }
}
