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
                lost bigint NOT NULL, step \(bytes));
            CREATE TABLE deeds (
                id bigint PRIMARY KEY, device text, time \(time), finished bigint NOT NULL,
                body \(bytes) NOT NULL);
            CREATE INDEX deeds_time ON deeds (time)
            """
        )
    }

    package func opened(_ flock: FlockID) { state.withLock { $0.flock = flock } }

    /// Advances the node's mark and selects its count, if the store continues what the node saw. A node's first write
    /// makes its mark. Nil in a process that is no node.
    package func statement(at time: Instant) -> SQLStatement? {
        let sight = state.withLock { $0.sight }
        guard !sight.node.isEmpty else { return nil }
        guard sight.count > 0 else {
            return (
                """
                INSERT INTO marks (time, since, node, count, lost) VALUES ($1, $1, $2, $3, 0) ON CONFLICT (node) DO UPDATE
                SET time = $1, since = $1, count = CASE WHEN marks.count < $3 THEN $3 ELSE marks.count + 1 END RETURNING count
                """, [.time(time), .text(sight.node), .int64(time.microseconds)]
            )
        }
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
