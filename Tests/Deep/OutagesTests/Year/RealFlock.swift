import Foundation
import Harness
import Testing

@testable import ProgramKit
@testable import YearKit

/// Three running nodes with their store and broker, and what can happen to them.
final class RealFlock {
    let broker: Broker
    private let flock: FlockProcess
    private var server: PostgresServer?
    private var replica: (server: PostgresServer, stream: FaultyProxy)?
    private var backup: String?
    private(set) var hasStore = true

    /// - Parameter former: The program that runs until the upgrade.
    init(onPostgres: Bool, former: String?) throws {
        broker = try Broker()
        flock = try FlockProcess(
            3, folder: TemporaryFolder(), binary: former,
            moreArguments: ["--api-keys", SetupClient.rootKey, "--mqtt", broker.address] + SetupClient.clusterKey)
        if onPostgres { server = try PostgresServer(try #require(PostgresPrograms.found)) }
        if let server { flock.useAddress(server.address(try server.database())) }
        try start([0, 1, 2])
    }

    deinit { replica?.stream.end() }

    var nodes: [NodeProcess] { flock.running }
    var folder: TemporaryFolder { flock.folder }
    private var store: String { flock.places[0].store ?? "sqlite:" + flock.places[0].database }

    func starling(_ arguments: [String]) throws -> ChildProcess.Result {
        var environment = Programs.plainEnvironment()
        environment["STARLING_API_KEY"] = SetupClient.rootKey
        environment["PATH"] = [server?.programs.folder, environment["PATH"]].compactMap { $0 }.joined(separator: ":")
        return try ChildProcess.run(Programs.starling(), arguments, environment: environment)
    }

    private func onStore(_ arguments: [String]) throws {
        let result = try starling(arguments + ["--store", store])
        try #require(result.exit == .code(0), "\(result.errors)")
    }

    private func start(_ indices: [Int]) throws {
        try flock.start(indices)
        try settle()
    }

    /// Waits until the nodes agree on their ring, and have stored all readings if they can.
    func settle() throws {
        // Without the store, a new node of 0.3 finds no flock. The next thaw shows what follows from that.
        let joined = Deadline(in: .seconds(10))
        try nodes[0].expect("three nodes at rest") {
            if !hasStore, joined.isPast { return true }
            let answers = try nodes.map { try SetupClient.root($0).ask("GET", "/cluster") }
            let views = try answers.map { try JSONDecoder().decode(FlockProcess.View.self, from: Data($0.body)) }
            let isStored =
                views.allSatisfy { $0.ledger.pending == 0 }
                && answers.allSatisfy { $0.text.contains(#""reachable":true"#) }
            return views.allSatisfy { $0.alive.count == 3 && $0.ring.digest == views[0].ring.digest }
                && (isStored || !hasStore)
        }
    }

    /// SQLite has no replica, and is never away.
    func perform(_ act: MachineAct) throws -> Outcome {
        switch act {
        case .backUp:
            let file = folder.file("backup-\(UUID())")
            try onStore(["backup", file])
            backup = file
        case .restore:
            guard let backup else { return .unavailable }
            for index in 0..<3 { _ = try flock.stop(index) }
            replica.take()?.stream.end()
            if let server { flock.useAddress(server.address(try server.database())) }
            try onStore(["restore", backup] + (server == nil ? ["--replace"] : []))
            try start([0, 1, 2])
        case .lag:
            guard let server, replica == nil else { return .unavailable }
            let stream = try FaultyProxy(to: server.port) { nil }
            replica = (try PostgresServer(following: server, through: stream.port), stream)
            stream.hold()
        case .failOver:
            guard let primary = server, let (next, stream) = replica.take() else { return .unavailable }
            primary.kill()
            try next.takeOver(from: primary)
            stream.end()
            server = next
        case .stopStore:
            server?.kill()
            hasStore = server == nil
        case .startStore:
            try server?.start()
            hasStore = true
        case .restart(let index), .emptyDisk(let index):
            flock.kill(index)
            if act == .emptyDisk(index) { try FileManager.default.removeItem(atPath: flock.places[index].dataFolder) }
            try start([index])
        case .upgrade:
            for index in 0..<3 where try flock.places[index].binary != Programs.starling() {
                _ = try flock.stop(index)
                flock.useBinary(try Programs.starling(), at: index)
                try start([index])
            }
        case .setClock, .passMonth: return .unavailable
        }
        return .done()
    }
}
