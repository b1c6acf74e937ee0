import Blocks
import Ports
import Telemetry

/// The two tables of packed readings. They have the same columns, and are apart so that the short-lived parts of runs
/// leave no holes between the blocks.
enum BlockTable: String, CaseIterable {
    /// Blocks of one series each, which do not overlap. Their `run` is 0.
    case blocks
    /// The parts of runs. Each holds whole series, in the order of their numbers.
    case parts = "run_parts"

    /// `first_anomaly` and `last_anomaly` are times. The first index has all that a `BlockPlace` needs.
    var definition: String {
        """
        CREATE TABLE \(rawValue) (
            id INTEGER PRIMARY KEY,
            run INTEGER NOT NULL,
            first_series INTEGER NOT NULL,
            last_series INTEGER NOT NULL,
            first_time INTEGER NOT NULL,
            last_time INTEGER NOT NULL,
            last_value REAL NOT NULL,
            count INTEGER NOT NULL,
            first_anomaly INTEGER,
            last_anomaly INTEGER,
            data BLOB NOT NULL
        );
        CREATE INDEX \(rawValue)_in_order ON \(rawValue)
            (run, last_series, last_time, last_value, first_time, first_series, count);
        CREATE INDEX \(rawValue)_by_anomaly ON \(rawValue) (last_anomaly, first_anomaly) WHERE last_anomaly NOT NULL;
        """
    }

    /// Selects the columns of `BlockPlace` through the first index.
    func places(where condition: String) -> String {
        "SELECT \(BlockPlace.columns) FROM \(rawValue) INDEXED BY \(rawValue)_in_order WHERE \(condition)"
    }
}

/// A row of a `BlockTable` without its data.
struct BlockPlace {
    let id: Int64
    let run: Int64
    let firstSeries: Int64
    let lastSeries: Int64
    let firstTime: Int64
    let lastTime: Int64
    /// The value of the last reading, which orders blocks that end at the same time.
    let lastValue: Double
    let count: Int

    static let columns = "id, run, first_series, last_series, first_time, last_time, last_value, count"

    init(_ row: PreparedStatement) {
        (id, run, firstSeries, lastSeries) = (row.int64(0), row.int64(1), row.int64(2), row.int64(3))
        (firstTime, lastTime, lastValue) = (row.int64(4), row.int64(5), row.double(6))
        count = Int(min(max(0, row.int64(7)), Int64(BlockCodec.readingsMax)))
    }

    var table: BlockTable { run == 0 ? .blocks : .parts }

    /// The last reading of a block, as far as its order goes.
    var end: StoredReading { StoredReading(series: lastSeries, time: lastTime, value: lastValue) }

    func overlaps(_ times: ClosedRange<Int64>) -> Bool { firstTime <= times.upperBound && lastTime >= times.lowerBound }

    func lies(within times: ClosedRange<Int64>) -> Bool { times.contains(firstTime) && times.contains(lastTime) }

    var damage: StoreError {
        let (first, last) = (Instant(microseconds: firstTime), Instant(microseconds: lastTime))
        return .damaged("a block of \(count) readings from \(first) to \(last) cannot be read")
    }
}

extension ClosedRange<Int64> {
    static let always = Int64.min...Int64.max

    /// The microseconds of `from..<to`; nil if there are none.
    init?(from: Instant, to: Instant) {
        guard from < to else { return nil }
        self = from.microseconds...to.microseconds - 1
    }
}
