package import Ports
package import Telemetry

/// What `SQLiteStore` and `PostgresStore` provide so that the other files of this folder can implement store methods
/// once, as extensions of this protocol (docs/develop/decisions/0030).
///
/// `doing` names the call in error messages. A `body` throws a `StoreError` or its connection's error. PostgreSQL runs
/// it again after a deadlock or a broken connection, so it must have no effects outside the database.
package protocol SQLStore: Sendable {
    associatedtype Connection: SQLConnection & SendableMetatype

    var proof: StoreProof { get }

    /// Runs statements that change nothing. Only a single statement is sure to see one snapshot.
    func read<T: Sendable>(
        _ doing: String, on lane: ReadLane, _ body: @escaping @Sendable (Connection) throws -> T
    ) async throws(StoreError) -> T

    /// Runs `body` in one durable transaction.
    func write<T: Sendable>(
        _ doing: String, as kind: WriteKind, _ body: @escaping @Sendable (Connection) throws -> T
    ) async throws(StoreError) -> T

    /// Runs `statements` in one transaction, queued with this store's commits.
    /// - Returns: the log's row afterwards.
    func changeCheckpoint(
        of log: LogID, _ doing: String, _ statements: @escaping @Sendable (SQLDialect) -> [SQLStatement]
    ) async throws(StoreError) -> Checkpoint?

    /// The rows of `faults` that `chosen` selects, with the ends that the readings give them.
    func faults(where chosen: String, _ values: [SQLValue], _ connection: Connection) throws -> [AnomalyEpisode]

    /// One transaction of `SilenceStore.note`.
    func notePart(_ silences: ArraySlice<Silence>, ended: ArraySlice<SilenceEnd>) async throws(StoreError) -> [Series]

    /// Records the value of `ReadingStore.isReachable`.
    func note(isReachable: Bool)

    /// Records the first sign of damage for `ReadingStore.troubles`. It stays until the next start.
    func note(damage: StoreError)
}

/// Selects the PostgreSQL connection of a read, so that short reads never wait behind long ones. SQLite ignores it.
package enum ReadLane {
    case short
    case search
    case pruner
}

/// Selects a transaction's fencing, and on PostgreSQL also its connection, timeouts and retries.
package enum WriteKind {
    /// Also advances the node's mark.
    case plain
    /// Fails with `.fenced` unless the token is the newest.
    case fenced(FencingToken)
    /// These two lock the pruner's job without a token.
    case election, approval
}

extension SQLStore {
    package func read<T: Sendable>(
        _ doing: String, _ body: @escaping @Sendable (Connection) throws -> T
    ) async throws(StoreError) -> T {
        try await read(doing, on: .short, body)
    }

    package func write<T: Sendable>(
        _ doing: String, _ body: @escaping @Sendable (Connection) throws -> T
    ) async throws(StoreError) -> T {
        try await write(doing, as: .plain, body)
    }

    /// Notes whether the call reached the store.
    package func reaching<T>(_ call: () async throws(StoreError) -> T) async throws(StoreError) -> T {
        do throws(StoreError) {
            try proof.admit()
            let result = try await call()
            note(isReachable: true)
            return result
        } catch {
            note(isReachable: error.code.isAnswer)
            if error.cause == .damage { note(damage: error) }
            throw error
        }
    }
}

extension StoreError {
    package static let closed = StoreError(.unavailable, "the store is closed")
    package static let unopened = StoreError(.unavailable, "the store is not open yet: prepare() has not succeeded")

    /// Keeps a `StoreError` as it is and treats any other error as temporary.
    package init(from error: any Error) {
        self = error as? StoreError ?? StoreError(.unavailable, "\(error)")
    }
}
