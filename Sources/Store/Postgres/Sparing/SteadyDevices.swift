import Ports
import SQL
import Synchronization
import Telemetry

/// Lets an owner tell the pruner with one update that thousands of devices still report (docs/develop/decisions/0086).
///
/// Each process is a *witness*. Each device that it lists in `steady_devices` has reported at its row's time or later.
/// That stays true when the devices or the witness stop.
enum SteadyDevices {
    static let addition = (
        table: "steady_devices", column: "witness",
        script: """
        CREATE TABLE witnesses (id bigint PRIMARY KEY, heard timestamptz NOT NULL);
        CREATE TABLE steady_devices (
            device bigint NOT NULL,
            witness bigint NOT NULL REFERENCES witnesses ON DELETE CASCADE,
            PRIMARY KEY (device, witness)
        )
        """
    )

    /// A witness that has said nothing for so many seconds has ended. Its devices keep the times in their own rows.
    private static let keptSeconds = 86_400

    /// - Parameter now: The one that `HeardDevices.due` had.
    static func vouch(within time: Int64, _ now: Moment, in store: PostgresStore) async throws(StoreError) {
        let (steady, witness) = store.heard.withLock { ($0.steady(within: time, now), $0.witness) }
        guard let (devices, age) = steady else { return }
        try await store.use(store.flusher, "noting that \(devices.count) devices report steadily") {
            link throws(Failure) in try vouch(for: devices, heardWithin: age, as: witness, link)
        }
    }

    /// Replaces the list of a witness. It sends all names each time, so a store that has stepped back is right again.
    /// - Parameter age: In microseconds.
    static func vouch(for devices: [DeviceID], heardWithin age: Int64, as witness: Int64, _ link: Link) throws(Failure)
    {
        let forgetting = Link.Statement(
            "DELETE FROM witnesses WHERE heard < now() - interval '\(keptSeconds) seconds'")
        let dating = Link.Statement(
            """
            INSERT INTO witnesses VALUES ($1, now() - $2 * interval '1 microsecond')
            ON CONFLICT (id) DO UPDATE SET heard = excluded.heard
            """, [.int64(witness), .int64(age)])
        let listing = Link.Statement(
            """
            WITH steady AS MATERIALIZED (SELECT id FROM devices WHERE name = ANY ($2)),
            listed AS MATERIALIZED (SELECT device AS id FROM steady_devices WHERE witness = $1),
            ended AS (
                DELETE FROM steady_devices USING (TABLE listed EXCEPT TABLE steady) AS gone
                WHERE device = gone.id AND witness = $1)
            INSERT INTO steady_devices SELECT id, $1 FROM (TABLE steady EXCEPT TABLE listed) AS new
            """, [.int64(witness), .texts(devices.map(\.text))])
        try link.transaction { link throws(Failure) in _ = try link.pipeline([forgetting, dating, listing]) }
    }
}
