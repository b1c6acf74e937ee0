import Ports
import Telemetry

extension Writer {
    /// Writes one batch of scores in one transaction.
    func keep(_ scores: ArraySlice<ShadowScore>) throws(StoreError) {
        try transaction("keeping shadow scores", for: .bulk) { session, connection in
            let directory = SeriesDirectory(session: session, connection: connection)
            try directory.align()
            let insert = try connection.statement(
                """
                INSERT INTO shadow_scores (series, time, value, version, score) VALUES (?, ?, ?, ?, ?)
                ON CONFLICT DO NOTHING
                """)
            for one in scores where one.reading.value.isFinite {
                guard let id = try directory.knownID(of: one.reading.series) else { continue }
                try insert.bind(id, 1)
                try insert.bind(one.reading.time.microseconds, 2)
                try insert.bind(one.reading.value, 3)
                try insert.bind(Int64(one.model.version), 4)
                try insert.bind(one.score, 5)
                try insert.run()
            }
            let delete = try connection.statement(
                """
                DELETE FROM shadow_scores WHERE (series, time, value, version) IN (
                    SELECT series, time, value, version FROM shadow_scores INDEXED BY shadow_scores_by_time
                    WHERE time < ? ORDER BY time LIMIT ?)
                """)
            try delete.bind(clock().advanced(byMicroseconds: -ShadowScore.keptFor).microseconds, 1)
            try delete.bind(Int64(2 * ShadowScore.partMax), 2)
            try delete.run()
        }
    }
}
