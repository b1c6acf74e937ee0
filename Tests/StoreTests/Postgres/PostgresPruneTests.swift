import Harness
import Ports
import SQL
import Store
import Telemetry
import Testing

@testable import StoreKit

@Suite("Pruning in a PostgreSQL store", .enabled(if: Server.isInstalled, .noPostgres))
struct PostgresPruneTests {
    private func prepared(_ database: String) async throws -> PostgresStore {
        let store = try Server.store(try Server.shared().address(database))
        _ = try await store.prepare()
        return store
    }

    private func stored(_ store: PostgresStore) async throws {
        _ = try await PostgresWork().store(until: LogPosition(400), step: 400, on: store)
    }

    // MARK: Locks

    /// A leader that stalls during a transaction keeps its connection and its lock until the server ends the session.
    @Test func aStalledHolderDoesNotPreventAnElection() async throws {
        let server = try Server.shared()
        let database = try server.database()
        let store = try await prepared(database)
        let old = try await store.elect("frozen")
        // The session stalls as soon as the gate is released. psql runs `\!` only if no space precedes it.
        let gate = try await server.hold(database, "SELECT pg_advisory_xact_lock(42)")
        let held = try server.session(
            """
            BEGIN; SET LOCAL idle_in_transaction_session_timeout = 1000;
            SELECT token FROM jobs WHERE job = 'prune' FOR UPDATE; SELECT pg_advisory_xact_lock(42);\\! sleep 60
            """, in: database)
        try await server.wait("wait_event = 'advisory' AND datname = '\(database)'")
        try server.end(gate, database)
        let token = try await store.elect("n1")
        #expect(token > old)
        #expect(held.isRunning, "the election did not wait for the holder to leave")
        let code = try await code { try await store.endRun("done", waiting: nil, old) }
        #expect(code == .fenced(newest: token))
        try await store.endRun("done", waiting: nil, token)
        held.kill()
        await store.close()
    }

    /// Every transaction that uses the job's row has short idle and lock timeouts.
    @Test func everyFencedTransactionIsShort() async throws {
        let server = try Server.shared()
        let database = try server.database()
        let store = try await prepared(database)
        try await stored(store)
        let tables = ["jobs", "ticks", "devices", "tombstones", "audit", "readings"]
        try server.run(
            """
            CREATE TABLE seen (change text, idle text, lock text);
            CREATE FUNCTION see() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN
                INSERT INTO seen VALUES (TG_TABLE_NAME || ' ' || TG_OP,
                    current_setting('idle_in_transaction_session_timeout'), current_setting('lock_timeout'));
                RETURN NULL; END $$;
            """
                + tables.map {
                    "CREATE TRIGGER see AFTER INSERT OR UPDATE OR DELETE ON \($0) EXECUTE FUNCTION see();"
                }.joined(), in: database)
        let token = try await store.elect("n0")
        let silent = try await store.silentDevices(heardThrough: .distantFuture, limit: 10)
        _ = try await store.beginRun(token, every: 0)
        try await store.write(Tick(through: .epoch, total: 0), keepingFrom: 0, token)
        _ = try await store.hide(heardThrough: .distantFuture, grace: nil, limit: 5, reason: "r", token)
        #expect(try await store.dropReadings(before: .distantFuture, after: nil, token).dropped == 400)
        let waiting = Waiting(reason: "r", approval: Approval())
        try await store.endRun("done", waiting: waiting, token)
        _ = try await store.approve()
        // Deletion comes last, because its readings are removed in a different kind of transaction.
        try server.run("DROP TRIGGER see ON readings", in: database)
        #expect(try await store.delete(silent, reason: "r", token).count == 10)
        let others = try server.run("SELECT * FROM seen WHERE (idle, lock) <> ('1s', '1s')", in: database)
        #expect(others == "")
        let changes = try server.run("SELECT DISTINCT change FROM seen ORDER BY 1", in: database).split(separator: "\n")
        let expected = [
            "audit INSERT", "devices DELETE", "devices UPDATE", "jobs INSERT", "jobs UPDATE", "readings DELETE",
            "ticks INSERT", "tombstones INSERT",
        ]
        #expect(Set(expected).isSubset(of: Set(changes.map(String.init))), "\(changes)")
        await store.close()
    }

