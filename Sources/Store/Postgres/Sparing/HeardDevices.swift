import Ports
import Telemetry

/// Lets the reports of a device share one update of its row. It holds at most the devices of one spared owner.
struct HeardDevices {
    /// A report waits until the stored one is so many microseconds old.
    static let lagMax: Int64 = 120_000_000

    private struct Entry {
        /// The last report that the store has.
        private(set) var stored = Moment(microseconds: .min)
        private(set) var newest: Moment
        /// The microseconds between the last two reports, and the longest such pause since `stored`.
        private var pause = Int64.max
        private(set) var longestPause: Int64 = 0

        init(newest: Moment) { self.newest = newest }

        mutating func report(at now: Moment) {
            if now > newest { pause = now.microseconds(since: exchange(&newest, with: now)) }
            longestPause = max(longestPause, pause)
        }

        mutating func noteStored(_ report: Moment) { (stored, longestPause) = (report, report < newest ? pause : 0) }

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
            // A device that was silent meanwhile may be hidden, which only an update of its row undoes.
            case .roughly(let time): entry.isSteady(within: time, now) && entry.longestPause <= time
            case .exactly: false
            }
        }
        return entries.filter { $1.stored < $1.newest && ($1.stored <= old || !mayWait($1)) }
            .map { ($0, now.microseconds(since: $1.newest)) }
    }

    /// The devices that `due` may let wait for a rough need.
    /// - Returns: Also the microseconds within which they have all reported; nil if there is none.
    func steady(within time: Int64, _ now: Moment) -> (devices: [DeviceID], age: Int64)? {
        let steady = entries.filter { $1.isSteady(within: time, now) }
        return steady.values.map(\.newest).min().map { (Array(steady.keys), now.microseconds(since: $0)) }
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
        for (device, age) in reports { entries[device]?.noteStored(now.advanced(byMicroseconds: -age)) }
    }
}
