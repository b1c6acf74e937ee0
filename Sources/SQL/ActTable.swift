import Ports
import Telemetry

/// The table `alarm_acts`, which has a row for each `ActRecord`.
package enum ActTable {
    static let columns =
        "act, turn, decision, shelves_until, author, made, note, alarm_priority, alarm_value, accepts_through, is_repeat"

    /// A trigger deletes the rows with their alarm, because release 0.3 deletes alarms too.
    package static func addition(_ dialect: SQLDialect) -> (table: String, column: String, script: String) {
        let (time, name) = (dialect.timeType, dialect == .sqlite ? "text" : #"text COLLATE "C""#)
        let table = """
            CREATE TABLE alarm_acts (
                alarm \(name) NOT NULL, act bigint NOT NULL, turn \(time) NOT NULL, decision text NOT NULL,
                shelves_until \(time), author text NOT NULL, made \(time) NOT NULL, note text NOT NULL,
                alarm_priority bigint NOT NULL, alarm_value double precision, accepts_through \(time),
                is_repeat bigint NOT NULL, PRIMARY KEY (alarm, act));
            """
        let forget = "DELETE FROM alarm_acts WHERE alarm = OLD.id;"
        let trigger =
            dialect == .sqlite
            ? "CREATE TRIGGER forget_acts AFTER DELETE ON alerts BEGIN \(forget) END;"
            : """
            CREATE OR REPLACE FUNCTION forget_acts() RETURNS trigger LANGUAGE plpgsql SET search_path FROM CURRENT AS $$
            BEGIN \(forget) RETURN NULL; END $$;
            CREATE TRIGGER forget_acts AFTER DELETE ON alerts FOR EACH ROW EXECUTE FUNCTION forget_acts();
            """
        return ("alarm_acts", "is_repeat", table + trigger)
    }

    /// Adds the records that `old` lacks, with their audit rows. Release 0.3 has written those of its own actions.
    /// - Parameter isLate: The audit rows get the times of the actions instead of the store's present time.
    static func add(actsOf alarm: Alarm, to old: Alarm, isLate: Bool, _ connection: some SQLConnection) throws {
        let (stored, audited) = (Set(old.acts.map(\.id)), old.unrecorded.map(\.id))
        let episode = alarm.alert.episode
        for record in alarm.acts where !stored.contains(record.id) {
            let (seen, decision) = (record.seen, record.kind.decision)
            let added = try connection.run(
                """
                INSERT INTO alarm_acts (alarm, \(columns)) VALUES ($1, $2, $3, $4, $5, $6, $7, $8, $9, $10, $11, $12)
                ON CONFLICT DO NOTHING
                """,
                [
                    .text(alarm.id.text), .int64(record.id), .time(record.order), .text(decision.rawValue),
                    .time(record.kind.until), .text(seen.by), .time(seen.at), .text(seen.note),
                    .int64(Int64(seen.priority.rawValue)), .double(seen.value), .time(seen.acceptedThrough),
                    .int64(record.isRepeat ? 1 : 0),
                ])
            guard added > 0, !audited.contains(record.id) else { continue }
            try connection.audit(
                decision, job: AuditRow.operatorJob, of: episode.kind.isOfDevice ? episode.series.device : nil,
                record.act.reason(for: alarm.id), nil, at: isLate ? seen.at : nil)
        }
    }

    /// - Parameter first: The index of the first of `columns`.
    static func row(_ row: some SQLRow, from first: Int32) -> ActRecord? {
        guard !row.isNull(first), let kind = AlarmAct.Kind(row.text(first + 2), until: row.timeIfAny(first + 3)),
            let priority: AlarmPriority = row.enumeration(first + 7)
        else { return nil }
        let seen = Alarm.Acknowledgement(
            by: row.text(first + 4), at: row.time(first + 5), note: row.text(first + 6), priority: priority,
            value: row.doubleIfAny(first + 8), acceptedThrough: row.timeIfAny(first + 9))
        return ActRecord(
            id: row.int64(first), order: row.time(first + 1), kind: kind, seen: seen,
            isRepeat: row.int64(first + 10) != 0)
    }
}
