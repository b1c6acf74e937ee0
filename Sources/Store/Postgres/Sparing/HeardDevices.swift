import Ports
import Telemetry

/// Lets the reports of a device share one update of its row. It holds at most the devices of one spared owner.
struct HeardDevices {
    /// A report waits until the stored one is so many microseconds old.
    static let lagMax: Int64 = 120_000_000

    private struct Entry {
        /// The last report that the store has.
        var stored = Moment(microseconds: .min)
        private(set) var newest: Moment
        /// The microseconds between the last two reports.
        private var pause = Int64.max

        init(newest: Moment) { self.newest = newest }

        mutating func report(at now: Moment) {
            if now > newest { pause = now.microseconds(since: exchange(&newest, with: now)) }
        }

        /// A device with longer pauses would keep entering and leaving the list of the steady ones.
        func isSteady(within time: Int64, _ now: Moment) -> Bool {
            max(pause, now.microseconds(since: newest)) <= min(time, HeardDevices.lagMax / 2)
        }
    }

    /// This process's number in `SteadyDevices`.
    let witness = Int64.random(in: 1...Int64.max)
    private var entries: [DeviceID: Entry] = [:]

    /// - Returns: The reports that must be stored now.
    mutating func due(after heard: [DeviceID], _ need: HeardNeed, _ now: Moment) -> [(device: DeviceID, age: Int64)] {
        for device in heard { entries[device, default: Entry(newest: now)].report(at: now) }
        let old = now.advanced(byMicroseconds: -Self.lagMax)
        for (device, entry) in entries.filter({ $1.stored <= old }) where entry.stored == entry.newest {
            entries[device] = nil
        }
        func mayWait(_ entry: Entry) -> Bool {
            switch need {
            case .later: true
            case .roughly(let time): entry.isSteady(within: time, now)
            case .exactly: false
            }
        }
        return entries.filter { $1.stored < $1.newest && ($1.stored <= old || !mayWait($1)) }
            .map { ($0, now.microseconds(since: $1.newest)) }
    }

    /// The devices that `due` lets wait for a rough need.
    func steady(within time: Int64, _ now: Moment) -> [DeviceID] {
        entries.compactMap { $1.isSteady(within: time, now) ? $0 : nil }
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
        entries[device]?.report(at: now)
        return true
    }

    /// - Parameter now: The one that `due` had.
    mutating func noteStored(_ reports: [(device: DeviceID, age: Int64)], _ now: Moment) {
        for (device, age) in reports { entries[device]?.stored = now.advanced(byMicroseconds: -age) }
    }
}
