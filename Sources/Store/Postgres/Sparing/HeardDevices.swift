import Ports
import Telemetry

/// Lets the reports of a device share one update of its row. It holds at most the devices of one spared owner.
struct HeardDevices {
    /// A report waits until the stored one is so many microseconds old.
    static let lagMax: Int64 = 120_000_000

    private struct Entry {
        /// The last report that the store has.
        var stored = Moment(microseconds: .min)
        var newest: Moment
    }

    private var entries: [DeviceID: Entry] = [:]

    /// - Returns: The reports that must be stored now.
    mutating func due(after heard: [DeviceID], mayWait: Bool, _ now: Moment) -> [(device: DeviceID, age: Int64)] {
        for device in heard { entries[device, default: Entry(newest: now)].newest = now }
        let old = now.advanced(byMicroseconds: -Self.lagMax)
        for (device, entry) in entries.filter({ $1.stored <= old }) where entry.stored == entry.newest {
            entries[device] = nil
        }
        return entries.filter { $1.stored < $1.newest && (!mayWait || $1.stored <= old) }
            .map { ($0, now.microseconds(since: $1.newest)) }
    }

    /// - Returns: The rows, without the reports that can wait here.
    mutating func takeReports(from rows: [LatestRow], _ now: Moment) -> [LatestRow] {
        guard !entries.isEmpty else { return rows }
        var rows = rows
        for index in rows.indices where rows[index].isHeard && takes(rows[index].series.device, now) {
            rows[index].isHeard = false
        }
        return rows
    }

    /// Takes a report that comes with a saved row, unless the device may be back from a silence.
    mutating func takes(_ device: DeviceID, _ now: Moment) -> Bool {
        guard let last = entries[device]?.newest, now.microseconds(since: last) < SilenceTimeout.shortest / 2 else {
            return false
        }
        entries[device]?.newest = now
        return true
    }

    /// - Parameter now: The one that `due` had.
    mutating func noteStored(_ reports: [(device: DeviceID, age: Int64)], _ now: Moment) {
        for (device, age) in reports { entries[device]?.stored = now.advanced(byMicroseconds: -age) }
    }
}
