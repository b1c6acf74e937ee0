import SQL

/// The schema as numbered migrations. Never edit a released migration; add a new one.
enum PostgresMigrations {
    /// `all[i]` migrates from version i to version i + 1.
    static let all: [String] = [first, second, third, fourth]

    static var newest: Int32 { Int32(all.count) }

    /// Starling's table names. If one exists without the table `flock`, it belongs to another application.
    static let tables = [
        "devices", "series", "reading_counts", "deleted_series", "model_ids", "readings", "outlines", "latest",
        "models", "checkpoints", "tombstones", "quarantine", "audit", "jobs", "ticks", "silences",
        "alerts", "deliveries", "mutes", "shadow_scores", "limits", "device_names", "name_stamp", "mqtt_records",
        "faults", "incident_members", "link_key", "setup", "journal", "marks", "deeds", "imports", "unnoted_series",
        "alarm_acts", "plant_head", "plant_facts", "plant_changes", "plant_edits", "released_writes", "unscored_spans",
        "import_claims", "backdated_readings", "packed_days", "fitted_series", "witnesses", "steady_devices",
    ]

    /// Names are compared as bytes. `result` is `ScoreResult`'s raw value; the two partial indexes hold only anomalies.
    /// `reading_counts` holds counts not yet added to `series.readings`. Unsigned 64-bit numbers are stored as bit
    /// patterns. Frequently updated tables have a low fill factor, so that updates need not touch their indexes.
    private static let first = """
        CREATE TABLE flock (
            id integer PRIMARY KEY CHECK (id = 1),
            uuid uuid NOT NULL,
            schema_version integer NOT NULL,
            deletions bigint NOT NULL DEFAULT 0
        );
        CREATE TABLE devices (
            id bigint GENERATED ALWAYS AS IDENTITY PRIMARY KEY,
            name text COLLATE "C" NOT NULL UNIQUE,
            slot integer NOT NULL,
            first_seen timestamptz NOT NULL,
            last_heard timestamptz NOT NULL,
            hidden boolean NOT NULL DEFAULT false
        ) WITH (fillfactor = 80);
        CREATE INDEX devices_by_slot ON devices (slot);
        CREATE TABLE series (
            id bigint GENERATED ALWAYS AS IDENTITY PRIMARY KEY,
            device bigint NOT NULL,
            metric text COLLATE "C" NOT NULL,
            readings bigint NOT NULL DEFAULT 0,
            UNIQUE (device, metric)
        ) WITH (fillfactor = 80);
        CREATE TABLE reading_counts (
            id bigint GENERATED ALWAYS AS IDENTITY PRIMARY KEY,
            series bigint[] NOT NULL,
            readings bigint[] NOT NULL
        );
        CREATE TABLE deleted_series (series bigint PRIMARY KEY);
        CREATE TABLE model_ids (
            id integer GENERATED ALWAYS AS IDENTITY PRIMARY KEY,
            name text COLLATE "C" NOT NULL,
            version bigint NOT NULL,
            UNIQUE (name, version)
        );
        CREATE TABLE readings (
            time timestamptz NOT NULL,
            series bigint NOT NULL,
            value double precision NOT NULL CHECK (value < 'infinity' AND value > '-infinity'),
            score double precision NOT NULL,
            model integer NOT NULL,
            result smallint NOT NULL,
            late boolean NOT NULL,
            PRIMARY KEY (series, time, value)
        );
        CREATE INDEX anomalies_by_time ON readings (time) WHERE result = 1;
        CREATE INDEX anomalies_by_series ON readings (series, time) WHERE result = 1;
        CREATE TABLE outlines (
            series bigint NOT NULL,
            stretch timestamptz NOT NULL,
            low_time timestamptz,
            low double precision,
            low_score double precision,
            low_result smallint,
            high_time timestamptz,
            high double precision,
            high_score double precision,
            high_result smallint,
            peak_time timestamptz,
            peak double precision,
            peak_score double precision,
            PRIMARY KEY (series, stretch)
        );
        CREATE TABLE latest (
            series bigint PRIMARY KEY,
            time timestamptz NOT NULL,
            value double precision NOT NULL,
            score double precision NOT NULL,
            result smallint NOT NULL,
            late boolean NOT NULL,
            model integer NOT NULL,
            last_heard timestamptz NOT NULL,
            usual_interval bigint NOT NULL,
            state bytea NOT NULL
        ) WITH (fillfactor = 50);
        CREATE TABLE models (
            metric text COLLATE "C" NOT NULL,
            version bigint NOT NULL,
            name text COLLATE "C" NOT NULL,
            active boolean NOT NULL,
            trained_at timestamptz NOT NULL,
            readings bigint NOT NULL,
            document bytea NOT NULL,
            PRIMARY KEY (metric, version)
        );
        CREATE UNIQUE INDEX models_active ON models (metric) WHERE active;
        CREATE TABLE checkpoints (
            log uuid PRIMARY KEY,
            node text NOT NULL,
            position bigint NOT NULL,
            accepted bigint NOT NULL,
            stored bigint NOT NULL,
            duplicates bigint NOT NULL,
            discarded bigint NOT NULL,
            damaged bigint NOT NULL,
            writer bigint NOT NULL
        ) WITH (fillfactor = 50);
        CREATE TABLE tombstones (
            device text COLLATE "C" PRIMARY KEY,
            time timestamptz NOT NULL,
            slot integer NOT NULL
        );
        CREATE INDEX tombstones_by_time ON tombstones (time);
        CREATE INDEX tombstones_by_slot ON tombstones (slot, time DESC);
        CREATE TABLE quarantine (
            id bigint GENERATED ALWAYS AS IDENTITY PRIMARY KEY,
            log uuid NOT NULL,
            position bigint NOT NULL,
            device text COLLATE "C" NOT NULL,
            metric text COLLATE "C" NOT NULL,
            time timestamptz NOT NULL,
            value text NOT NULL,
            reason text NOT NULL,
            at timestamptz NOT NULL
        );
        CREATE INDEX quarantine_by_device ON quarantine (device);
        CREATE TABLE audit (
            id bigint GENERATED ALWAYS AS IDENTITY PRIMARY KEY,
            time timestamptz NOT NULL,
            job text NOT NULL,
            device text COLLATE "C",
            decision text NOT NULL,
            reason text NOT NULL,
            fencing_token bigint
        );
        """

