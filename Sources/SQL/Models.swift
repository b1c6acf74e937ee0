package import Ports
package import Telemetry

/// The store methods of the model registry.
extension SQLStore {
    package func modelsRevision() async throws(StoreError) -> UInt64 {
        try await read("reading the revision of the models") { connection in
            UInt64(bitPattern: try connection.poll("SELECT models_revision FROM flock") ?? 0)
        }
    }

    package func models() async throws(StoreError) -> [ModelRow] {
        try await read("reading models") { try $0.models(where: $0.serving, []) }
    }

    package func servingVersions() async throws(StoreError) -> [ModelVersion] {
        try await read("reading which models serve") { try $0.versions(where: $0.serving, []) }
    }

    package func modelVersions(of metric: Metric?, limit: Int) async throws(StoreError) -> [ModelVersion] {
        try await read("reading versions of models") { connection in
            try connection.versions(
                where: "$1 IS NULL OR metric = $1 ORDER BY metric, version DESC LIMIT $2",
                [.text(metric?.text), .limit(limit)])
        }
    }

    package func model(of metric: Metric, version: UInt32) async throws(StoreError) -> ModelRow? {
        try await read("reading a model of \(metric)") { connection in
            try connection.models(where: "metric = $1 AND version = $2", ModelTable.key(metric, version)).first
        }
    }

    /// Inserts the first model of a metric, or returns the one that is active already.
    package func insertOrLoad(first model: ModelRow) async throws(StoreError) -> ModelRow? {
        try await write("registering the first model of \(model.metric)") { connection in
            try connection.lockModels(of: model.metric)
            let metric = [SQLValue.text(model.metric.text)]
            let isFirst = try connection.int64("SELECT 1 FROM models WHERE metric = $1 LIMIT 1", metric) == nil
            if isFirst, try connection.insert(model, isActive: true) { try connection.countModelChange() }
            return try connection.models(where: "\(connection.isSet("active")) AND metric = $1", metric).first
        }
    }

    package func add(_ model: ModelRow) async throws(StoreError) -> Bool {
        try await write("adding \(model.model)") { connection in
            try connection.lockModels(of: model.metric)
            guard try connection.insert(model, isActive: false) else { return false }
            let role = model.version.role
            if role != .none { try connection.give(role, to: model.model.version, of: model.metric) }
            try connection.run(
                """
                DELETE FROM models WHERE metric = $1 AND NOT active AND NOT shadow AND version NOT IN (
                    SELECT version FROM models WHERE metric = $1 ORDER BY version DESC LIMIT $2)
                    AND version NOT IN (
                        SELECT version FROM models WHERE metric = $1 AND activated IS NOT NULL
                        ORDER BY activated DESC LIMIT $3)
                """, [.text(model.metric.text), .limit(ModelVersion.keptMax), .limit(ModelVersion.formerKeptMax)])
            return true
        }
    }

    package func give(_ role: ModelRole, to version: UInt32, of metric: Metric) async throws(StoreError) -> Bool {
        try await write("changing the model of \(metric)") { connection in
            try connection.lockModels(of: metric)
            let known = try connection.versions(where: "metric = $1 AND version = $2", ModelTable.key(metric, version))
            guard let old = known.first?.role else { return false }
            guard old != role else { return true }
            guard old != .active else { return false }
            try connection.give(role, to: version, of: metric)
            return true
        }
    }

    package func rollbackTargets() async throws(StoreError) -> [Metric: UInt32] {
        let sql = """
            SELECT metric, version FROM models WHERE \(ModelTable.former) LIMIT $1
            """
        return try await read("reading former models") { connection in
            let rows = try connection.select(sql, [.limit(.max)]) { row in
                (Metric(unchecked: row.text(0)), UInt32(clamping: row.int64(1)))
            }
            return Dictionary(rows) { newest, _ in newest }
        }
    }

    /// Reactivates the previously active version and returns it.
    package func rollBack(_ metric: Metric) async throws(StoreError) -> UInt32? {
        try await write("rolling the model of \(metric) back") { connection in
            try connection.lockModels(of: metric)
            let found = try connection.int64(
                """
                SELECT version FROM models WHERE metric = $1 AND \(ModelTable.former) LIMIT 1
                """, [.text(metric.text)])
            guard let version = found.map(UInt32.init(clamping:)) else { return nil }
            // Keep a later rollback from returning to the version being rolled back.
            try connection.run(
                "UPDATE models SET activated = NULL WHERE metric = $1 AND \(connection.isSet("active"))",
                [.text(metric.text)])
            try connection.give(.active, to: version, of: metric, isBack: true)
            return version
        }
    }

