import Ports
import SQL
import Telemetry

/// One page of a series' times and values. The server sends it as two arrays, which costs a fraction of sending its rows.
struct RawReadings: Sendable {
    typealias Key = (time: Instant, value: Double)

    static let countMax = 200_000
    /// `array_send` writes a head, and then each element after its length.
    private static let bytes = (head: 20, length: 4, element: 12)

    private let times: [UInt8]
    private let values: [UInt8]

    /// - Parameter last: The key before the page. Begin with the range's start and `-.infinity`.
    init(of id: Int64, after last: Key, before end: Instant, _ link: Link) throws(Failure) {
        let rows = try link.query(
            """
            SELECT array_send(array_agg(time)), array_send(array_agg(value)) FROM (
                SELECT time, value FROM readings WHERE series = $1 AND time >= $2 AND time < $3 AND (time, value) > ($2, $4)
                ORDER BY time, value LIMIT $5) AS page
            """, [.int64(id), .time(last.time), .time(end), .double(last.value), .int64(Int64(Self.countMax))])
        (times, values) = rows.isNull(0, 0) ? ([], []) : (rows.bytes(0, 0), rows.bytes(0, 1))
    }

    var count: Int { max(0, min(times.count, values.count) - Self.bytes.head) / Self.bytes.element }

    /// The key after which the next page begins; nil if this is the last.
    var next: Key? { count == Self.countMax ? self[count - 1] : nil }

    subscript(index: Int) -> Key {
        (
            PostgresTime.instant(Self.element(index, of: times)),
            Double(bitPattern: UInt64(bitPattern: Self.element(index, of: values)))
        )
    }

    private static func element(_ index: Int, of array: [UInt8]) -> Int64 {
        let offset = bytes.head + index * bytes.element + bytes.length
        return array.withUnsafeBytes { Int64(bigEndian: $0.loadUnaligned(fromByteOffset: offset, as: Int64.self)) }
    }
}
