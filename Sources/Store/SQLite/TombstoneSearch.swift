import Ports
import SQL
import Telemetry

/// Finds the newest tombstones in a set of slots by merging the newest of each slot.
struct TombstoneSearch {
    let slots: [Slot]
    let limit: Int

    func run(_ connection: SQLiteConnection) throws(StoreError) -> [Tombstone] {
        let limit = min(max(0, limit), SQLLimits.answerRowsMax)
        // The order matches the index, which implicitly ends with the primary key.
        let select = try connection.prepare(
            "SELECT device, time FROM tombstones WHERE slot = ? ORDER BY time DESC, device LIMIT ?")
        var found: [Tombstone] = []
        for slot in Set(slots).sorted() {
            try select.bind(Int64(slot.number), 1)
            try select.bind(Int64(limit), 2)
            while try select.step() {
                let device = DeviceID(unchecked: select.text(0))
                found.append(Tombstone(device: device, time: Instant(microseconds: select.int64(1))))
            }
            select.reset()
            if found.count > 2 * limit { found = newest(of: found, limit) }
        }
        return newest(of: found, limit)
    }

    private func newest(of tombstones: [Tombstone], _ limit: Int) -> [Tombstone] {
        Array(tombstones.sorted { ($1.time, $0.device) < ($0.time, $1.device) }.prefix(limit))
    }
}
