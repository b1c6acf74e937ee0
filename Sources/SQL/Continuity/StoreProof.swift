import Ports
import Synchronization
package import Telemetry

/// What the transactions of one process must find in the store, and the statement that proves it.
package final class StoreProof: Sendable {
    struct State {
        var sight = StoreSight()
        var obstacle: String?
        var flock: FlockID?
    }

    /// Whether the task reads or writes marks, which it may do in a store that is shut.
    @TaskLocal static var isMarking = false

    let state = Mutex(State())

    package init() {}

    package static func addition(_ dialect: SQLDialect) -> (table: String, column: String, script: String) {
        let (time, bytes) = (dialect.timeType, dialect == .sqlite ? "BLOB" : "bytea")
        return (
            "marks", "lost",
            """
            CREATE TABLE marks (
                node text PRIMARY KEY, count bigint NOT NULL, time \(time) NOT NULL, since \(time) NOT NULL,
                lost bigint NOT NULL);
            CREATE TABLE erasures (
                id bigint PRIMARY KEY, device text NOT NULL, time \(time) NOT NULL, finished bigint NOT NULL,
                body \(bytes) NOT NULL);
            CREATE INDEX erasures_time ON erasures (time)
            """
        )
    }

    package func opened(_ flock: FlockID) { state.withLock { $0.flock = flock } }

    /// Advances the node's mark and selects its count, if the store continues what the node saw. Nil without a mark.
    package func statement(at time: Instant) -> SQLStatement? {
        let sight = state.withLock { $0.sight }
        guard sight.count > 0 else { return nil }
        return (
            """
            UPDATE marks SET count = count + 1, time = $1 WHERE node = $2 AND count >= $3
                AND coalesce((SELECT position FROM checkpoints WHERE log = $4), 0) >= $5 RETURNING count
            """, [.time(time), .text(sight.node), .int64(sight.count), .log(sight.log), .bits(sight.position.readings)]
        )
    }

    /// A transaction has committed in which `statement` selected this count.
    package func committed(_ count: Int64?) { state.withLock { $0.sight.count = max($0.sight.count, count ?? 0) } }

    func admit() throws(StoreError) {
        guard let reason = state.withLock({ $0.obstacle }), !Self.isMarking else { return }
        throw StoreError(.unavailable, reason)
    }
}
