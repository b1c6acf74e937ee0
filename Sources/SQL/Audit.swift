package import Ports
package import Telemetry

/// The table `audit`. Its ID order is the order of the decisions.
extension SQLStore {
    /// Reads rows newest first, skipping decisions that only a newer version knows.
    package func audit(limit: Int) async throws(StoreError) -> [AuditRow] {
        let names = AuditRow.Decision.allCases.map { "'\($0.rawValue)'" }.joined(separator: ", ")
        let sql = """
            SELECT time, job, device, decision, reason, fencing_token FROM audit WHERE decision IN (\(names))
            ORDER BY id DESC LIMIT $1
            """
        return try await read("reading the audit") { connection in
            try connection.select(sql, [.limit(limit)]) { row in
                guard let decision = AuditRow.Decision(rawValue: row.text(3)) else { return nil }
                return AuditRow(
                    time: row.time(0), job: row.text(1), device: row.textIfAny(2).map(DeviceID.init(unchecked:)),
                    decision: decision, reason: row.text(4), token: row.isNull(5) ? nil : FencingToken(row.bits(5)))
            }
        }
    }

    /// Writes an audit row for an operator's feedback on a device.
    package func note(_ decision: AuditRow.Decision, of device: DeviceID, reason: String) async throws(StoreError) {
        try await write("noting a decision") { connection in
            try connection.audit(decision, job: AuditRow.operatorJob, of: device, reason, nil)
        }
    }
}

extension SQLConnection {
    /// Writes an audit row for a decision about one device or the whole fleet.
    /// - Parameter token: nil for an operator's action.
    package func audit(
        _ decision: AuditRow.Decision, job: String = JobTable.job, of device: DeviceID? = nil, _ reason: String,
        _ token: FencingToken?, at time: Instant? = nil
    ) throws(Fault) {
        var values: [SQLValue] = [
            .text(job), .text(device?.text), .text(decision.rawValue), .text(reason), .bits(token?.number),
        ]
        let time = time.map { values.add(.time($0)) } ?? dialect.now
        try run(
            """
            INSERT INTO audit (time, job, device, decision, reason, fencing_token)
            VALUES (\(time), $1, $2, $3, $4, $5)
            """, values)
    }

    /// Trims the oldest rows. The ID span is an upper bound of the row count, so a small table costs two lookups.
    func trimAudit() throws(Fault) {
        let span = try int64("SELECT (SELECT max(id) FROM audit) - (SELECT min(id) FROM audit) + 1") ?? 0
        guard span > SQLLimits.auditCountMax + SQLLimits.auditCountOver else { return }
        try run(
            """
            DELETE FROM audit WHERE id IN (
                SELECT id FROM audit WHERE id < (SELECT id FROM audit ORDER BY id DESC LIMIT 1 OFFSET $1)
                ORDER BY id LIMIT $2)
            """, [.int64(SQLLimits.auditCountMax - 1), .int64(SQLLimits.forgottenAuditMax)])
    }
}
