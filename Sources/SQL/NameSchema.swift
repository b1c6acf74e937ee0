extension SQLDialect {
    /// The addition that creates the tables of names. `metric` is empty for a field of the whole device, and `value`
    /// is empty once it was removed.
    package var nameTables: (table: String, column: String, script: String) {
        let key = self == .sqlite ? "text NOT NULL" : "text COLLATE \"C\" NOT NULL"
        let script = """
            CREATE TABLE device_names (
                device \(key),
                metric \(key),
                field \(key),
                value text NOT NULL,
                source text NOT NULL,
                revision bigint NOT NULL,
                PRIMARY KEY (device, metric, field)
            );
            CREATE INDEX device_names_by_revision ON device_names (revision);
            CREATE TABLE name_stamp (
                id integer PRIMARY KEY CHECK (id = 1),
                revision bigint NOT NULL,
                digest bigint NOT NULL
            );
            INSERT INTO name_stamp VALUES (1, 0, 0)
            """
        return ("name_stamp", "digest", script)
    }
}
