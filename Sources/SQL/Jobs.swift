package import Ports
package import Telemetry

/// The pruner's store methods.
extension SQLStore {
    package func elect(_ holder: String) async throws(StoreError) -> FencingToken {
        try await write("electing \(holder)", as: .election) { connection in
            let token = try connection.int64(
                """
                INSERT INTO jobs (job, token, holder) VALUES ($1, 1, $2)
                ON CONFLICT (job) DO UPDATE SET token = jobs.token + 1, holder = excluded.holder RETURNING token
                """, [JobTable.key, .text(holder)])
            guard let token else {
                throw StoreError(.unusable, "no token was written: look for triggers on the table jobs")
            }
            return FencingToken(UInt64(bitPattern: token))
        }
    }

    /// Reads the store's clock only after acquiring the locks, so that waiting cannot make the time stale.
    package func beginRun(_ token: FencingToken, every period: Int64) async throws(StoreError) -> RunTurn {
        try await write("beginning a run", as: .fenced(token)) { connection in
            let clock = try connection.select("SELECT \(connection.dialect.now)", []) { $0.time(0) }
            guard let now = clock.first else { throw StoreError(.unavailable, "the store did not report its time") }
            let job = try connection.job()
            if let wait = RunTurn.wait(since: job?.row.lastRun, now: now, period: period) { return .early(wait) }
            let last = job?.row.lastRun ?? now
            var steady = job?.steady ?? SteadyClock(time: last)
            steady.advance(from: last, to: now, period: period)
            try connection.run(
                "UPDATE jobs SET last_run = $2, steady = $3, steady_lead = $4, steady_since = $5 WHERE job = $1",
                [JobTable.key, .time(now), .time(steady.time), .int64(steady.lead), .time(steady.since)])
            return .begun(
                RunStart(time: now, steady: steady, lastTick: job?.row.lastTick, approved: job?.approved.ifAny))
        }
    }

    package func endRun(_ result: String, waiting: Waiting?, _ token: FencingToken) async throws(StoreError) {
        try await write("ending a run", as: .fenced(token)) { connection in
            let known = try connection.int64(
                "SELECT 1 FROM jobs WHERE job = $1 AND waiting = $2", [JobTable.key, .text(waiting?.reason)])
            try connection.run(
                """
                UPDATE jobs SET last_result = $2, waiting = $3, waiting_heard_through = $4, waiting_members = $5
                WHERE job = $1
                """,
                [
                    JobTable.key, .text(result), .text(waiting?.reason), .time(waiting?.approval.heardThrough),
                    .text(MemberLines.text(waiting?.approval.members ?? [])),
                ])
            if let waiting, known == nil { try connection.audit(.wait, waiting.reason, token) }
            try connection.trimAudit()
        }
    }

    package func failRun(_ result: String, _ token: FencingToken) async throws(StoreError) {
        try await write("noting a failed run", as: .fenced(token)) { connection in
            _ = try connection.run("UPDATE jobs SET last_result = $2 WHERE job = $1", [JobTable.key, .text(result)])
        }
    }

    package func revoke(_ members: [String], _ token: FencingToken) async throws(StoreError) {
        try await write("ending approvals", as: .fenced(token)) { connection in
            var known = try connection.job()?.approvedLines ?? ""
            // SQLite stores the remaining members by name, PostgreSQL in the order of their approval.
            if connection.dialect == .sqlite { known = MemberLines.text(MemberLines.members(in: known)) }
            try connection.run(
                "UPDATE jobs SET approved_members = $2 WHERE job = $1",
                [JobTable.key, .text(MemberLines.removing(members, from: known))])
            for member in members { try connection.audit(.revoke, AuditRow.revocation(of: member), token) }
        }
    }

    package func approve(_ reason: String?) async throws(StoreError) -> Waiting? {
        try await write("approving", as: .approval) { connection in
            guard let job = try connection.job(locking: true), let waiting = job.row.waiting,
                waiting.approval.ifAny != nil
            else { return nil }
            guard reason ?? waiting.reason == waiting.reason else { return waiting }
            let through = [job.approved.heardThrough, waiting.approval.heardThrough].compactMap(\.self).max()
            try connection.run(
                "UPDATE jobs SET approved_heard_through = $2, approved_members = $3 WHERE job = $1",
                [JobTable.key, .time(through), .text(MemberLines.adding(job.waitingLines, to: job.approvedLines))])
            try connection.audit(.approve, waiting.reason, nil)
            return waiting
        }
    }

