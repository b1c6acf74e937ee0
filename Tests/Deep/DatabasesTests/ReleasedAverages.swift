import Harness

extension PostgresServer {
    /// Creates the continuous aggregates as earlier releases did.
    func addReleasedAverages(in database: String) throws {
        let views = [
            (
                "readings_by_minute", "2 minutes", "1 minute",
                """
                SELECT series, time_bucket(INTERVAL '1 minute', time) AS minute, count(*) AS readings,
                    sum(value) FILTER (WHERE abs(value) < 1e290) AS sum, min(value) AS min, max(value) AS max,
                    max(score) AS score, count(*) FILTER (WHERE result = 1) AS anomalies
                FROM readings GROUP BY series, minute
                """
            ),
            (
                "readings_by_hour", "2 hours", "30 minutes",
                """
                SELECT series, time_bucket(INTERVAL '1 hour', minute) AS hour, sum(readings)::bigint AS readings,
                    sum(sum) AS sum, min(min) AS min, max(max) AS max, max(score) AS score,
                    sum(anomalies)::bigint AS anomalies
                FROM readings_by_minute GROUP BY series, hour
                """
            ),
        ]
        for (name, end, every, query) in views {
            try run(
                """
                CREATE MATERIALIZED VIEW \(name) WITH (timescaledb.continuous, timescaledb.materialized_only = false) AS
                \(query) WITH NO DATA;
                SELECT add_continuous_aggregate_policy('\(name)', start_offset => INTERVAL '3 days',
                    end_offset => INTERVAL '\(end)', schedule_interval => INTERVAL '\(every)')
                """, in: database)
        }
    }
}