    /// `last_heard` and `restored` have no index, because every flush would update it for every device. A job's member
    /// lists hold one name per line.
    private static let second = """
        ALTER TABLE devices ADD COLUMN restored timestamptz;
        CREATE TABLE jobs (
            job text PRIMARY KEY,
            token bigint NOT NULL,
            holder text NOT NULL,
            last_run timestamptz,
            last_result text,
            waiting text,
            waiting_heard_through timestamptz,
            waiting_members text NOT NULL DEFAULT '',
            approved_heard_through timestamptz,
            approved_members text NOT NULL DEFAULT ''
        ) WITH (fillfactor = 50);
        CREATE TABLE ticks (
            id bigint GENERATED ALWAYS AS IDENTITY PRIMARY KEY,
            through timestamptz NOT NULL,
            total bigint NOT NULL
        );
        CREATE INDEX ticks_by_total ON ticks (total, id);
        CREATE TABLE silences (
            series bigint NOT NULL,
            start timestamptz NOT NULL,
            noticed timestamptz NOT NULL,
            ended timestamptz,
            value double precision NOT NULL,
            usual_interval bigint NOT NULL,
            PRIMARY KEY (series, start)
        );
        CREATE INDEX silences_by_start ON silences (start);
        CREATE INDEX silences_by_end ON silences (ended);
        """

    /// Adds the reason of anomalies. It is NULL in most rows at no cost, because the row header's null bitmap has room
    /// for exactly eight columns. `models.activated` is when a version was last activated.
    private static let third = """
        ALTER TABLE readings ADD COLUMN reason text;
        ALTER TABLE flock ADD COLUMN models_revision bigint NOT NULL DEFAULT 1;
        ALTER TABLE models ADD COLUMN shadow boolean NOT NULL DEFAULT false, ADD COLUMN alarm_rate double precision,
            ADD COLUMN activated timestamptz;
        UPDATE models SET activated = trained_at WHERE active;
        CREATE UNIQUE INDEX models_shadow ON models (metric) WHERE shadow;
        CREATE TABLE shadow_scores (
            series bigint NOT NULL,
            time timestamptz NOT NULL,
            value double precision NOT NULL,
            version bigint NOT NULL,
            score double precision NOT NULL,
            PRIMARY KEY (series, time, value, version)
        );
        CREATE INDEX shadow_scores_by_time ON shadow_scores (time);
        """

