import Core
import Foundation
import Logging
import Ports
import Transport

/// Nodes in one process, each with a UDP socket of its own on loopback.
final class RealFlock {
    enum Failure: Error, CustomStringConvertible {
        case badKey
        case notConverged(String)

        var description: String {
            switch self {
            case .badKey: "the generated cluster key is invalid"
            case .notConverged(let what): "\(what): the cluster did not converge, so measuring stopped"
            }
        }
    }

    private struct Place {
        let node: RealNode
        let task: Task<Void, Never>
    }

    /// The convergence polling interval. Results are too high by at most this much.
    static let look = Duration.milliseconds(10)
    /// The timeout for the cluster to converge again, in seconds.
    static let restLimit = 60.0

    let network = RealNetwork()
    private let keys: KeyRing
    private let logger = Logger(label: "cluster") { _ in SwiftLogNoOpLogHandler() }
    private var places: [String: Place] = [:]
    private var startsCount: UInt64 = 0
    let names: [String]

    init(_ count: Int) throws {
        names = (0..<count).map { "n\($0)" }
        let key = Data((0..<KeyRing.keyBytes).map { _ in UInt8.random(in: .min ... .max) }).base64EncodedString()
        guard let keys = KeyRing(base64: [key]) else { throw Failure.badKey }
        self.keys = keys
    }

    /// The running nodes, in the order of `names`.
    var nodes: [RealNode] { names.compactMap { places[$0]?.node } }

    func node(_ name: String) -> RealNode? { places[name]?.node }

    // MARK: Starting and stopping

    /// Binds all sockets before any node sends, as if all machines were already up.
    func start(_ starting: [String], seeds given: [MemberAddress]? = nil) async throws {
        var made: [(RealNode, Bool)] = []
        var seeds = given ?? nodes.prefix(2).map(\.address)
        for name in starting {
            let transport = GossipTransport(.init(host: "127.0.0.1", port: 0), keys: keys, logger: logger)
            let address = try await transport.start()
            startsCount += 1
            let isFirst = seeds.isEmpty
            let node = RealNode(
                name: name, address: address, transport: transport, seeds: seeds, seed: startsCount, network: network)
            if isFirst { seeds = [address] }
            made.append((node, isFirst))
        }
        for (node, _) in made {
            places[node.name] = Place(node: node, task: Task(name: node.name) { await node.run() })
        }
    }

    /// Stops nodes without announcing a leave.
    func kill(_ names: [String]) async {
        let gone = names.compactMap { places.removeValue(forKey: $0) }
        for place in gone {
            place.task.cancel()
            await place.node.transport.close()
        }
        for place in gone { await place.task.value }
    }

    func stop() async { await kill(names) }

    // MARK: Waiting

    /// - Returns: the seconds until `isDone` held, or nil on timeout.
    func seconds(
        since start: ContinuousClock.Instant, limit: Double, until isDone: ([RealNode]) -> Bool
    ) async -> Double? {
        let nodes = nodes
        while true {
            if isDone(nodes) { return Stopwatch.seconds(since: start) }
            guard Stopwatch.seconds(since: start) < limit else { return nil }
            try? await Task.sleep(for: Self.look)
        }
    }

    /// Whether all nodes have the same membership table and it lists all of them.
    static func isWhole(_ nodes: [RealNode]) -> Bool {
        guard let digest = nodes.first?.look(\.digest) else { return true }
        return nodes.allSatisfy { $0.look { $0.presentCount == nodes.count && $0.digest == digest } }
    }

    /// Waits for convergence before and after a pause, so that one run does not affect the next.
    func rest(_ pause: Duration = .seconds(2)) async throws {
        guard await seconds(since: .now, limit: Self.restLimit, until: Self.isWhole) != nil else {
            throw Failure.notConverged(state())
        }
        try? await Task.sleep(for: pause)
        guard await seconds(since: .now, limit: Self.restLimit, until: Self.isWhole) != nil else {
            throw Failure.notConverged(state())
        }
    }

    func state() -> String {
        let views = nodes.map(\.view)
        let present = Set(views.map(\.presentCount)).sorted()
        return "\(nodes.count) nodes see \(present) members in \(Set(views.map(\.digest)).count) tables"
    }

    /// Diagnostic counters that help to explain unexpected results.
    func remarks() -> String {
        let counts = nodes.compactMap { $0.look(\.counts) }
        func sum(_ path: KeyPath<MembershipCore.Counts, Int>) -> Int { counts.map { $0[keyPath: path] }.reduce(0, +) }
        let refused = nodes.map { $0.transport.counts.refused.values.reduce(0, +) }.reduce(0, +)
        let dropped = nodes.map { $0.transport.counts.messagesDropped }.reduce(0, +)
        return "suspicions \(sum(\.suspicions)), refutations \(sum(\.refutations)), standstills \(sum(\.standstills)), "
            + "malformed \(sum(\.malformed)), refused datagrams \(refused), dropped messages \(dropped)"
    }
}
