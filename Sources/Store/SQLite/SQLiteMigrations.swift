import Ports
import SQL
import Telemetry

/// The schema as numbered migrations. Never edit a released migration; add a new one.
enum SQLiteMigrations {
    /// `all[i]` migrates from version i to version i + 1.
    static let all: [String] = [first, second, third, fourth, fifth]

    static var newest: Int64 { Int64(all.count) }
    /// The version of a file that may hold blocks. It has the tables of `newest`, but 0.1 and 0.2 refuse it.
    static let withBlocks: Int64 = 6

    /// Names are TEXT with BINARY collation, so they compare as bytes. Times are microseconds since 1970. `readings`
    /// has no rowid, so each series is stored contiguously in time order. `result` is `ScoreResult`'s raw value; the
    /// two partial indexes hold only anomalies. `reading_counts` holds counts not yet added to `series.readings`.
    private static let first = """
        CREATE TABLE flock (
            id INTEGER PRIMARY KEY CHECK (id = 1),
            uuid TEXT NOT NULL,
            schema_version INTEGER NOT NULL,
            deletions INTEGER NOT NULL DEFAULT 0
        );
        CREATE TABLE devices (
            id INTEGER PRIMARY KEY,
            name TEXT NOT NULL COLLATE BINARY UNIQUE,
            slot INTEGER NOT NULL,
            first_seen INTEGER NOT NULL,
            last_heard INTEGER NOT NULL,
            hidden INTEGER NOT NULL DEFAULT 0
        );
        CREATE INDEX devices_by_slot ON devices (slot);
        CREATE TABLE series (
            id INTEGER PRIMARY KEY AUTOINCREMENT,
            device INTEGER NOT NULL,
            metric TEXT NOT NULL COLLATE BINARY,
            readings INTEGER NOT NULL DEFAULT 0,
            UNIQUE (device, metric)
        );
        CREATE TABLE reading_counts (
            id INTEGER PRIMARY KEY,
            series INTEGER NOT NULL,
            counts BLOB NOT NULL
        );
        CREATE TABLE deleted_series (series INTEGER PRIMARY KEY);
        CREATE TABLE model_ids (
            id INTEGER PRIMARY KEY,
            name TEXT NOT NULL COLLATE BINARY,
            version INTEGER NOT NULL,
            UNIQUE (name, version)
        );
        CREATE TABLE readings (
            series INTEGER NOT NULL,
            time INTEGER NOT NULL,
            value REAL NOT NULL,
            score REAL NOT NULL,
            result INTEGER NOT NULL,
            late INTEGER NOT NULL,
            model INTEGER NOT NULL,
            PRIMARY KEY (series, time, value)
        ) WITHOUT ROWID;
        CREATE INDEX anomalies_by_time ON readings (time) WHERE result = 1;
        CREATE INDEX anomalies_by_series ON readings (series, time) WHERE result = 1;
        CREATE TABLE latest (
            series INTEGER PRIMARY KEY,
            time INTEGER NOT NULL,
            value REAL NOT NULL,
            score REAL NOT NULL,
            result INTEGER NOT NULL,
            late INTEGER NOT NULL,
            model INTEGER NOT NULL,
            last_heard INTEGER NOT NULL,
            usual_interval INTEGER NOT NULL,
            state BLOB NOT NULL
        );
        CREATE TABLE models (
            metric TEXT NOT NULL COLLATE BINARY,
            version INTEGER NOT NULL,
            name TEXT NOT NULL COLLATE BINARY,
            active INTEGER NOT NULL,
            trained_at INTEGER NOT NULL,
            readings INTEGER NOT NULL,
            document BLOB NOT NULL,
            PRIMARY KEY (metric, version)
        );
        CREATE UNIQUE INDEX models_active ON models (metric) WHERE active = 1;
        CREATE TABLE checkpoints (
            log TEXT PRIMARY KEY,
            node TEXT NOT NULL,
            position INTEGER NOT NULL,
            accepted INTEGER NOT NULL,
            stored INTEGER NOT NULL,
            duplicates INTEGER NOT NULL,
            discarded INTEGER NOT NULL,
            damaged INTEGER NOT NULL
        );
        CREATE TABLE tombstones (
            device TEXT PRIMARY KEY COLLATE BINARY,
            time INTEGER NOT NULL
        ) WITHOUT ROWID;
        CREATE INDEX tombstones_by_time ON tombstones (time);
        CREATE TABLE quarantine (
            id INTEGER PRIMARY KEY,
            log TEXT NOT NULL,
            position INTEGER NOT NULL,
            device TEXT NOT NULL COLLATE BINARY,
            metric TEXT NOT NULL COLLATE BINARY,
            time INTEGER NOT NULL,
            value TEXT NOT NULL,
            reason TEXT NOT NULL,
            at INTEGER NOT NULL
        );
        CREATE INDEX quarantine_by_device ON quarantine (device);
        CREATE TABLE audit (
            id INTEGER PRIMARY KEY,
            time INTEGER NOT NULL,
            job TEXT NOT NULL,
            device TEXT,
            decision TEXT NOT NULL,
            reason TEXT NOT NULL,
            fencing_token INTEGER
        );
        """