    package func job() async throws(StoreError) -> JobRow? {
        try await read("reading the pruner's job") { try $0.job()?.row }
    }

    // MARK: Ticks

    package func tick(atMost total: Int64) async throws(StoreError) -> Tick? {
        let sql = "SELECT through, total FROM ticks WHERE total <= $1 ORDER BY total DESC, id DESC LIMIT 1"
        return try await read("reading a tick", on: .pruner) { connection in
            try connection.select(sql, [.int64(total)]) { Tick(through: $0.time(0), total: $0.int64(1)) }.first
        }
    }

    package func write(_ tick: Tick, keepingFrom oldest: Int64, _ token: FencingToken) async throws(StoreError) {
        try await write("writing a tick", as: .fenced(token)) { connection in
            try connection.run(
                "INSERT INTO ticks (through, total) VALUES ($1, $2)", [.time(tick.through), .int64(tick.total)])
            try connection.run(
                """
                DELETE FROM ticks WHERE id IN (
                    SELECT id FROM ticks
                    WHERE total < $1 AND id < (
                        SELECT id FROM ticks WHERE total < $1 ORDER BY total DESC, id DESC LIMIT 1)
                    ORDER BY total, id LIMIT $2)
                """, [.int64(oldest), .int64(SQLLimits.forgottenTicksMax)])
            try ImportClaims.forgetOld(at: tick.through, connection)
        }
    }

    package func takeBackTicks(after time: Instant, _ token: FencingToken) async throws(StoreError) {
        try await write("taking ticks back", as: .fenced(token)) { connection in
            _ = try connection.run("DELETE FROM ticks WHERE through > $1", [.time(time)])
        }
    }
}

/// The tables `jobs` and `ticks`.
package enum JobTable {
    package static let job = "prune"
    fileprivate static let key = SQLValue.text(job)

    /// The addition for the `SteadyClock`.
    package static func steadyClock(_ dialect: SQLDialect) -> (table: String, column: String, script: String) {
        let time = dialect.timeType
        let script = """
            ALTER TABLE jobs ADD COLUMN steady \(time);
            ALTER TABLE jobs ADD COLUMN steady_lead bigint NOT NULL DEFAULT 0;
            ALTER TABLE jobs ADD COLUMN steady_since \(time);
            """
        return ("jobs", "steady_since", script)
    }
}

/// The job's row with its approvals. The lines hold the members in their stored order.
private struct StoredJob {
    let row: JobRow
    let approved: Approval
    let waitingLines: String
    let approvedLines: String
    let steady: SteadyClock?
}

extension SQLConnection {
    /// Locks the job's row until the transaction ends, and fails with `.fenced` unless `token` is the newest.
    package func checkFence(_ token: FencingToken) throws(Fault) {
        let stored = try int64("SELECT token FROM jobs WHERE job = $1 \(dialect.forUpdate)", [JobTable.key])
        let newest = FencingToken(UInt64(bitPattern: stored ?? 0))
        guard token == newest else { throw fault(.fenced(token, newest: newest)) }
    }

    fileprivate func job(locking: Bool = false) throws(Fault) -> StoredJob? {
        let sql = """
            SELECT token, holder, last_run, last_result, waiting, waiting_heard_through, waiting_members,
                approved_heard_through, approved_members,
                (SELECT through FROM ticks ORDER BY id DESC LIMIT 1), (SELECT total FROM ticks ORDER BY id DESC LIMIT 1),
                steady, steady_lead, steady_since
            FROM jobs WHERE job = $1 \(locking ? dialect.forUpdate : "")
            """
        return try select(sql, [JobTable.key]) { row -> StoredJob? in
            func approval(_ column: Int32) -> Approval {
                Approval(heardThrough: row.timeIfAny(column), members: MemberLines.members(in: row.text(column + 1)))
            }
            var job = JobRow(
                token: FencingToken(row.bits(0)), holder: row.text(1), lastRun: row.timeIfAny(2),
                lastResult: row.textIfAny(3),
                waiting: row.textIfAny(4).map { Waiting(reason: $0, approval: approval(5)) },
                lastTick: row.timeIfAny(9).map { Tick(through: $0, total: row.int64(10)) })
            job.givenUp = approval(7).members
            let steady = row.timeIfAny(11).map { SteadyClock(time: $0, lead: row.int64(12), since: row.time(13)) }
            return StoredJob(
                row: job, approved: approval(7), waitingLines: row.text(6), approvedLines: row.text(8), steady: steady)
        }.first
    }
}
