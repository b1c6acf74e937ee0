package import Ports
package import Telemetry

/// The table `deeds`. Only the rows of erasures have a device and a time.
package enum DeedTable {
    /// A deed of more bytes lists readings. It loses that list once no node remembers it.
    private static let keptBytesMax = 1_024

    package static let newest = "SELECT max(time) FROM deeds"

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
            "SELECT body FROM deeds WHERE time >= $1 AND time <= $2 AND device IN (\(connection.dialect.rows("$3", 1)))",
            [.time(oldest), .time(now), .rows(devices.filter { !$0.utf8.contains(0) }.map { [$0] })]
        ) { row($0)?.asErasure }
        return transaction.without(found)
    }

    /// Whether a deletion may go on. Once a node has finished a repetition, it stores the readings that came later.
    package static func isUnfinished<C: SQLConnection>(_ id: Erasure.ID?, _ connection: C) throws(C.Fault) -> Bool {
        guard let id else { return true }
        let sql = "SELECT finished FROM deeds WHERE id = $1 \(connection.dialect.forUpdate)"
        return try connection.int64(sql, [.int64(id)]) == 0
    }

    static func row(_ row: some SQLRow) -> Deed? {
        try? ByteReader.read(all: row.bytes(0)) { reader throws(FormatError) in try Deed(decoding: &reader) }
    }

    /// - Returns: whether the deed is new.
    static func insert(_ deed: Deed, isFinished: Bool, _ connection: some SQLConnection) throws -> Bool {
        try connection.run(
            "UPDATE deeds SET body = $1 WHERE id < $2 AND length(body) > \(keptBytesMax)",
            [.bytes([0]), .int64(Deed.firstRemembered(at: deed.time))])
        return try connection.run(
            "INSERT INTO deeds (id, device, time, body, finished) VALUES ($1, $2, $3, $4, $5) ON CONFLICT DO NOTHING",
            values(deed) + [.int64(isFinished ? 1 : 0)]) > 0
    }

    /// The deed's id, device, time and body.
    static func values(_ deed: Deed) -> [SQLValue] {
        var writer = ByteWriter()
        deed.encode(into: &writer)
        return [.int64(deed.id), .text(deed.asErasure?.device.text), .time(deed.asErasure?.time), .bytes(writer.bytes)]
    }
}
