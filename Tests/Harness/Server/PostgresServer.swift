import Foundation

/// A private PostgreSQL server with its data and Unix socket in a temporary folder. It listens on a free port, on
/// loopback or in a namespace, and stops when this object is released or this process exits.
///
/// The Unix socket needs no authentication. TCP requires the user `starling` and `password`.
package final class PostgresServer: @unchecked Sendable {
    package static let user = "starling"
    package static let password = "corr3ct:h0rse@battery"
    private static let startLimit = Duration.seconds(60)
    private static let startsMax = 20

    package let programs: PostgresPrograms
    package private(set) var port: UInt16 = 0
    private let folder: TemporaryFolder
    private var settings: [String: String]
    private let network: NetworkPlace
    /// Guards `child`, `port` and `settings`, which only `start` and `takeOver` change.
    private let lock = NSLock()
    private var child: ChildProcess?

    /// Creates and starts a private server.
    /// - Parameter settings: `postgresql.conf` overrides. With the defaults, a *machine* crash may lose data but a
    ///   server crash does not.
    package init(
        _ programs: PostgresPrograms, settings: [String: String] = [:], at network: NetworkPlace = .loopback
    ) throws {
        self.programs = programs
        self.network = network
        // Keep the path short: a Unix socket path is limited to 107 bytes.
        folder = try TemporaryFolder("starling-pg", in: "/tmp")
        let quick = [
            "fsync": "off", "max_connections": "200", "shared_buffers": "64MB", "listen_addresses": network.address,
            "unix_socket_directories": folder.path, "log_min_messages": "fatal", "max_wal_size": "512MB",
        ]
        self.settings = quick.merging(settings) { $1 }
        try makeData()
        try start()
    }

    /// Creates and starts an asynchronous replica.
    /// - Parameter port: a proxy in front of the primary, which can hold the stream back.
    package init(following primary: PostgresServer, through port: UInt16) throws {
        (programs, network, settings) = (primary.programs, primary.network, primary.settings)
        folder = try TemporaryFolder("starling-pg", in: "/tmp")
        settings["unix_socket_directories"] = folder.path
        Self.handOver([folder.path])
        let command = try programs.unprivileged(
            "pg_basebackup", ["-D", data, "-d", primary.address("postgres", port: port), "-R", "-N", "-c", "fast"])
        let result = try ChildProcess.run(command[0], Array(command.dropFirst()))
        guard result.exit == .code(0) else { throw HarnessError("pg_basebackup: \(result.errors)") }
        try start()
    }

    /// Promotes this replica, and gives it the port of its dead primary.
    package func takeOver(from primary: PostgresServer) throws {
        try run("SELECT pg_promote()")
        stop()
        lock.withLock { port = primary.port }
        try start()
    }

    deinit {
        stop()
    }

    private var data: String { folder.file("data") }

    private func makeData() throws {
        let secret = try folder.write(Self.password + "\n", to: "secret")
        Self.handOver([folder.path, secret])
        let command = try programs.unprivileged(
            "initdb",
            [
                "-D", data, "-U", Self.user, "-E", "UTF8", "--locale=C", "--no-sync", "--auth-local=trust",
                "--auth-host=scram-sha-256", "--pwfile", secret,
            ])
        let result = try ChildProcess.run(command[0], Array(command.dropFirst()))
        guard result.exit == .code(0) else { throw HarnessError("initdb: \(result.output)\(result.errors)") }
        guard network.namespace != nil, let rules = FileHandle(forWritingAtPath: data + "/pg_hba.conf") else { return }
        try rules.seekToEnd()
        try rules.write(contentsOf: Data("host all all samenet scram-sha-256\n".utf8))
    }

    /// Makes the server's user the owner of these files, if it differs from this process's user.
    package static func handOver(_ paths: [String]) {
        guard getuid() == 0, let account = getpwnam(PostgresPrograms.user) else { return }
        for path in paths { chown(path, account.pointee.pw_uid, account.pointee.pw_gid) }
    }

    // MARK: Starting and stopping

    /// Starts the server on its existing data and its previous port, if it had one.
    /// - Parameter changes: settings to override for this and later starts.
    package func start(_ changes: [String: String] = [:]) throws {
        let settings = lock.withLock {
            self.settings.merge(changes) { $1 }
            return self.settings
        }
        for _ in 0..<Self.startsMax {
            let wanted = port == 0 ? try LoopbackPort.free() : port
            let options = settings.merging(["port": "\(wanted)"]) { $1 }.sorted { $0.key < $1.key }
            let program = try programs.unprivileged(
                "postgres", ["-D", data] + options.flatMap { ["-c", "\($0.key)=\($0.value)"] })
            let command = network.prefix + program
            let child = try ChildProcess.server(
                command, endedBy: "QUIT", output: folder.file("log"), removing: folder.path)
            if isReady(child) {
                lock.withLock {
                    self.child = child
                    port = wanted
                }
                return
            }
        }
        let told = try? String(contentsOfFile: folder.file("log"), encoding: .utf8)
        throw HarnessError("PostgreSQL does not start: \(told ?? "it has no log")")
    }

    /// Waits for line 8 of `postmaster.pid` to show that the server accepts connections.
    private func isReady(_ child: ChildProcess) -> Bool {
        let deadline = Deadline(in: Self.startLimit)
        while child.isRunning, !deadline.isPast {
            if stateLines().dropFirst(7).first?.hasPrefix("ready") == true { return true }
            child.nap(10)
        }
        return false
    }

    private func stateLines() -> [Substring] {
        ((try? String(contentsOfFile: data + "/postmaster.pid", encoding: .utf8)) ?? "").split(
            separator: "\n", omittingEmptySubsequences: false)
    }

    private var pid: Int32? { stateLines().first.flatMap { Int32($0) }.flatMap { $0 > 1 ? $0 : nil } }

    /// Performs a fast shutdown: closes connections and rolls back running transactions.
    package func stop() {
        end { pid in Glibc.kill(pid, SIGINT) }
    }

    /// SIGKILL to the server and to every process of it.
    package func kill() {
        end { pid in
            // Stop the parent first, so that it cannot spawn replacements.
            Glibc.kill(pid, SIGSTOP)
            let all = Self.children(of: pid) + [pid]
            for one in all { Glibc.kill(one, SIGKILL) }
        }
        // A stale pid file would make the server appear to be running.
        unlink(data + "/postmaster.pid")
    }

    private func end(_ signal: (Int32) -> Void) {
        guard let child = lock.withLock({ self.child }) else { return }
        if let pid, child.isRunning { signal(pid) }
        child.wait(.seconds(30))
        lock.withLock { self.child = nil }
    }

    private static func children(of pid: Int32) -> [Int32] {
        let all = (try? FileManager.default.contentsOfDirectory(atPath: "/proc")) ?? []
        return all.compactMap { Int32($0) }.filter { one in
            guard let stat = try? String(contentsOfFile: "/proc/\(one)/stat", encoding: .utf8),
                let name = stat.lastIndex(of: ")")
            else { return false }
            return stat[name...].split(separator: " ").dropFirst(2).first == Substring("\(pid)")
        }
    }

    // MARK: Databases

    /// A TCP connection URL, including the password.
    /// - Parameter port: a proxy's port, or nil to connect directly.
    package func address(_ database: String, port: UInt16? = nil) -> String {
        let secret = Self.password.replacing("@", with: "%40").replacing(":", with: "%3A")
        return "postgres://\(Self.user):\(secret)@\(network.address):\(port ?? self.port)/\(database)?sslmode=disable"
    }

    package func socketAddress(_ database: String) -> String {
        "postgresql://\(Self.user)@/\(database)?host=\(folder.path)&port=\(port)"
    }

    /// A new and empty database.
    package func database(_ options: String = "") throws -> String {
        let name = "db_" + String(UInt64.random(in: 0...UInt64.max), radix: 36)
        try run("CREATE DATABASE \(name) \(options)")
        return name
    }

    /// Drops a database and terminates its sessions. Even an empty database takes ten megabytes.
    package func drop(_ database: String) throws {
        try run("DROP DATABASE IF EXISTS \(database) WITH (FORCE)")
    }

    /// Starts a background psql session that runs the statements in order until it finishes or is killed.
    package func session(_ sql: String, in database: String) throws -> ChildProcess {
        try ChildProcess(
            programs.path("psql"),
            ["-X", "-q", "-h", folder.path, "-p", "\(port)", "-U", Self.user, "-d", database]
                + sql.split(separator: ";").flatMap { ["-c", String($0)] }, output: "/dev/null")
    }

    /// Runs a psql script, which may contain meta-commands.
    package func script(_ text: String, in database: String) throws {
        let path = try folder.write(text, to: "script.sql")
        let result = try ChildProcess.run(
            programs.path("psql"),
            [
                "-X", "-q", "-v", "ON_ERROR_STOP=1", "-h", folder.path, "-p", "\(port)", "-U", Self.user, "-d",
                database,
                "-f", path,
            ], limit: .seconds(300))
        guard result.exit == .code(0) else { throw HarnessError("psql: \(result.errors)") }
    }

    /// Runs statements as the server's owner. Returns the rows, with columns separated by `|`.
    @discardableResult
    package func run(_ sql: String, in database: String = "postgres") throws -> String {
        let result = try ChildProcess.run(
            programs.path("psql"),
            [
                "-X", "-A", "-t", "-q", "-v", "ON_ERROR_STOP=1", "-h", folder.path, "-p", "\(port)", "-U", Self.user,
                "-d", database, "-c", sql,
            ])
        guard result.exit == .code(0) else { throw HarnessError("psql: \(sql): \(result.errors)") }
        return result.output.trimmingCharacters(in: .newlines)
    }
}