    /// `writer` is the bit pattern of a `WriterID`. Owners look up tombstones by slot when warming up. SQL cannot
    /// compute a slot, so existing rows and those written without one hold `slotToFill` until the store is next
    /// opened.
    private static let second = """
        ALTER TABLE checkpoints ADD COLUMN writer INTEGER NOT NULL DEFAULT 0;
        ALTER TABLE tombstones ADD COLUMN slot INTEGER NOT NULL DEFAULT \(slotToFill);
        CREATE INDEX tombstones_by_slot ON tombstones (slot, time DESC);
        """

    private static let slotToFill: Int64 = -1

    /// `last_heard` and `restored` have no index, because every flush would update it for every device. A job's member
    /// lists hold one name per line.
    private static let third = """
        ALTER TABLE devices ADD COLUMN restored INTEGER;
        CREATE TABLE jobs (
            job TEXT PRIMARY KEY,
            token INTEGER NOT NULL,
            holder TEXT NOT NULL,
            last_run INTEGER,
            last_result TEXT,
            waiting TEXT,
            waiting_heard_through INTEGER,
            waiting_members TEXT NOT NULL DEFAULT '',
            approved_heard_through INTEGER,
            approved_members TEXT NOT NULL DEFAULT ''
        );
        CREATE TABLE ticks (
            id INTEGER PRIMARY KEY AUTOINCREMENT,
            through INTEGER NOT NULL,
            total INTEGER NOT NULL
        );
        CREATE INDEX ticks_by_total ON ticks (total);
        CREATE TABLE silences (
            series INTEGER NOT NULL,
            start INTEGER NOT NULL,
            noticed INTEGER NOT NULL,
            ended INTEGER,
            value REAL NOT NULL,
            usual_interval INTEGER NOT NULL,
            PRIMARY KEY (series, start)
        ) WITHOUT ROWID;
        CREATE INDEX silences_open ON silences (start) WHERE ended IS NULL;
        CREATE INDEX silences_by_start ON silences (start) WHERE ended IS NOT NULL;
        CREATE INDEX silences_by_end ON silences (ended, start) WHERE ended IS NOT NULL;
        """

    /// Enums are stored as raw values. The times of deliveries and mutes come from the nodes' clocks.
    private static let fourth = """
        CREATE TABLE alerts (
            id TEXT PRIMARY KEY COLLATE BINARY,
            kind TEXT NOT NULL,
            cause TEXT NOT NULL,
            device TEXT NOT NULL COLLATE BINARY,
            metric TEXT NOT NULL COLLATE BINARY,
            start INTEGER NOT NULL,
            through INTEGER NOT NULL,
            peak INTEGER NOT NULL,
            ended INTEGER,
            score REAL NOT NULL,
            value REAL NOT NULL,
            reason TEXT NOT NULL,
            model TEXT NOT NULL,
            model_version INTEGER NOT NULL,
            devices INTEGER NOT NULL,
            fate INTEGER NOT NULL
        ) WITHOUT ROWID;
        CREATE INDEX alerts_open ON alerts (start) WHERE ended IS NULL;
        CREATE INDEX alerts_by_end ON alerts (ended) WHERE ended IS NOT NULL;
        CREATE INDEX alerts_by_device ON alerts (device);
        CREATE INDEX incidents_by_start ON alerts (start) WHERE kind = 'fleet';
        CREATE TABLE deliveries (
            alert TEXT NOT NULL COLLATE BINARY,
            event INTEGER NOT NULL,
            target TEXT NOT NULL COLLATE BINARY,
            body BLOB NOT NULL,
            created INTEGER NOT NULL,
            state INTEGER NOT NULL,
            attempts INTEGER NOT NULL,
            next INTEGER NOT NULL,
            PRIMARY KEY (alert, event, target)
        ) WITHOUT ROWID;
        CREATE INDEX deliveries_pending ON deliveries (created) WHERE state = 0;
        CREATE INDEX deliveries_by_age ON deliveries (created);
        CREATE TABLE mutes (
            device TEXT NOT NULL COLLATE BINARY,
            metric TEXT NOT NULL COLLATE BINARY,
            since INTEGER NOT NULL,
            until INTEGER,
            reason TEXT NOT NULL,
            PRIMARY KEY (device, metric)
        ) WITHOUT ROWID;
        """

