import Foundation

/// A private Redis server with its files in a temporary folder. It listens on a free port, on loopback or in a
/// namespace, and stops when this object is released or this process exits.
///
/// The user `starling` with `password` may run the commands that a lease needs. The default user is disabled.
package final class RedisServer {
    package static let user = "starling"
    package static let password = "corr3ct:h0rse@battery"
    package static let program = Programs.find("redis-server")
    package static let advice = """
        NO REDIS SERVER HERE, so nothing of RedisLease is tested: install redis-server (Debian, Ubuntu)
        """
    private static let startLimit = Duration.seconds(30)
    private static let startsMax = 20

    package private(set) var port: UInt16 = 0
    private let folder: TemporaryFolder
    private var child: ChildProcess?
    private let network: NetworkPlace
    private let keepsData: Bool
    private let tls: TLS?
    /// The cluster bus port, or nil for a standalone server.
    let clusterPort: UInt16?

    /// The settings for a server that accepts only TLS.
    package struct TLS {
        package let identity: TestAuthority.Identity
        /// The CA file for verifying client certificates, or nil if clients need none.
        package let clients: String?

        package init(_ identity: TestAuthority.Identity, clients: String? = nil) {
            self.identity = identity
            self.clients = clients
        }
    }

    /// - Parameters:
    ///   - keepsData: whether acknowledged writes survive a restart. Otherwise the server restarts empty.
    ///   - tls: the TLS settings, or nil for plaintext.
    ///   - isClustered: whether the server is a cluster shard, initially without slots.
    package init(
        at network: NetworkPlace = .loopback, keepsData: Bool = false, tls: TLS? = nil, isClustered: Bool = false
    ) throws {
        clusterPort = isClustered ? try LoopbackPort.free() : nil
        self.network = network
        self.keepsData = keepsData
        self.tls = tls
        folder = try TemporaryFolder("starling-redis")
        try start()
    }

    deinit { kill() }

    /// Starts the server on its previous port, if it had one.
    /// - Parameter emptied: whether to discard persisted data first.
    package func start(emptied: Bool = false) throws {
        if emptied { try? FileManager.default.removeItem(atPath: folder.file("appendonlydir")) }
        guard let program = Self.program else { throw HarnessError(Self.advice) }
        for _ in 0..<Self.startsMax {
            let wanted = port == 0 ? try LoopbackPort.free() : port
            try? FileManager.default.removeItem(atPath: folder.file("pid"))
            let settings = try folder.write(
                """
                bind \(network.address)
                protected-mode no
                \(listening(at: wanted))
                dir \(folder.path)
                pidfile \(folder.file("pid"))
                save ""
                appendonly \(keepsData ? "yes" : "no")
                user default off
                user \(Self.user) on >\(Self.password) ~starling:* +set +eval +get +pexpire +del +select +asking
                \(clusterPort.map { "cluster-enabled yes\ncluster-port \($0)\n" + Self.operatorLine } ?? "")
                """, to: "redis.conf")
            let log = folder.file("log-\(UInt64.random(in: 0...UInt64.max))")
            let child = try ChildProcess.server(network.prefix + [program, settings], output: log)
            if isReady(child, log) {
                self.child = child
                port = wanted
                return
            }
        }
        throw HarnessError("redis-server does not start; see 'redis-server --version'")
    }

    /// The ACL entry for a cluster's administrative user.
    private static let operatorLine = "user operator on >\(password) ~* &* +@all"

    /// Runs a command as the operator of a cluster.
    package func operate(_ command: String...) throws -> String {
        guard let client = Programs.find("redis-cli") else { throw HarnessError(Self.advice) }
        let result = try ChildProcess.run(
            client,
            [
                "-h", network.address, "-p", "\(port)", "--user", "operator", "--pass", Self.password,
                "--no-auth-warning", "-e",
            ] + command)
        guard result.exit == .code(0) else { throw HarnessError("\(command): \(result.output)\(result.errors)") }
        return result.output.trimmingCharacters(in: .whitespacesAndNewlines)
    }

    private func listening(at port: UInt16) -> String {
        guard let tls else { return "port \(port)" }
        return """
            port 0
            tls-port \(port)
            tls-cert-file \(tls.identity.certificate)
            tls-key-file \(tls.identity.key)
            tls-ca-cert-file \(tls.clients ?? tls.identity.certificate)
            tls-auth-clients \(tls.clients == nil ? "no" : "yes")
            """
    }

    private func isReady(_ child: ChildProcess, _ log: String) -> Bool {
        let deadline = Deadline(in: Self.startLimit)
        while child.isRunning, !deadline.isPast {
            let text = (try? String(contentsOfFile: log, encoding: .utf8)) ?? ""
            if text.contains("Ready to accept connections"), pid != nil { return true }
            child.nap(10)
        }
        return false
    }

    private var pid: Int32? {
        let text = try? String(contentsOfFile: folder.file("pid"), encoding: .utf8)
        return text.flatMap { Int32($0.trimmingCharacters(in: .whitespacesAndNewlines)) }.flatMap { $0 > 1 ? $0 : nil }
    }

    /// Sends SIGKILL and waits for the process to exit.
    package func kill() {
        guard let child else { return }
        if let pid, child.isRunning { Glibc.kill(pid, SIGKILL) }
        child.wait(.seconds(30))
        self.child = nil
    }

    /// Sends SIGSTOP. `resume` sends SIGCONT.
    package func pause() { if let pid { Glibc.kill(pid, SIGSTOP) } }
    package func resume() { if let pid { Glibc.kill(pid, SIGCONT) } }

    /// - Parameters:
    ///   - host: an alternative host name for the server.
    ///   - port: a proxy's port, or nil to connect directly.
    ///   - roots: the `sslrootcert=` value for a TLS server, or nil to omit it.
    package func address(
        password: String = RedisServer.password, host: String? = nil, port: UInt16? = nil, database: Int = 0,
        roots: String? = nil
    ) -> String {
        let secret = password.replacing("@", with: "%40").replacing(":", with: "%3A")
        let place = "\(host ?? network.address):\(port ?? self.port)/\(database)"
        let query = roots.map { "?sslrootcert=" + $0 } ?? ""
        return "\(tls == nil ? "redis" : "rediss")://\(Self.user):\(secret)@\(place)\(query)"
    }
}
