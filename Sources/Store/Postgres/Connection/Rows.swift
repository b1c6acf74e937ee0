import CDatabases
import Ports
import Telemetry

/// The result of one statement in binary format. Callers must read columns as the types that it selects.
final class Rows {
    let result: OpaquePointer

    init(_ result: OpaquePointer) {
        self.result = result
    }

    deinit {
        PQclear(result)
    }

    var count: Int { Int(PQntuples(result)) }
    var indices: Range<Int> { 0..<count }
    var status: ExecStatusType { PQresultStatus(result) }

    /// Rows that the statement added, changed, removed or copied.
    var affected: Int { Int(String(cString: PQcmdTuples(result))) ?? 0 }
    var command: String { String(cString: PQcmdStatus(result)) }

    func isNull(_ row: Int, _ column: Int32) -> Bool { PQgetisnull(result, Int32(row), column) != 0 }

    func int64(_ row: Int, _ column: Int32) -> Int64 { integer(row, column) }
    func int32(_ row: Int, _ column: Int32) -> Int32 { integer(row, column) }
    func bits(_ row: Int, _ column: Int32) -> UInt64 { integer(row, column) }
    func bool(_ row: Int, _ column: Int32) -> Bool { (integer(row, column) as UInt8) != 0 }
    func double(_ row: Int, _ column: Int32) -> Double { Double(bitPattern: integer(row, column)) }
    func time(_ row: Int, _ column: Int32) -> Instant { PostgresTime.instant(integer(row, column)) }
    func timeIfAny(_ row: Int, _ column: Int32) -> Instant? { isNull(row, column) ? nil : time(row, column) }
    func textIfAny(_ row: Int, _ column: Int32) -> String? { isNull(row, column) ? nil : text(row, column) }
    func bytes(_ row: Int, _ column: Int32) -> [UInt8] { Array(field(row, column)) }
    func text(_ row: Int, _ column: Int32) -> String { String(decoding: field(row, column), as: UTF8.self) }

    func uuid<Identity: RandomIdentity>(_ row: Int, _ column: Int32) -> Identity {
        let field = field(row, column)
        return Identity(high: Self.bigEndian(field.prefix(8)), low: Self.bigEndian(field.dropFirst(8)))
    }

    private func field(_ row: Int, _ column: Int32) -> UnsafeRawBufferPointer {
        UnsafeRawBufferPointer(
            start: PQgetvalue(result, Int32(row), column), count: Int(PQgetlength(result, Int32(row), column)))
    }

    private func integer<Value: FixedWidthInteger>(_ row: Int, _ column: Int32) -> Value {
        Self.bigEndian(field(row, column)[...])
    }

    /// A column of unexpected width is a bug in the caller. The bytes that are present are decoded without trapping.
    private static func bigEndian<Value: FixedWidthInteger>(_ bytes: Slice<UnsafeRawBufferPointer>) -> Value {
        var value: Value = 0
        for byte in bytes { value = Value(truncatingIfNeeded: UInt64(truncatingIfNeeded: value) << 8 | UInt64(byte)) }
        return value
    }
}
