import Foundation
import Harness

@testable import ProgramKit

/// A cluster on real PostgreSQL and Redis servers, with devices that report a few times a second until silenced.
final class PrunedFlock {
    let server: PostgresServer
    let database: String
    let redis: RedisServer
    let folder: TemporaryFolder
    let flock: FlockProcess
    let devices: Feeder

    init(_ count: Int, _ arguments: [String], devices: Int = 20) throws {
        guard let programs = PostgresPrograms.found else { throw HarnessError(PostgresPrograms.advice) }
        server = try PostgresServer(programs)
        database = try server.database()
        redis = try RedisServer()
        folder = try TemporaryFolder()
        flock = try FlockProcess(count, folder: folder, moreArguments: arguments)
        flock.useAddress(server.address(database))
        flock.useLease(redis.address())
        self.devices = Feeder(devices)
    }

    deinit { devices.end() }

    /// Starts all nodes, then the devices.
    func start() throws {
        try flock.startAll()
        devices.ports = flock.running.map(\.port)
        devices.begin()
    }

    func node(_ name: String) -> NodeProcess? { flock.running.first { $0.place.name == name } }
    func index(_ name: String) -> Int { flock.places.firstIndex { $0.name == name } ?? 0 }

    /// Polls the nodes in turn until one reports a leader that satisfies `isWanted`.
    func leader(
        within limit: Duration = .seconds(30), among nodes: [NodeProcess]? = nil,
        _ isWanted: (NodeProcess.Pruner) -> Bool = { $0.leader != nil }
    ) throws -> (name: String, token: Int) {
        let deadline = Deadline(in: limit)
        while !deadline.isPast {
            for node in nodes ?? flock.running {
                guard let seen = try? node.pruner(), isWanted(seen), let name = seen.leader,
                    let token = seen.fencing_token
                else { continue }
                return (name, token)
            }
        }
        throw HarnessError("no leader as wanted within \(limit)")
    }

    /// The fencing tokens of audited actions in commit order. They must never decrease.
    func tokensInOrder() throws -> [Int] {
        try server.run("SELECT fencing_token FROM audit WHERE fencing_token IS NOT NULL ORDER BY id", in: database)
            .split(separator: "\n").compactMap { Int($0) }
    }

    func count(_ sql: String) throws -> Int {
        let text = try server.run(sql, in: database).trimmingCharacters(in: .whitespacesAndNewlines)
        guard let count = Int(text) else { throw HarnessError("\(sql): \(text)") }
        return count
    }

    func wait(_ what: String, within limit: Duration = .seconds(60), _ isWanted: () throws -> Bool) throws {
        let deadline = Deadline(in: limit)
        while try !isWanted() {
            guard !deadline.isPast else { throw HarnessError("after \(limit) not \(what)") }
            flock.running.first?.process.nap(20)
        }
    }
}
