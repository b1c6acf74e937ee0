/// The tables of the plant, and the triggers that note what others write into the tables of earlier releases.
package enum PlantSchema {
    /// The columns of a `FactKey`.
    static let key = "kind, subject, metric, field"

    /// Each released table, with the key of the fact for its row `@`, and the condition for a row to have one.
    private static let released: [(table: String, key: String, condition: String)] = [
        ("device_names", "'name', @.device, @.metric, @.field", "true"),
        ("limits", "'limit', @.id, '', ''", "true"),
        ("mutes", "'mute', @.device, @.metric, ''", "true"),
        ("journal", "'work', @.id, '', ''", "@.kind = 'work'"),
        ("setup", "'origin', '', '', ''", "true"),
    ]

    /// The clock starts at the length of the audit, so the first values of a later backup outdate those of an earlier one.
    package static func addition(_ dialect: SQLDialect) -> (table: String, column: String, script: String) {
        let (time, name) = (dialect.timeType, dialect == .sqlite ? "text NOT NULL" : #"text COLLATE "C" NOT NULL"#)
        let columns = "kind \(name), subject \(name), metric \(name), field \(name)"
        let tables = """
            CREATE TABLE plant_head (
                id integer PRIMARY KEY CHECK (id = 1), sequence bigint NOT NULL, clock bigint NOT NULL,
                digest bigint NOT NULL, mirroring bigint NOT NULL);
            INSERT INTO plant_head SELECT 1, 0, coalesce(max(id), 0), 0, 0 FROM audit;
            CREATE TABLE plant_facts (
                \(columns), value text NOT NULL, version bigint NOT NULL, digest bigint NOT NULL,
                sequence bigint NOT NULL, PRIMARY KEY (\(key)));
            CREATE INDEX plant_facts_by_sequence ON plant_facts (sequence);
            CREATE TABLE plant_changes (
                id bigint PRIMARY KEY, made \(time) NOT NULL, author text NOT NULL, since \(time) NOT NULL,
                reason text NOT NULL, undoes bigint, edits bigint NOT NULL, sequence bigint NOT NULL);
            CREATE INDEX plant_changes_by_sequence ON plant_changes (sequence);
            CREATE TABLE plant_edits (
                \(columns), old_value text NOT NULL, new_value text NOT NULL, change bigint NOT NULL,
                PRIMARY KEY (change, \(key)));
            CREATE INDEX plant_edits_by_subject ON plant_edits (subject, change);
            CREATE TABLE released_writes (\(columns), is_first bigint NOT NULL);

            """
        return ("released_writes", "is_first", tables + released.map { watch($0, $1, $2, dialect) }.joined())
    }

    /// `mirroring` is 1 only within the transaction in which the plant itself writes those tables.
    private static func watch(_ table: String, _ key: String, _ condition: String, _ dialect: SQLDialect) -> String {
        func note(_ row: String) -> String {
            "INSERT INTO released_writes SELECT \(key), 0 FROM plant_head WHERE mirroring = 0 AND \(condition);"
                .replacing("@", with: row)
        }
        let first = "INSERT INTO released_writes SELECT \(key), 1 FROM @ WHERE \(condition);".replacing(
            "@", with: table)
        guard dialect == .postgres else {
            return first
                + [("INSERT", "NEW"), ("UPDATE", "NEW"), ("DELETE", "OLD")].map { event, row in
                    "CREATE TRIGGER \(table)_\(event.lowercased()) AFTER \(event) ON \(table) BEGIN \(note(row)) END;"
                }.joined()
        }
        return """
            CREATE OR REPLACE FUNCTION note_\(table)() RETURNS trigger LANGUAGE plpgsql SET search_path FROM CURRENT AS $$
            BEGIN IF TG_OP = 'DELETE' THEN \(note("OLD")) ELSE \(note("NEW")) END IF; RETURN NULL; END $$;
            CREATE TRIGGER note AFTER INSERT OR UPDATE OR DELETE ON \(table) FOR EACH ROW EXECUTE FUNCTION note_\(table)();
            \(first)
            """
    }
}
