import Ports
import SQL
import Telemetry

/// Lists devices with their metrics.
enum SQLiteDeviceListing {
    private static let columns =
        "SELECT id, name, first_seen, last_heard, hidden, \(RetiredDevices.isRetired(.sqlite)) FROM devices"

    /// The devices after `after`, in byte order of their names.
    static func page(after: DeviceID?, limit: Int, _ connection: SQLiteConnection) throws(StoreError) -> [DeviceRow] {
        let limit = min(limit, SQLLimits.answerRowsMax)
        guard limit > 0 else { return [] }
        // Names are never empty, so the empty string sorts before all of them.
        let select = try connection.prepare("\(columns) WHERE name > ? ORDER BY name LIMIT ?")
        try select.bind(after?.text ?? "", 1)
        try select.bind(Int64(limit), 2)
        return try rows(select, connection)
    }

    /// The same page in one query, without the counts.
    static func metrics(after: DeviceID?, limit: Int, _ connection: SQLiteConnection) throws(StoreError)
        -> [DeviceMetrics]
    {
        let select = try connection.prepare(
            """
            SELECT devices.id, name, \(RetiredDevices.isRetired(.sqlite)), metric
            FROM devices LEFT JOIN series ON series.device = devices.id WHERE name > ? ORDER BY name, metric
            """)
        try select.bind(after?.text ?? "", 1)
        var (devices, last) = ([DeviceMetrics](), Int64?.none)
        while try select.step() {
            if exchange(&last, with: select.int64(0)) != select.int64(0) {
                guard devices.count < min(limit, SQLLimits.answerRowsMax) else { break }
                let device = DeviceID(unchecked: select.text(1))
                devices.append(DeviceMetrics(device: device, metrics: [], isRetired: select.int64(2) != 0))
            }
            if !select.isNull(3) { devices[devices.count - 1].metrics.append(Metric(unchecked: select.text(3))) }
        }
        return devices
    }

    static func one(_ device: DeviceID, _ connection: SQLiteConnection) throws(StoreError) -> DeviceRow? {
        let select = try connection.prepare("\(columns) WHERE name = ?")
        try select.bind(device.text, 1)
        return try rows(select, connection).first
    }

    private static func rows(_ select: PreparedStatement, _ connection: SQLiteConnection) throws(StoreError)
        -> [DeviceRow]
    {
        let series = try connection.prepare(
            "SELECT metric, readings, id FROM series WHERE device = ? ORDER BY metric")
        var rows: [DeviceRow] = []
        var counts: [(series: Int64, row: Int, settled: Int64)] = []
        while try select.step() {
            try series.bind(select.int64(0), 1)
            var metrics: [Metric] = []
            while try series.step() {
                metrics.append(Metric(unchecked: series.text(0)))
                counts.append((series.int64(2), rows.count, series.int64(1)))
            }
            series.reset()
            rows.append(
                DeviceRow(
                    device: DeviceID(unchecked: select.text(1)), metrics: metrics,
                    firstSeen: Instant(microseconds: select.int64(2)),
                    lastHeard: Instant(microseconds: select.int64(3)), isHidden: select.int64(4) != 0,
                    readings: 0))
            rows[rows.count - 1].isRetired = select.int64(5) != 0
        }
        let pending = try PendingCounts.sums(of: counts.map(\.series).sorted(), connection)
        for count in counts {
            rows[count.row].readings &+= UInt64(clamping: count.settled &+ pending[count.series, default: 0])
        }
        return rows
    }
}
