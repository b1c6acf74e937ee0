import Ports
import SQL
import Telemetry

/// Gives each shared store method its connection and its transaction.
extension SQLiteStore: SQLStore {
    func read<T: Sendable>(
        _ doing: String, on lane: ReadLane, _ body: @escaping @Sendable (SQLiteConnection) throws -> T
    ) async throws(StoreError) -> T {
        let readers = try openReaders()
        return try await reaching { () async throws(StoreError) in
            try await readers.read("\(doing) from \(path)", body)
        }
    }

    func write<T: Sendable>(
        _ doing: String, as kind: WriteKind, _ body: @escaping @Sendable (SQLiteConnection) throws -> T
    ) async throws(StoreError) -> T {
        let mark: SQLStatement? = if case .plain = kind { proof.statement(at: writer.clock()) } else { nil }
        let (count, result) = try await reaching { () async throws(StoreError) -> (Int64?, T) in
            try await writer.write(doing, as: kind) { @Sendable connection in
                (try mark.flatMap { try connection.int64($0.sql, $0.values) }, try body(connection))
            }
        }
        proof.committed(count)
        return result
    }

    func changeCheckpoint(
        of log: LogID, _ doing: String, _ statements: @escaping @Sendable (SQLDialect) -> [SQLStatement]
    ) async throws(StoreError) -> Checkpoint? {
        try await write(doing) { connection in
            let before = try connection.checkpoint(of: log)
            for (sql, values) in statements(connection.dialect) { try connection.run(sql, values) }
            let row = try connection.checkpoint(of: log)
            if let row { try NodeReleases.note(row, after: before, connection) }
            return row
        }
    }

    func notePart(_ silences: ArraySlice<Silence>, ended: ArraySlice<SilenceEnd>) async throws(StoreError) -> [Series] {
        try await reaching { () async throws(StoreError) in try await writer.note(silences, ended: ended) }
    }
}

extension SQLiteConnection {
    func checkpoint(of log: LogID) throws(StoreError) -> Checkpoint? {
        try select(CheckpointTable.ofLog, [.log(log)], CheckpointTable.row).first
    }
}
