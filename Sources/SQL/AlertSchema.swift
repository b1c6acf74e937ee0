extension SQLDialect {
    /// The addition for faults, for the state of deliveries and for links.
    package var faultTables: (table: String, column: String, script: String) {
        let time = timeType
        let name = self == .sqlite ? "TEXT COLLATE BINARY" : #"text COLLATE "C""#
        let script = """
            ALTER TABLE limits ADD COLUMN place text;
            ALTER TABLE alerts ADD COLUMN limit_since \(time);
            ALTER TABLE deliveries ADD COLUMN priority smallint;
            ALTER TABLE deliveries ADD COLUMN value double precision;
            ALTER TABLE deliveries ADD COLUMN of_limit smallint NOT NULL DEFAULT 0;
            ALTER TABLE deliveries ADD COLUMN tried \(time);
            ALTER TABLE deliveries ADD COLUMN trouble text NOT NULL DEFAULT '';
            CREATE INDEX deliveries_tried ON deliveries (target, tried) WHERE tried IS NOT NULL;
            CREATE TABLE link_key (id bigint PRIMARY KEY CHECK (id = 1), secret text NOT NULL);
            CREATE TABLE faults (
                id \(name) PRIMARY KEY,
                kind text NOT NULL,
                device \(name) NOT NULL,
                metric \(name) NOT NULL,
                start \(time) NOT NULL,
                peak \(time) NOT NULL,
                limit_since \(time),
                score double precision NOT NULL,
                value double precision NOT NULL,
                reason text NOT NULL,
                model text NOT NULL,
                model_version bigint NOT NULL,
                taken bigint NOT NULL DEFAULT 0
            );
            CREATE INDEX faults_new ON faults (score) WHERE taken = 0;
            CREATE INDEX faults_by_start ON faults (start);
            CREATE INDEX faults_by_device ON faults (device, start);
            """
        return ("faults", "taken", script)
    }

    /// The addition for why an alarm has ended, and for its further faults.
    package var turnColumns: (table: String, column: String, script: String) {
        let script = """
            ALTER TABLE alerts ADD COLUMN ending smallint NOT NULL DEFAULT 0;
            ALTER TABLE alerts ADD COLUMN news_start \(timeType);
            ALTER TABLE alerts ADD COLUMN news_heard \(timeType);
            ALTER TABLE faults ADD COLUMN ending smallint NOT NULL DEFAULT 0;
            ALTER TABLE faults ADD COLUMN further smallint NOT NULL DEFAULT 0;
            """
        return ("faults", "further", script)
    }

    /// The addition for a message's receipt, and for the number of devices that it tells of.
    package var receiptColumns: (table: String, column: String, script: String) {
        let script = """
            ALTER TABLE deliveries ADD COLUMN devices bigint NOT NULL DEFAULT 0;
            ALTER TABLE deliveries ADD COLUMN receipt text;
            """
        return ("deliveries", "receipt", script)
    }

    /// The addition for `AnomalyEpisode.fields`.
    package var findingColumns: (table: String, column: String, script: String) {
        let bytes = self == .sqlite ? "BLOB NOT NULL DEFAULT x''" : "bytea NOT NULL DEFAULT ''"
        let script = """
            ALTER TABLE alerts ADD COLUMN finding \(bytes);
            ALTER TABLE faults ADD COLUMN finding \(bytes);
            """
        return ("faults", "finding", script)
    }

    /// The addition of a time that may be missing.
    private func addition(ofTime column: String, to table: String) -> (table: String, column: String, script: String) {
        (table, column, "ALTER TABLE \(table) ADD COLUMN \(column) \(timeType);")
    }

    private func addition(ofCount column: String, to table: String) -> (table: String, column: String, script: String) {
        (table, column, "ALTER TABLE \(table) ADD COLUMN \(column) bigint NOT NULL DEFAULT 0;")
    }

    /// The additions that both stores need for late faults and silences.
    package var lateColumns: [(table: String, column: String, script: String)] {
        [
            addition(ofTime: "other_since", to: "faults"), addition(ofTime: "deferred_start", to: "alerts"),
            addition(ofTime: "proven_end", to: "faults"), addition(ofCount: "corrections", to: "alerts"),
            addition(ofCount: "corrections", to: "incident_members"), addition(ofCount: "horizon", to: "checkpoints"),
            addition(ofCount: "is_scored", to: "unscored_spans"), addition(ofTime: "heard", to: "silences"),
        ]
    }
}
