import Ports

/// The table `mqtt_records`: the filters of each session, and the configs of Home Assistant's discovery.
enum MQTTTable {
    static let addition = (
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
    package func mqttRecords() async throws(StoreError) -> [MQTTRecord.Key: String] {
        let rows = try await read("reading MQTT records", on: .search) { connection in
            try connection.select(
                "SELECT scope, topic, value FROM mqtt_records LIMIT $1", [.int64(Int64(MQTTRecord.countMax))]
            ) { (MQTTRecord.Key(scope: $0.text(0), topic: $0.text(1)), $0.text(2)) }
        }
        return Dictionary(rows) { first, _ in first }
    }

    package func put(mqttRecords records: [MQTTRecord.Key: String]) async throws(StoreError) {
        // Every writer locks rows in the same order.
        let rows = records.map { [$0.key.scope, $0.key.topic, $0.value] }.sorted { $0.lexicographicallyPrecedes($1) }
        try await write("writing MQTT records") { connection in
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