    /// Returns the scores that a version produced as the shadow model, newest first.
    package func shadowScores(of metric: Metric, version: UInt32, limit: Int) async throws(StoreError) -> [ShadowScore]
    {
        try await read("reading shadow scores", on: .search) { connection in
            // CROSS JOIN fixes the order of the tables for SQLite; PostgreSQL plans it like any other join.
            let sql = """
                SELECT devices.name, series.metric, shadow_scores.time, shadow_scores.value, shadow_scores.score
                FROM shadow_scores \(connection.dialect.indexed(by: "shadow_scores_by_time"))
                CROSS JOIN series CROSS JOIN devices
                WHERE series.id = shadow_scores.series AND devices.id = series.device
                    AND \(FamilySQL.contains("$1")) AND shadow_scores.version = $2
                ORDER BY shadow_scores.time DESC, devices.name LIMIT $3
                """
            return try connection.select(sql, ModelTable.key(metric, version) + [.limit(limit)]) { row in
                ShadowScore(
                    Reading(series: row.series(0, 1), time: row.time(2), value: row.double(3)),
                    model: ModelID(name: metric.text, version: version), score: row.double(4))
            }
        }
    }
}

/// The table `models`.
private enum ModelTable {
    static let columns = "metric, version, name, active, shadow, trained_at, readings, alarm_rate"
    /// Selects the versions that were active before, in the order in which rollbacks return to them.
    static let former = "NOT active AND activated IS NOT NULL ORDER BY activated DESC, version DESC"

    static func key(_ metric: Metric, _ version: UInt32) -> [SQLValue] { [.text(metric.text), .int64(Int64(version))] }

    static func version(_ row: some SQLRow) -> ModelVersion {
        ModelVersion(
            metric: Metric(unchecked: row.text(0)), model: row.model(2, 1),
            role: row.bool(3) ? .active : row.bool(4) ? .shadow : .none, trainedAt: row.time(5), readings: row.bits(6),
            alarmRate: row.doubleIfAny(7))
    }
}

extension SQLConnection {
    fileprivate func isSet(_ column: String) -> String { "\(column) = \(dialect.literal(true))" }
    fileprivate var serving: String { "\(isSet("active")) OR \(isSet("shadow")) ORDER BY metric, shadow" }

    fileprivate func versions(where rest: String, _ values: [SQLValue]) throws(Fault) -> [ModelVersion] {
        try select("SELECT \(ModelTable.columns) FROM models WHERE \(rest)", values) { ModelTable.version($0) }
    }

    fileprivate func models(where rest: String, _ values: [SQLValue]) throws(Fault) -> [ModelRow] {
        try select("SELECT \(ModelTable.columns), document FROM models WHERE \(rest)", values) { row in
            ModelRow(ModelTable.version(row), document: row.bytes(8))
        }
    }

    /// Serializes changes to a metric's models.
    fileprivate func lockModels(of metric: Metric) throws(Fault) {
        guard dialect.locksRows else { return }
        try run("SELECT version FROM models WHERE metric = $1 ORDER BY version FOR UPDATE", [.text(metric.text)])
    }

    fileprivate func give(_ role: ModelRole, to version: UInt32, of metric: Metric, isBack: Bool = false) throws(Fault)
    {
        if role != .none {
            let column = role == .active ? "active" : "shadow"
            try run("UPDATE models SET \(column) = false WHERE metric = $1 AND \(isSet(column))", [.text(metric.text)])
        }
        // A version restored by a rollback keeps its original activation time.
        let activated = role == .active && !isBack ? ", activated = \(dialect.now)" : ""
        try run(
            """
            UPDATE models SET active = \(role == .active), shadow = \(role == .shadow)\(activated)
            WHERE metric = $1 AND version = $2
            """, ModelTable.key(metric, version))
        try countModelChange()
    }

    /// - Returns: false if the version exists or would be a second active one.
    fileprivate func insert(_ model: ModelRow, isActive: Bool) throws(Fault) -> Bool {
        let values: [SQLValue] = [
            .text(model.model.name), .time(model.version.trainedAt), .bits(model.version.readings),
            .bytes(model.document), .double(model.version.alarmRate),
        ]
        return try run(
            """
            INSERT INTO models (metric, version, name, active, trained_at, readings, document, alarm_rate, activated)
            VALUES ($1, $2, $3, \(isActive), $4, $5, $6, $7, \(isActive ? dialect.now : "NULL")) ON CONFLICT DO NOTHING
            """, ModelTable.key(model.metric, model.model.version) + values) > 0
    }

    fileprivate func countModelChange() throws(Fault) {
        try run("UPDATE flock SET models_revision = models_revision + 1", [])
    }
}
