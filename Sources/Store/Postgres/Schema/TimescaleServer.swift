import Ports

/// The properties of the server's TimescaleDB that affect the table `readings`.
struct TimescaleServer: Hashable, Sendable {
    /// The edition. It is also `none` if `readings` is a plain table.
    let kind: StoreKind.Timescale
    /// The major version times 1,000 plus the minor version: 2.16 is 2016.
    let version: Int32
    /// Whether the server limits the rows that one transaction may decompress (SQLSTATE 53400).
    let limitsUnpacking: Bool

    static let none = TimescaleServer(kind: .none, version: 0, limitsUnpacking: false)

    var hasChunks: Bool { kind != .none }

    /// Before 2.16, inserting a row into a compressed chunk scans the whole chunk.
    var compressesWell: Bool { version >= 2_016 }

    /// Before 2.23, a statement run directly on a chunk ignores its compressed rows.
    var deletesInChunks: Bool { version >= 2_023 }

    /// SQL that lifts the decompression limit. Timeouts already bound a transaction's work.
    var settings: String {
        limitsUnpacking ? "SET LOCAL timescaledb.max_tuples_decompressed_per_dml_transaction = 0; " : ""
    }

    /// - Returns: nil where the extension is not installed in this database.
    static func read(_ link: Link) throws(Failure) -> TimescaleServer? {
        let rows = try link.query(
            """
            SELECT coalesce(current_setting('timescaledb.license', true) = 'timescale', false), extversion,
                current_setting('timescaledb.max_tuples_decompressed_per_dml_transaction', true) IS NOT NULL
            FROM pg_extension WHERE extname = 'timescaledb'
            """)
        guard rows.count > 0 else { return nil }
        let numbers = rows.text(0, 1).split { !$0.isNumber }.prefix(2).compactMap { Int32($0) }
        return TimescaleServer(
            kind: rows.bool(0, 0) ? .community : .apache,
            version: (numbers.first ?? 0) &* 1_000 &+ (numbers.dropFirst().first ?? 0),
            limitsUnpacking: rows.bool(0, 2))
    }
}
