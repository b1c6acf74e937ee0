import Ports
import SQL
import Telemetry

/// Turns the table `latest` into a view, which stays fresh although owners save seldom (docs/develop/decisions/0086).
///
/// Nodes reach the table as `saved_rows`, whatever its name. Release 0.3 cannot, so the stored schema version is one
/// above the number of migrations while the view exists.
enum LatestView {
    /// An SQL condition.
    static let isMade = "(SELECT to_regclass(format('%I.saved_states', current_schema())) IS NOT NULL)"

    static let addition = (
        table: "saved_rows", column: "state",
        script: """
        CREATE VIEW saved_rows AS SELECT * FROM latest;
        ALTER TABLE reading_counts ADD COLUMN IF NOT EXISTS at timestamptz NOT NULL DEFAULT now()
        """
    )

    static func exists(_ link: Link) throws(Failure) -> Bool {
        try link.query("SELECT \(isMade)").bool(0, 0)
    }

    /// - Returns: false if somebody has built on the table. That would follow the table to its new name, and go stale.
    static func make(_ link: Link) throws(Failure) -> Bool {
        try link.transaction { link throws(Failure) in
            try PostgresOpening.awaitTurn(link)
            if try exists(link) { return true }
            guard try !link.query(isUsedByOthers).bool(0, 0) else { return false }
            try link.script(script)
            return true
        }
    }

    /// Finds views, functions, foreign keys, triggers, publications, policies and the grants of single columns.
    private static let isUsedByOthers = """
        SELECT relrowsecurity OR EXISTS (SELECT FROM pg_trigger WHERE tgrelid = own.oid)
            OR EXISTS (SELECT FROM pg_attribute WHERE attrelid = own.oid AND attacl IS NOT NULL)
            OR EXISTS (SELECT FROM pg_publication_tables WHERE schemaname = current_schema() AND tablename = 'latest')
            OR EXISTS (
                SELECT FROM pg_depend WHERE refclassid = 'pg_class'::regclass AND refobjid = own.oid AND deptype = 'n'
                AND objid NOT IN (SELECT oid FROM pg_rewrite WHERE ev_class = 'saved_rows'::regclass))
        FROM pg_class AS own WHERE oid = 'latest'::regclass
        """

    private static func span(_ microseconds: Int64) -> String { "interval '\(microseconds) microseconds'" }

    private static let plain = "IN (\(ScoreResult.normal.rawValue), \(ScoreResult.learning.rawValue))"

    /// The view takes the last reading of a `RowTrail`. `latest_as_table` is the way back for a downgrade.
    private static let script = """
        SET LOCAL lock_timeout = \(PostgresLimits.viewLockMilliseconds);
        ALTER TABLE latest RENAME TO saved_states;
        CREATE VIEW latest AS
        SELECT saved.series, coalesce(newer.time, saved.time) AS time, coalesce(newer.value, saved.value) AS value,
            coalesce(newer.score, saved.score) AS score, coalesce(newer.result, saved.result) AS result, saved.late,
            coalesce(newer.model, saved.model) AS model,
            coalesce(saved.last_heard + (newer.time - saved.time), saved.last_heard) AS last_heard,
            saved.usual_interval, saved.state
        FROM saved_states AS saved LEFT JOIN LATERAL (
            SELECT time, value, score, result, model FROM readings
            WHERE series = saved.series AND time > saved.time AND time <= saved.time + \(span(PostgresTrails.reach))
                AND time <= now() + \(span(RowTrail.lagMax)) AND result \(plain) AND NOT late
                AND saved.result \(plain) AND NOT saved.late
            ORDER BY time DESC LIMIT 1) AS newer ON true;
        \(granting(from: "saved_states", to: "latest"));
        CREATE OR REPLACE PROCEDURE latest_as_table() LANGUAGE plpgsql SET search_path FROM CURRENT AS $back$ BEGIN
            IF NOT \(isMade) THEN RETURN; END IF;
            \(granting(from: "latest", to: "saved_states"));
            DROP VIEW latest;
            ALTER TABLE saved_states RENAME TO latest;
            UPDATE flock SET schema_version = schema_version - 1;
        END $back$;
        UPDATE flock SET schema_version = schema_version + 1
        """

    private static func granting(from old: String, to new: String) -> String {
        """
        DO $grants$ DECLARE reader text; BEGIN
            FOR reader IN SELECT CASE grantee WHEN 0 THEN 'PUBLIC' ELSE grantee::regrole::text END
                FROM pg_class, aclexplode(relacl) WHERE oid = '\(old)'::regclass AND privilege_type = 'SELECT'
            LOOP EXECUTE 'GRANT SELECT ON \(new) TO ' || reader; END LOOP;
        END $grants$
        """
    }
}
