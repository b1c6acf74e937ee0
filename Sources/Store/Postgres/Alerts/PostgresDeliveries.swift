import Ports
import Telemetry

/// The table `deliveries`.
enum PostgresDeliveries {
    private static func keys(of deliveries: [AlertDelivery]) -> [Parameter] {
        [
            .texts(deliveries.map(\.key.alert.text)), .int16s(deliveries.map { Int16($0.key.event.rawValue) }),
            .texts(deliveries.map(\.key.target)),
        ]
    }

    private static func changes(of deliveries: [AlertDelivery]) -> [Parameter] {
        [
            .int16s(deliveries.map { Int16($0.state.rawValue) }), .int64s(deliveries.map { Int64($0.attempts) }),
            .times(deliveries.map(\.next)),
        ]
    }

    /// The statement returns the keys of the newly inserted deliveries.
    static func insert(_ deliveries: [AlertDelivery]) -> Link.Statement {
        .init(
            """
            INSERT INTO deliveries (alert, event, target, state, attempts, next, body, created)
            SELECT * FROM unnest($1, $2, $3, $4, $5, $6, $7, $8)
            ON CONFLICT DO NOTHING RETURNING alert, event, target
            """,
            keys(of: deliveries) + changes(of: deliveries) + [
                .byteStrings(deliveries.map(\.body)), .times(deliveries.map(\.created)),
            ])
    }

    static func update(_ deliveries: [AlertDelivery]) -> Link.Statement {
        .init(
            """
            UPDATE deliveries SET state = given.state, attempts = given.attempts, next = given.next
            FROM (
                SELECT deliveries.alert, deliveries.event, deliveries.target, given.state, given.attempts, given.next
                FROM unnest($1, $2, $3, $4, $5, $6) AS given (alert, event, target, state, attempts, next)
                JOIN deliveries ON deliveries.alert = given.alert AND deliveries.event = given.event
                    AND deliveries.target = given.target
                WHERE deliveries.state = 0 AND deliveries.attempts <= given.attempts
                ORDER BY deliveries.alert, deliveries.event, deliveries.target
                FOR NO KEY UPDATE OF deliveries) AS given
            WHERE deliveries.alert = given.alert AND deliveries.event = given.event
                AND deliveries.target = given.target AND deliveries.state = 0
            """, keys(of: deliveries) + changes(of: deliveries))
    }
}
