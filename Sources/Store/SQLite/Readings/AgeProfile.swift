import Ports
import Telemetry

/// How the readings of a store spread over time. Those of a block count as evenly spread between its ends.
struct AgeProfile {
    /// By how much the number of readings per stretch changes at the start of a stretch.
    private var steps: [Int64: Double] = [:]
    private var total = 0.0

    init() {}

    /// Reads only indexes, unless the store still has rows.
    init(_ connection: SQLiteConnection) throws(StoreError) {
        let sources = BlockTable.allCases.map { "SELECT first_time, last_time, count FROM \($0.rawValue)" }
        for sql in sources + ["SELECT time, time, 1 FROM readings"] {
            let select = try connection.prepare(sql)
            while try select.step() { add(Double(select.int64(2)), from: select.time(0), through: select.time(1)) }
        }
    }

    mutating func add(_ count: Double, from first: Instant, through last: Instant) {
        let (start, end) = (Stretch.holding(first), Stretch.holding(max(first, last)) + 1)
        steps[start, default: 0] += count / Double(end - start)
        steps[end, default: 0] -= count / Double(end - start)
        total += count
    }

    /// The start of the first stretch that has this share of the readings before it; `distantFuture` without readings.
    func time(after share: Double) -> Instant {
        var (missing, rate) = (share * total, 0.0)
        let stretches = steps.keys.sorted()
        for (start, end) in zip(stretches, stretches.dropFirst()) {
            rate += steps[start, default: 0]
            let count = rate * Double(end - start)
            if count > 0, count >= missing {
                return Stretch.start(of: start + Int64((max(0, missing) / rate).rounded(.up)))
            }
            missing -= count
        }
        return .distantFuture
    }
}
