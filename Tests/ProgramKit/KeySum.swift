import Harness
import Telemetry

/// A count and a checksum of distinct readings, whatever their order.
struct KeySum: Hashable, Sendable {
    private(set) var count = 0
    private(set) var sum: UInt64 = 0

    mutating func add(device: String, metric: String, time: Int64, value: Double) {
        var hash: UInt64 = 0
        for byte in device.utf8 { hash = (hash ^ UInt64(byte)) &* 0x100_0000_01B3 }
        hash = SeededGenerator.mixed(hash)
        for byte in metric.utf8 { hash = (hash ^ UInt64(byte)) &* 0x100_0000_01B3 }
        hash = SeededGenerator.mixed(hash ^ UInt64(bitPattern: time))
        hash = SeededGenerator.mixed(hash ^ value.bitPattern)
        count += 1
        sum &+= hash
    }

    static func + (lhs: KeySum, rhs: KeySum) -> KeySum {
        var both = lhs
        both.count += rhs.count
        both.sum &+= rhs.sum
        return both
    }

    static func - (lhs: KeySum, rhs: KeySum) -> KeySum {
        var rest = lhs
        rest.count -= rhs.count
        rest.sum &-= rhs.sum
        return rest
    }
}

extension PostgresServer {
    /// A checksum of all stored readings.
    func keys(in database: String) throws -> KeySum {
        let rows = try run(
            """
            SELECT devices.name, series.metric, (extract(epoch FROM readings.time) * 1000000)::bigint,
                readings.value
            FROM readings JOIN series ON series.id = readings.series
            JOIN devices ON devices.id = series.device
            """, in: database)
        var sum = KeySum()
        for row in rows.split(separator: "\n") {
            let columns = row.split(separator: "|")
            guard columns.count == 4, let time = Int64(columns[2]), let value = Double(columns[3]) else {
                throw HarnessError("no row of readings: \(row)")
            }
            sum.add(device: String(columns[0]), metric: String(columns[1]), time: time, value: value)
        }
        return sum
    }
}