    /// A stalled node's writers block a deletion, but not an election.
    @Test func aDeletionThatWaitsLetsAnElectionPass() async throws {
        let server = try Server.shared()
        let database = try server.database()
        let (one, other) = (try await prepared(database), try await prepared(database))
        try await stored(one)
        let old = try await one.elect("n0")
        let silent = try await one.silentDevices(heardThrough: .distantFuture, limit: 10)
        let held = try await server.hold(database, "LOCK TABLE flock IN ROW SHARE MODE")
        async let deletion = code { _ = try await one.delete(silent, reason: "r", old) }
        try await server.wait("wait_event_type = 'Lock' AND query LIKE 'LOCK TABLE flock%' AND datname = '\(database)'")
        // The table stays locked throughout, so a blocked election would time out and throw.
        let token = try await other.elect("n1")
        let code = try await deletion
        #expect(code == .fenced(newest: token))
        try server.end(held, database)
        #expect(try await other.delete(silent, reason: "r", token).count == 10)
        for store in [one, other] { await store.close() }
    }

    // MARK: Schema and tables

    @Test func aDatabaseOfTheFirstSchemaIsTakenOver() async throws {
        let server = try Server.shared()
        let database = try server.database()
        let store = try await prepared(database)
        try await stored(store)
        let row = try await store.checkpoint(of: PostgresWork().log)
        await store.close()
        try server.run(
            """
            ALTER TABLE readings DROP COLUMN reason; ALTER TABLE flock DROP COLUMN models_revision;
            DROP TABLE shadow_scores; ALTER TABLE models DROP COLUMN shadow, DROP COLUMN alarm_rate, DROP COLUMN activated;
            DROP TABLE alerts, deliveries, mutes; DROP TABLE jobs, ticks, silences; ALTER TABLE devices DROP COLUMN restored;
            DROP TABLE faults, link_key, alarm_acts; ALTER TABLE limits DROP COLUMN place;
            UPDATE flock SET schema_version = 1
            """, in: database)
        let upgraded = try await prepared(database)
        #expect(try server.run("SELECT schema_version FROM flock", in: database) == "4")
        #expect(try await upgraded.checkpoint(of: PostgresWork().log) == row)
        let token = try await upgraded.elect("n0")
        let silent = try await upgraded.silentDevices(heardThrough: .distantFuture, limit: 10)
        #expect(try await upgraded.delete(silent, reason: "silent", token).count == 10)
        await upgraded.close()
    }

    /// The sweep after a run removes the remaining data of deleted devices.
    @Test func nothingOfADeletedDeviceIsLeft() async throws {
        let server = try Server.shared()
        let database = try server.database()
        let store = try await prepared(database)
        var work = PostgresWork()
        work.devices = 200
        _ = try await work.store(until: LogPosition(4_000), step: 4_000, on: store)
        let token = try await store.elect("n0")
        let silent = try await store.silentDevices(heardThrough: .distantFuture, limit: 150)
        #expect(try await store.delete(silent, reason: "r", token).count == 150)
        await store.sweep(for: 60_000_000)
        let counts = try server.run(
            """
            SELECT (SELECT count(*) FROM devices), (SELECT count(*) FROM series), (SELECT count(*) FROM readings),
                (SELECT count(*) FROM deleted_series), (SELECT count(*) FROM tombstones)
            """, in: database)
        #expect(counts == "50|50|1000|0|150")
        await store.close()
    }

    /// Drops the readings table, so that any query on it would fail.
    @Test func readingsAreNeverLookedAt() async throws {
        let server = try Server.shared()
        let database = try server.database()
        let store = try await prepared(database)
        try await stored(store)
        try server.run("DROP TABLE readings CASCADE", in: database)
        let token = try await store.elect("n0")
        #expect(try await store.census(after: .epoch, old: .distantPast) == Census(heard: 20, fellSilent: 0))
        let silent = try await store.silentDevices(heardThrough: .distantFuture, limit: 100)
        #expect(silent.map(\.readings) == .init(repeating: 20, count: 20))
        #expect(
            try await store.hide(heardThrough: .distantFuture, grace: nil, limit: 100, reason: "r", token).count == 20)
        #expect(try await store.delete(silent, reason: "r", token).count == 20)
        await store.close()
    }

    @Test func theOldestDecisionsAreForgotten() async throws {
        let server = try Server.shared()
        let database = try server.database()
        let store = try await prepared(database)
        let token = try await store.elect("n0")
        func fill(_ count: Int) throws {
            try server.run(
                """
                INSERT INTO audit (time, job, decision, reason)
                SELECT to_timestamp(i), 'prune', 'wait', 'r' FROM generate_series(1, \(count)) AS i
                """, in: database)
        }
        func count() throws -> String { try server.run("SELECT count(*) FROM audit", in: database) }
        try fill(101_000)
        try await store.endRun("done", waiting: nil, token)
        #expect(try count() == "101000")
        // Leave a gap in the ids.
        try server.run("SELECT nextval(pg_get_serial_sequence('audit', 'id'))", in: database)
        try fill(1)
        try await store.endRun("done", waiting: nil, token)
        #expect(try count() == "100000")
        #expect(try await store.audit(limit: 1).map(\.time) == [Instant(microseconds: 1_000_000)])
        await store.close()
    }
}
