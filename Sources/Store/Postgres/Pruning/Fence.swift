import Platform
import Ports
import SQL
import Telemetry

/// Transactions that lock the pruner's job row, so that a new fencing token cannot be issued while one runs.
///
/// The job row is always the first lock taken, so it cannot be part of a deadlock. After it, a deletion takes the usual
/// deletion locks (`DeletionSQL.takeTurn`), and retention locks `readings` before the outline lock, as commits and
/// sweeps do.
enum Fence {
    /// Runs `body` in one transaction, provided that `token` is the newest.
    static func transaction<T>(
        _ token: FencingToken, _ link: Link, _ body: (Link) throws(Failure) -> T
    ) throws(Failure) -> T {
        try held(link) { link throws(Failure) in
            try link.checkFence(token)
            return try body(link)
        }
    }

    /// One transaction that locks the job's row without a token. It runs again if the wait for the row timed out.
    static func contending<T>(
        within microseconds: Int64 = .max, _ link: Link, _ body: (Link) throws(Failure) -> T
    ) throws(Failure) -> T {
        try link.retryingLocks(PostgresLimits.electionAttemptsMax, within: microseconds, pauses: false) {
            link throws(Failure) in
            try held(link, body)
        }
    }

    /// Runs a transaction that locks the job row, with short timeouts so that a frozen node cannot block an election.
    static func held<T>(_ link: Link, _ body: (Link) throws(Failure) -> T) throws(Failure) -> T {
        try link.transaction { link throws(Failure) in
            try link.script(
                """
                SET LOCAL lock_timeout = \(PostgresLimits.fencedLockMilliseconds);
                SET LOCAL statement_timeout = \(PostgresLimits.fencedStatementMilliseconds);
                SET LOCAL idle_in_transaction_session_timeout = \(PostgresLimits.fencedIdleMilliseconds)
                """)
            return try body(link)
        }
    }
}

extension Link {
    /// Retries a whole transaction after a lock timeout. Each wait is short because other sessions queue behind it.
    /// - Parameter microseconds: The time after which no new attempt starts.
    func retryingLocks<T>(
        _ attemptsMax: Int, within microseconds: Int64 = .max, pauses: Bool = true,
        _ body: (Link) throws(Failure) -> T
    ) throws(Failure) -> T {
        let start = SystemClock().moment
        for _ in 1..<attemptsMax {
            do throws(Failure) {
                return try body(self)
            } catch {
                guard case .server(let state, _) = error, state.isLockTimeout,
                    SystemClock().moment.microseconds - start.microseconds < microseconds
                else { throw error }
                // PostgreSQL does not hand a row lock to its waiter, so an immediate retry could starve an election.
                if pauses { try script("SELECT pg_sleep(\(PostgresLimits.lockRetryPauseSeconds))") }
            }
        }
        return try body(self)
    }
}
