import Foundation
import Store

/// Backs up and restores a database with PostgreSQL's own programs.
struct PostgresTools {
    let url: PostgresURL

    /// Reads the dump back, because a file system may accept data that it does not keep.
    func dump(to path: String) throws {
        try connected("pg_dump", ["--format=custom", "--file=\(path)"])
        _ = try run("pg_restore", ["--file=/dev/null", "--", path])
    }

    func restore(from path: String) throws {
        let contents = try run("pg_restore", ["--list", "--", path])
        guard contents.contains(" checkpoints "), contents.contains(" flock ") else {
            throw Failure("\(path) is a dump of another program's database; name a file that 'starling backup' wrote")
        }
        let tables = try query(
            """
            SELECT count(*) FROM pg_tables
            WHERE schemaname NOT IN ('pg_catalog', 'information_schema') AND schemaname NOT LIKE '%timescaledb%'
            """)
        guard tables == "0" else {
            throw Failure("\(url) already has \(tables) tables. Create an empty database and restore into that one")
        }
        let whole = ["--single-transaction", "--no-comments"]
        guard contents.contains("EXTENSION - timescaledb") else {
            // The tables belong to the role that restores them, so the new server needs no roles of the old one.
            try connected("pg_restore", whole + ["--no-owner", "--no-privileges", "--", path])
            return
        }
        // https://docs.timescale.com/self-hosted/latest/backup-and-restore/logical-backup/
        guard try query("SELECT current_setting('is_superuser')") == "on" else {
            throw Failure(
                "\(path) holds a TimescaleDB database, which only a superuser can restore; name one in --store")
        }
        try query("CREATE EXTENSION IF NOT EXISTS timescaledb")
        try query("SELECT timescaledb_pre_restore()")
        let restored = Result { try connected("pg_restore", whole + ["--", path]) }
        try query("SELECT timescaledb_post_restore()")
        _ = try restored.get()
    }

    @discardableResult
    private func query(_ sql: String) throws -> String {
        try connected("psql", ["--no-psqlrc", "--no-align", "--tuples-only", "--command=\(sql)"])
    }

    @discardableResult
    private func connected(_ program: String, _ arguments: [String]) throws -> String {
        try run(program, ["--no-password", "--dbname=\(url.forTools.connectionString)"] + arguments)
    }

    private func run(_ program: String, _ arguments: [String]) throws -> String {
        try Program.run(
            program, arguments, of: "postgresql-client, in the server's version or a newer one",
            environment: url.forTools.password.map { ["PGPASSWORD": $0] } ?? [:])
    }
}
