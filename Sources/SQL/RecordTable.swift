package import Ports

/// The records of all sources. The table bears MQTT's name because released stores have it so.
package enum RecordTable {
    package static let addition = (
        table: "mqtt_records", column: "value",
        script: """
        CREATE TABLE mqtt_records (
            scope text NOT NULL,
            topic text NOT NULL,
            value text NOT NULL,
            PRIMARY KEY (scope, topic)
        )
        """
    )
}

extension SQLStore {
    package func sourceRecords() async throws(StoreError) -> [SourceRecord.Key: String] {
        let rows = try await read("reading the records of sources", on: .search) { connection in
            try connection.select(
                "SELECT scope, topic, value FROM mqtt_records LIMIT $1", [.int64(Int64(SourceRecord.countMax))]
            ) { (SourceRecord.Key(scope: $0.text(0), topic: $0.text(1)), $0.text(2)) }
        }
        return Dictionary(rows) { first, _ in first }
    }

    package func put(sourceRecords records: [SourceRecord.Key: String]) async throws(StoreError) {
        // Every writer locks rows in the same order.
        let rows = records.map { [$0.key.scope, $0.key.topic, $0.value] }.sorted { $0.lexicographicallyPrecedes($1) }
        try await write("writing the records of sources") { connection in
            try connection.run(
                """
                INSERT INTO mqtt_records (scope, topic, value)
                SELECT * FROM (\(connection.dialect.rows("$1", 3))) AS given WHERE true
                ON CONFLICT (scope, topic) DO UPDATE SET value = excluded.value
                """, [.rows(rows)])
            if records.values.contains("") { try connection.run("DELETE FROM mqtt_records WHERE value = ''", []) }
        }
    }
}
