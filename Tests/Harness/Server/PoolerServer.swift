import Foundation

/// A private PgBouncer in front of a private PostgreSQL server. It stops when this object is released or this process
/// exits.
package final class PoolerServer {
    package static let program = Programs.find("pgbouncer")
    package static let advice = "NO PGBOUNCER HERE, so nothing is tested through a pooler: install pgbouncer"
    private static let startLimit = Duration.seconds(30)
    private static let startsMax = 20

    /// When a connection to the server is given to the next client.
    package enum Mode: String, CaseIterable, Sendable { case session, transaction }

    package private(set) var port: UInt16 = 0
    private let folder: TemporaryFolder
    private var child: ChildProcess?

    /// - Parameter connections: the number of server connections per database, used round-robin.
    package init(to server: PostgresServer, _ mode: Mode, connections: Int = 20) throws {
        guard let program = Self.program else { throw HarnessError(Self.advice) }
        folder = try TemporaryFolder("starling-pooler", in: "/tmp")
        let users = try folder.write(#""\#(PostgresServer.user)" "\#(PostgresServer.password)""# + "\n", to: "users")
        for _ in 0..<Self.startsMax {
            let wanted = try LoopbackPort.free()
            let settings = try folder.write(
                """
                [databases]
                * = host=127.0.0.1 port=\(server.port)
                [pgbouncer]
                listen_addr = 127.0.0.1
                listen_port = \(wanted)
                unix_socket_dir =
                auth_type = scram-sha-256
                auth_file = \(users)
                pool_mode = \(mode.rawValue)
                default_pool_size = \(connections)
                server_round_robin = 1
                max_client_conn = 200
                """, to: "settings")
            PostgresServer.handOver([folder.path, users, settings])
            let log = folder.file("log-\(wanted)")
            let child = try ChildProcess.server(PostgresPrograms.unprivileged([program, settings]), output: log)
            if Self.isReady(child, log) {
                (self.child, port) = (child, wanted)
                return
            }
        }
        throw HarnessError("pgbouncer does not start; see 'pgbouncer --version'")
    }

    private static func isReady(_ child: ChildProcess, _ log: String) -> Bool {
        let deadline = Deadline(in: startLimit)
        while child.isRunning, !deadline.isPast {
            if let text = try? String(contentsOfFile: log, encoding: .utf8), text.contains("process up") {
                return !text.contains("cannot listen") && !text.contains("Address already in use")
            }
            child.nap(10)
        }
        return false
    }
}