    /// Enums are stored as raw values. The times of deliveries and mutes come from the nodes' clocks.
    private static let fourth = """
        CREATE TABLE alerts (
            id text COLLATE "C" PRIMARY KEY,
            kind text NOT NULL,
            cause text NOT NULL,
            device text COLLATE "C" NOT NULL,
            metric text COLLATE "C" NOT NULL,
            start timestamptz NOT NULL,
            through timestamptz NOT NULL,
            peak timestamptz NOT NULL,
            ended timestamptz,
            score double precision NOT NULL,
            value double precision NOT NULL,
            reason text NOT NULL,
            model text NOT NULL,
            model_version bigint NOT NULL,
            devices bigint NOT NULL,
            fate smallint NOT NULL
        );
        CREATE INDEX alerts_open ON alerts (start) WHERE ended IS NULL;
        CREATE INDEX alerts_by_end ON alerts (ended);
        CREATE INDEX alerts_by_device ON alerts (device);
        CREATE INDEX incidents_by_start ON alerts (start) WHERE kind = 'fleet';
        CREATE TABLE deliveries (
            alert text COLLATE "C" NOT NULL,
            event smallint NOT NULL,
            target text COLLATE "C" NOT NULL,
            body bytea NOT NULL,
            created timestamptz NOT NULL,
            state smallint NOT NULL,
            attempts bigint NOT NULL,
            next timestamptz NOT NULL,
            PRIMARY KEY (alert, event, target)
        );
        CREATE INDEX deliveries_pending ON deliveries (created) WHERE state = 0;
        CREATE INDEX deliveries_by_age ON deliveries (created);
        CREATE TABLE mutes (
            device text COLLATE "C" NOT NULL,
            metric text COLLATE "C" NOT NULL,
            since timestamptz NOT NULL,
            until timestamptz,
            reason text NOT NULL,
            PRIMARY KEY (device, metric)
        );
        """

    /// Backward-compatible changes, each detected by a column that it adds. They keep the schema version, because the
    /// previous release refuses a newer one and shares the store during a rolling upgrade.
    static let additions = firstAdditions + SQLDialect.postgres.lateColumns
    private static let firstAdditions: [(table: String, column: String, script: String)] = [
        SQLDialect.postgres.nameTables,
        (
            "alerts", "shelved_until",
            // Alarm state: operator actions are stored in the alert's row.
            """
            ALTER TABLE alerts ADD COLUMN times bigint NOT NULL DEFAULT 1, ADD COLUMN priority smallint NOT NULL DEFAULT 0,
                ADD COLUMN rev bigint NOT NULL DEFAULT 1, ADD COLUMN seen_by text, ADD COLUMN seen_at timestamptz,
                ADD COLUMN seen_note text, ADD COLUMN seen_priority smallint, ADD COLUMN shelved_at timestamptz,
                ADD COLUMN shelved_until timestamptz, ADD COLUMN seen_value double precision,
                ADD COLUMN accepted_through timestamptz;
            CREATE INDEX alerts_shelved ON alerts (shelved_until) WHERE shelved_until IS NOT NULL
            """
        ),
        (
            "limits", "priority",
            """
            CREATE TABLE limits (
                id text COLLATE "C" PRIMARY KEY,
                metric text NOT NULL,
                devices text NOT NULL,
                low double precision,
                high double precision,
                hysteresis double precision,
                patience bigint NOT NULL,
                priority smallint NOT NULL
            )
            """
        ),
        shelvingAuthors, keptDevices, SilenceTable.causes, RecordTable.addition, SQLDialect.postgres.faultTables,
        JobTable.steadyClock(.postgres), RetiredDevices.addition(.postgres), LimitTable.states, SetupTable.addition,
        MemberTable.addition(.postgres),
        JournalTable.addition(.postgres), Outline.addition, StoreProof.addition(.postgres),
        ImportTable.addition(.postgres), PlantSchema.addition(.postgres), SQLDialect.postgres.turnColumns,
        ActTable.addition(.postgres), SQLDialect.postgres.receiptColumns,
        SQLDialect.postgres.findingColumns, MemberTable.endings,
        UnscoredTable.addition, ImportClaims.addition(.postgres), BackdatedTable.addition,
        JournalTable.bodies(.postgres), PackedDay.addition, PointViews.addition, LatestView.addition,
        SteadyDevices.addition,
    ]
}
