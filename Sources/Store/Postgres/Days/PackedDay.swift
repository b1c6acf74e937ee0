import Blocks
import Ports
import SQL
import Telemetry

/// The cached times and values of one series on one day of UTC, in the blocks of the embedded store.
///
/// Whatever deletes an outline deletes its day too, under the same lock (docs/develop/decisions/0014). Release 0.3 knows
/// only outlines, so each of its deletions there begins a new `packed_era`, in which no earlier day counts.
struct PackedDay: Sendable {
    static let length = CalendarUnit.day.length
    static let isCurrent = "era = (SELECT last_value FROM packed_era)"
    /// Until its end, a transaction that has selected this deletes outlines without beginning a new era.
    static let awareness = "set_config('starling.packed_days', 'on', true)"

    /// A day with too many readings has no blocks.
    static let addition = (
        table: "packed_days", column: "blocks",
        script: """
        CREATE TABLE packed_days (
            series bigint NOT NULL, day timestamptz NOT NULL, era bigint NOT NULL, blocks bytea, PRIMARY KEY (series, day));
        ALTER TABLE packed_days ALTER COLUMN blocks SET STORAGE EXTERNAL;
        CREATE SEQUENCE packed_era OWNED BY packed_days.era;
        SELECT nextval('packed_era');
        CREATE OR REPLACE FUNCTION begin_packed_era() RETURNS trigger LANGUAGE plpgsql SET search_path FROM CURRENT AS $$
        BEGIN PERFORM nextval('packed_era'); RETURN NULL; END $$;
        CREATE OR REPLACE TRIGGER outdate BEFORE DELETE ON outlines FOR EACH STATEMENT
            WHEN (current_setting('starling.packed_days', true) IS DISTINCT FROM 'on') EXECUTE FUNCTION begin_packed_era()
        """
    )

    let start: Instant
    /// Each block after its length.
    let blocks: [UInt8]

    var end: Instant { start.advanced(byMicroseconds: Self.length) }

    static func start(holding time: Instant) -> Instant {
        time.advanced(byMicroseconds: -((time.microseconds % length + length) % length))
    }

    /// The first days that meet a range.
    static func list(of id: Int64, in range: Range<Instant>, _ link: Link) throws(Failure) -> [PackedDay] {
        try link.select(
            """
            SELECT day, blocks FROM packed_days
            WHERE series = $1 AND day > $2 AND day < $3 AND blocks IS NOT NULL AND \(isCurrent) ORDER BY day LIMIT $4
            """,
            [
                .int64(id), .time(range.lowerBound.advanced(byMicroseconds: -length)), .time(range.upperBound),
                .limit(PostgresLimits.packedDaysAtOnceMax),
            ]
        ) { PackedDay(start: $0.time(0), blocks: $0.bytes(1)) }
    }

    /// Deletes the days of parallel arrays of series and times.
    static func removal(of series: [Int64], _ times: [Instant]) -> Link.Statement {
        var (ids, days) = ([Int64](), [Instant]())
        for (id, day) in zip(series, times.lazy.map(start)) where ids.last != id || days.last != day {
            ids.append(id)
            days.append(day)
        }
        return .init(
            """
            DELETE FROM packed_days USING unnest($1, $2) AS changed (series, day)
            WHERE packed_days.series = changed.series AND packed_days.day = changed.day
            """, [.int64s(ids), .times(days)])
    }

    /// - Returns: nil if the bytes are damaged. The table `readings` still has the day then.
    func readings(_ codec: BlockCodec) -> [[StoredReading]]? {
        try? blocks.withUnsafeBytes { bytes in
            var (reader, all) = (ByteReader(bytes), [[StoredReading]]())
            while !reader.isAtEnd {
                let block = try reader.readBytes(count: reader.readCount(of: "bytes of a block", max: reader.remaining))
                all.append(try codec.readings(of: BlockCodec.Sections(block)))
            }
            return all
        }
    }
}

extension PackedDay {
    init(start: Instant, _ readings: [StoredReading], _ codec: BlockCodec) {
        var writer = ByteWriter()
        for first in stride(from: 0, to: readings.count, by: BlockCodec.readingsMax) {
            let block = codec.encode(readings[first...].prefix(BlockCodec.readingsMax))
            writer.writeVarint(block.count)
            writer.write(bytes: block)
        }
        self.init(start: start, blocks: writer.bytes)
    }
}