    /// Computes the slot of each tombstone that lacks one.
    static func fillSlots(_ connection: SQLiteConnection) throws(StoreError) {
        let select = try connection.prepare("SELECT device FROM tombstones WHERE slot = \(slotToFill)")
        var devices: [DeviceID] = []
        while try select.step() { devices.append(DeviceID(unchecked: select.text(0))) }
        let update = try connection.prepare("UPDATE tombstones SET slot = ? WHERE device = ?")
        for device in devices {
            try update.bind(Int64(Slot(of: device).number), 1)
            try update.bind(device.text, 2)
            try update.run()
        }
    }

    /// Adds the reason of anomalies. It is NULL in most rows, which costs one byte. `models.activated` is when a
    /// version was last activated.
    private static let fifth = """
        ALTER TABLE readings ADD COLUMN reason TEXT;
        ALTER TABLE flock ADD COLUMN models_revision INTEGER NOT NULL DEFAULT 1;
        ALTER TABLE models ADD COLUMN shadow INTEGER NOT NULL DEFAULT 0;
        ALTER TABLE models ADD COLUMN alarm_rate REAL;
        ALTER TABLE models ADD COLUMN activated INTEGER;
        UPDATE models SET activated = trained_at WHERE active = 1;
        CREATE UNIQUE INDEX models_shadow ON models (metric) WHERE shadow = 1;
        CREATE TABLE shadow_scores (
            series INTEGER NOT NULL,
            time INTEGER NOT NULL,
            value REAL NOT NULL,
            version INTEGER NOT NULL,
            score REAL NOT NULL,
            PRIMARY KEY (series, time, value, version)
        ) WITHOUT ROWID;
        CREATE INDEX shadow_scores_by_time ON shadow_scores (time);
        """

    /// Backward-compatible changes, each detected by the last column that it adds. They keep the schema version,
    /// because the previous release refuses a newer one and shares the store during a rolling upgrade.
    static let additions = firstAdditions + SQLDialect.sqlite.lateColumns
    private static let firstAdditions: [(table: String, column: String, script: String)] = [
        SQLDialect.sqlite.nameTables,
        (
            "alerts", "shelved_until",
            // Alarm state: operator actions are stored in the alert's row.
            """
            ALTER TABLE alerts ADD COLUMN times INTEGER NOT NULL DEFAULT 1;
            ALTER TABLE alerts ADD COLUMN priority INTEGER NOT NULL DEFAULT 0;
            ALTER TABLE alerts ADD COLUMN rev INTEGER NOT NULL DEFAULT 1;
            ALTER TABLE alerts ADD COLUMN seen_by TEXT;
            ALTER TABLE alerts ADD COLUMN seen_at INTEGER;
            ALTER TABLE alerts ADD COLUMN seen_note TEXT;
            ALTER TABLE alerts ADD COLUMN seen_priority INTEGER;
            ALTER TABLE alerts ADD COLUMN seen_value REAL;
            ALTER TABLE alerts ADD COLUMN accepted_through INTEGER;
            ALTER TABLE alerts ADD COLUMN shelved_at INTEGER;
            ALTER TABLE alerts ADD COLUMN shelved_until INTEGER;
            CREATE INDEX alerts_shelved ON alerts (shelved_until) WHERE shelved_until IS NOT NULL;
            """
        ),
        (
            "limits", "priority",
            """
            CREATE TABLE limits (
                id TEXT PRIMARY KEY,
                metric TEXT NOT NULL,
                devices TEXT NOT NULL,
                low REAL,
                high REAL,
                hysteresis REAL,
                patience INTEGER NOT NULL,
                priority INTEGER NOT NULL
            ) WITHOUT ROWID;
            """
        ),
        shelvingAuthors, keptDevices, SilenceTable.causes, RecordTable.addition,
        SQLDialect.sqlite.faultTables, JobTable.steadyClock(.sqlite), RetiredDevices.addition(.sqlite),
        LimitTable.states, ReadingTables.addition, SetupTable.addition, JournalTable.addition(.sqlite),
        MemberTable.addition(.sqlite), StoreProof.addition(.sqlite), ImportTable.addition(.sqlite),
        PlantSchema.addition(.sqlite), SQLDialect.sqlite.turnColumns, ActTable.addition(.sqlite),
        SQLDialect.sqlite.receiptColumns, SQLDialect.sqlite.findingColumns, MemberTable.endings,
        UnscoredTable.addition,
        ImportClaims.addition(.sqlite), BackdatedTable.addition, JournalTable.bodies(.sqlite),
    ]
}
