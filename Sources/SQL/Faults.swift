package import Ports
package import Telemetry

/// The table `faults`.
extension SQLStore {
    /// Checks tombstones, so that an owner unaware of a device's deletion does not bring its faults back. Every writer
    /// locks rows in the same order.
    package func note(faults: [AnomalyEpisode]) async throws(StoreError) {
        try await write("writing faults") { connection in
            for one in faults.sorted(by: { $0.id < $1.id }) {
                try connection.run(
                    FaultTable.upsert,
                    [
                        .text(one.id.text), .text(one.kind.rawValue), .text(one.series.device.text),
                        .text(one.series.metric.text), .time(one.start), .time(one.peak), .time(one.limitSince),
                        .double(one.score), .double(one.value), .text(one.reason), .text(one.model.name),
                        .int64(Int64(one.model.version)), .int64(Int64(one.ending?.rawValue ?? 0)),
                        .int64(one.isFurther ? 1 : 0), .bytes(one.fields), .time(one.otherSince), .time(one.provenEnd),
                    ])
                guard let end = one.provenEnd else { continue }
                try connection.run(
                    "UPDATE faults SET proven_end = $2, taken = 0 WHERE id = $1 AND coalesce(proven_end > $2, true)",
                    [.text(one.id.text), .time(end)])
                try connection.run(
                    "UPDATE faults SET limit_since = $2, taken = 0 WHERE id = $1 AND limit_since <> $2 AND model = $3",
                    [.text(one.id.text), .time(one.limitSince), .text(one.model.name)])
            }
        }
    }

    package func faults(_ query: AnomalyQuery) async throws(StoreError) -> [AnomalyEpisode] {
        try await read("reading faults", on: .search) { connection in
            var values: [SQLValue] = [.time(query.from), .time(query.to), .limit(query.limit)]
            var conditions = values.add(filters: ["device": query.device?.text, "metric": query.metric?.text])
            conditions += connection.dialect.among(query.among, device: "device", metric: "metric") {
                values.add(.text($0))
            }
            let chosen = "start >= $1 AND start < $2\(conditions) ORDER BY start DESC, id LIMIT $3"
            return FaultTable.endingRetracted(try self.faults(where: chosen, values, connection))
                .sorted { ($1.start, $0.id) < ($0.start, $1.id) }
        }
    }

    package func newFaults(limit: Int, skipping count: Int) async throws(StoreError) -> [AnomalyEpisode] {
        try await read("reading new faults") { connection in
            // Planning the search for ends takes long on a table with many chunks, and there is seldom a new fault.
            guard try connection.int64("SELECT taken FROM faults WHERE taken = 0 LIMIT 1") != nil else { return [] }
            let new = try self.faults(where: FaultTable.untaken, [.limit(limit), .int64(Int64(count))], connection)
            return FaultTable.endingRetracted(new).sorted { ($1.score, $0.id) < ($0.score, $1.id) }
        }
    }

    package func markTaken(_ faults: [AnomalyEpisode], at time: Instant) async throws(StoreError) {
        try await write("marking faults") { connection in
            for one in faults.sorted(by: { $0.id < $1.id }) {
                try connection.run(
                    """
                    UPDATE faults SET taken = 1 WHERE id = $1 AND score <= $2
                        AND (proven_end IS NULL OR proven_end = $3) AND coalesce(limit_since = $4, true)
                    """, [.text(one.id.text), .double(one.score), .time(one.provenEnd), .time(one.limitSince)])
            }
            try connection.run(
                """
                DELETE FROM faults WHERE id IN (SELECT id FROM faults WHERE start < $1 AND taken = 1 AND NOT EXISTS (
                    SELECT 1 FROM alerts WHERE alerts.device = faults.device AND ended IS NULL) ORDER BY start LIMIT $2)
                """,
                [.time(time.advanced(byMicroseconds: -AlertRetention.faultsKept)), .limit(AlertRetention.forgottenMax)])
        }
    }
}

package enum FaultTable {
    static let columns = """
        id, kind, device, metric, start, peak, limit_since, score, value, reason, model, model_version, ending, further,
        finding, other_since, proven_end
        """

    fileprivate static let untaken = "taken = 0 ORDER BY score DESC, id LIMIT $1 OFFSET $2"

    fileprivate static let upsert = """
        INSERT INTO faults (\(columns))
        SELECT $1, $2, $3, $4, $5, $6, $7, $8, $9, $10, $11, $12, $13, $14, $15, $16, $17
        WHERE NOT EXISTS (SELECT 1 FROM tombstones WHERE device = $3 AND time >= $5)
        ON CONFLICT (id) DO UPDATE SET limit_since = excluded.limit_since, score = excluded.score,
            value = excluded.value, reason = excluded.reason, model = excluded.model,
            further = excluded.further, finding = excluded.finding, other_since = excluded.other_since, taken = 0
        WHERE excluded.score > faults.score OR (excluded.score = faults.score AND faults.proven_end IS NULL
            AND excluded.limit_since < faults.limit_since)
        """

    /// Any reading ends a silence. A broken limit ends with one that was scored and is no anomaly.
    package static let endingResults: [ScoreResult] = [.normal, .learning]

    /// No reading ends a fault whose own readings were taken back, so it would reach into the series' next one.
    static func endingRetracted(_ faults: [AnomalyEpisode]) -> [AnomalyEpisode] {
        var turns: [Series: AnomalyEpisode] = [:]
        return faults.sorted { ($1.start, $1.ending ?? .recovered) < ($0.start, $0.ending ?? .recovered) }.map {
            fault in
            if fault.ending == .deleted { turns[fault.series] = fault }
            guard fault.kind == .anomaly, fault.ending == nil, let turn = turns[fault.series],
                !fault.isOnOtherSide(of: turn)
            else { return fault }
            var ended = fault
            ended.end = min(fault.end ?? .distantFuture, turn.start.advanced(byMicroseconds: 1))
            return ended
        }
    }

    /// - Parameter end: The expression for the end of a `fault`.
    package static func select(_ chosen: String, end: String) -> String {
        "SELECT fault.*, \(end) FROM (SELECT \(columns) FROM faults WHERE \(chosen)) AS fault"
    }

    package static func row(_ row: some SQLRow) -> AnomalyEpisode? {
        guard let kind = AnomalyEpisode.Kind(rawValue: row.text(1)) else { return nil }
        var fault = AnomalyEpisode(
            id: AlertID(row.text(0)), kind: kind, series: row.series(2, 3), start: row.time(4), peak: row.time(5),
            end: row.timeIfAny(16) ?? row.timeIfAny(17), score: row.double(7), value: row.double(8),
            reason: row.text(9),
            model: row.model(10, 11), fields: row.bytes(14))
        (fault.limitSince, fault.otherSince, fault.provenEnd) = (row.timeIfAny(6), row.timeIfAny(15), row.timeIfAny(16))
        (fault.ending, fault.isFurther) = (AlertTable.ending(row, 12), row.int64(13) != 0)
        return fault
    }
}
