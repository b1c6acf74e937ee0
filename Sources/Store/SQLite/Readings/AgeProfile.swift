import Ports
import SQL
import Telemetry

/// How the room of packed readings spreads over time. That of a block counts as evenly spread between its ends.
struct AgeProfile {
    /// By how much the bytes per stretch change at the start of a stretch.
    private var steps: [Int64: Double] = [:]
    private var total = 0.0

    /// A block's other columns and its entries in the indexes.
    private static let rowBytes: Int64 = 128

    init(_ connection: SQLiteConnection) throws(StoreError) {
        for table in BlockTable.allCases {
            let select = try connection.prepare("SELECT first_time, last_time, length(data) FROM \(table.rawValue)")
            while try select.step() {
                add(Double(select.int64(2) + Self.rowBytes), from: select.time(0), through: select.time(1))
            }
        }
    }

    /// The most room that the readings take in the file, whose pages are at least half full.
    var bytesMax: Double { 2 * total }

    private mutating func add(_ bytes: Double, from first: Instant, through last: Instant) {
        let (start, end) = (Stretch.holding(first), Stretch.holding(max(first, last)) + 1)
        steps[start, default: 0] += bytes / Double(end - start)
        steps[end, default: 0] -= bytes / Double(end - start)
        total += bytes
    }

    /// The start of the first stretch that has this share of the room before it; `distantFuture` if there is none.
    func time(after share: Double) -> Instant {
        var (missing, rate) = (share * total, 0.0)
        let stretches = steps.keys.sorted()
        for (start, end) in zip(stretches, stretches.dropFirst()) {
            rate += steps[start, default: 0]
            let bytes = rate * Double(end - start)
            if bytes > 0, bytes >= missing {
                return Stretch.start(of: start + Int64((max(0, missing) / rate).rounded(.up)))
            }
            missing -= bytes
        }
        return .distantFuture
    }
}
