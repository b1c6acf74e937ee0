import Ports
import SQL
import Synchronization
import Telemetry

/// Gives each shared store method its connection and its transaction.
extension PostgresStore: SQLStore {
    func read<T: Sendable>(
        _ doing: String, on lane: ReadLane, _ body: @escaping @Sendable (Link) throws -> T
    ) async throws(StoreError) -> T {
        let session =
            switch lane {
            case .short: reader
            case .search: searcher
            case .pruner: pruner
            }
        return try await use(session, doing, isRead: true, Self.typed(body))
    }

    func write<T: Sendable>(
        _ doing: String, as kind: WriteKind, _ body: @escaping @Sendable (Link) throws -> T
    ) async throws(StoreError) -> T {
        let body = Self.typed(body)
        switch kind {
        case .plain:
            return try await use(upkeep, doing) { link throws(Failure) in
                try link.transaction(proving: self.proof, body)
            }
        case .fenced(let token):
            return try await use(pruner, doing) { link throws(Failure) in try Fence.transaction(token, link, body) }
        case .election:
            return try await use(pruner, doing) { link throws(Failure) in
                try Fence.contending(within: PostgresLimits.electionMicroseconds, link, body)
            }
        case .approval:
            return try await use(upkeep, doing) { link throws(Failure) in try Fence.contending(link, body) }
        }
    }

    func faults(where chosen: String, _ values: [SQLValue], _ link: Link) throws -> [AnomalyEpisode] {
        let results = FaultTable.endingResults.map { "\($0.rawValue)" }.joined(separator: ", ")
        let end = """
            (SELECT time FROM readings WHERE readings.series = (
                SELECT series.id FROM devices JOIN series ON series.device = devices.id
                WHERE devices.name = fault.device AND series.metric = fault.metric)
            AND time > greatest(
                fault.start, CASE WHEN fault.kind = 'anomaly' AND fault.limit_since IS NULL THEN fault.peak END)
            AND (fault.kind = 'silence' OR result IN (\(results))) ORDER BY time LIMIT 1)
            """
        return try link.select(FaultTable.select(chosen, end: end), values, FaultTable.row)
    }

    /// One transaction in one round trip; its last statement selects the row.
    func changeCheckpoint(
        of log: LogID, _ doing: String, _ statements: @escaping @Sendable (SQLDialect) -> [SQLStatement]
    ) async throws(StoreError) -> Checkpoint? {
        try await use(writer, doing) { link throws(Failure) in
            let all = (statements(link.dialect) + [CheckpointTable.lock(log)]).map { Link.Statement(shared: $0) }
            do throws(Failure) {
                let answers = try link.pipeline([.init("BEGIN")] + all + [.init("COMMIT")])
                try Link.checkCommitted(answers.last)
                return try answers[answers.count - 2].decoded(CheckpointTable.row).first
            } catch {
                throw link.rolledBack(after: error)
            }
        }
    }

    func notePart(_ silences: ArraySlice<Silence>, ended: ArraySlice<SilenceEnd>) async throws(StoreError) -> [Series] {
        try await use(flusher, "writing silences") { link throws(Failure) in
            try PostgresSilences.note(Array(silences), ended: Array(ended), link)
        }
    }

    func note(damage error: StoreError) { damage.withLock { $0 = $0 ?? StoreTrouble(damage: error) } }

    /// Restores the type of the errors that `body` throws: the session retries and reconnects by their case.
    private static func typed<T: Sendable>(
        _ body: @escaping @Sendable (Link) throws -> T
    ) -> @Sendable (Link) throws(Failure) -> T {
        { link throws(Failure) in
            do {
                return try body(link)
            } catch {
                throw error as? Failure ?? .store(StoreError(from: error))
            }
        }
    }
}
