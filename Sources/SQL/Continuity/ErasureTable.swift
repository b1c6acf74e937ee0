package import Ports
package import Telemetry

/// The table `erasures`, as commits and deletions read it.
package enum ErasureTable {
    package static let newest = "SELECT max(time) FROM erasures"

    /// The transaction without the readings that a person has deleted since their receipt.
    /// - Parameter now: the node's time. A later erasure comes from a wrong clock, and would swallow new readings.
    package static func sift<C: SQLConnection>(
        _ transaction: StoreTransaction, newest: Instant?, now: Instant, _ connection: C
    ) throws(C.Fault) -> StoreTransaction {
        guard let newest, let oldest = transaction.batches.map(\.readings.receivedAt).min(), oldest <= newest else {
            return transaction
        }
        let devices = Set(transaction.batches.flatMap { $0.readings.series.map(\.device.text) })
        let found = try connection.select(
            "SELECT body FROM erasures WHERE time >= $1 AND time <= $2 AND device IN (\(connection.dialect.rows("$3", 1)))",
            [.time(oldest), .time(now), .rows(devices.filter { !$0.utf8.contains(0) }.map { [$0] })]
        ) { row($0) }
        return transaction.without(found)
    }

    /// Whether a deletion may go on. Once a node has finished a repetition, it stores the readings that came later.
    package static func isUnfinished<C: SQLConnection>(_ id: Erasure.ID?, _ connection: C) throws(C.Fault) -> Bool {
        guard let id else { return true }
        let sql = "SELECT finished FROM erasures WHERE id = $1 \(connection.dialect.forUpdate)"
        return try connection.int64(sql, [.int64(id)]) == 0
    }

    static func row(_ row: some SQLRow) -> Erasure? {
        try? ByteReader.read(all: row.bytes(0)) { reader throws(FormatError) in try Erasure(decoding: &reader) }
    }

    /// The erasure's id, device, time and body.
    static func values(_ erasure: Erasure) -> [SQLValue] {
        var writer = ByteWriter()
        erasure.encode(into: &writer)
        return [.int64(erasure.id), .text(erasure.device.text), .time(erasure.time), .bytes(writer.bytes)]
    }
}
