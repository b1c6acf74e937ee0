import Foundation
import Harness
import Testing

@testable import ProgramKit

extension Serial {
    /// Tests a leader that freezes at critical moments for longer than its lease, then resumes.
    @Suite(.tags(.waits), .timeLimit(.minutes(5)), .needs(.postgres, .redis))
    struct FrozenLeaderTests {
        private static let arguments = [
            "--prune-every", "1s", "--inactive-after", "2s", "--delete-after", "4s",
        ]

        private struct Frozen {
            let node: NodeProcess
            let name: String
            let token: Int
        }

        private func freeze(_ pruned: PrunedFlock) throws -> Frozen {
            let leader = try pruned.leader()
            let node = try #require(pruned.node(leader.name))
            node.process.send(SIGSTOP)
            return Frozen(node: node, name: leader.name, token: leader.token)
        }

        /// - Returns: the seconds until another node leads.
        private func waitForAnother(_ pruned: PrunedFlock, than frozen: Frozen) throws -> Double {
            let others = pruned.flock.running.filter { $0 !== frozen.node }
            let start = ContinuousClock.now
            _ = try pruned.leader(among: others) { $0.leader != frozen.name && $0.fencing_token ?? 0 > frozen.token }
            return (ContinuousClock.now - start) / .seconds(1)
        }

        private func expectOrder(_ pruned: PrunedFlock) throws {
            let tokens = try pruned.tokensInOrder()
            #expect(!tokens.isEmpty && tokens == tokens.sorted(), "\(tokens)")
        }

        /// Freezes the leader between two pruning runs.
        @Test func beforeAndAfterATransaction() throws {
            let pruned = try PrunedFlock(3, Self.arguments)
            try pruned.start()
            var waits: [Double] = []
            for _ in 0..<3 {
                let frozen = try freeze(pruned)
                waits.append(try waitForAnother(pruned, than: frozen))
                frozen.node.process.send(SIGCONT)
                try pruned.wait("it leads no more") { try frozen.node.pruner().leader != frozen.name }
                #expect(frozen.node.log.contains("this node no longer leads the pruner"))
            }
            pruned.devices.silence([0])
            try pruned.wait("d0 is deleted") { try pruned.count("SELECT count(*) FROM devices WHERE name = 'd0'") == 0 }
            try expectOrder(pruned)
            print("a new leader after a frozen one: \(waits)")
        }

        /// The leader freezes while it holds the job's row lock and waits for a device's. That lock is then released,
        /// so the server executes the deletion but the leader cannot commit it.
        @Test func insideATransaction() throws {
            let pruned = try PrunedFlock(3, Self.arguments)
            try pruned.start()
            _ = try pruned.leader()
            try pruned.wait("d0 is stored") { try pruned.count("SELECT count(*) FROM devices WHERE name = 'd0'") == 1 }
            // This lock stops only the deletion, so the test can hold it before the device falls silent.
            let holder = try pruned.server.session(
                "BEGIN; SELECT 1 FROM devices WHERE name = 'd0' FOR KEY SHARE; SELECT pg_sleep(60); COMMIT",
                in: pruned.database)
            try pruned.wait("d0 is locked") {
                try pruned.count("SELECT count(*) FROM pg_stat_activity WHERE wait_event = 'PgSleep'") > 0
            }
            pruned.devices.silence([0])
            try pruned.wait("d0 is hidden") {
                try pruned.count("SELECT count(*) FROM devices WHERE name = 'd0' AND hidden") == 1
            }
            try pruned.wait("the leader waits inside its deletion") {
                try pruned.count(
                    """
                    SELECT count(*) FROM pg_stat_activity WHERE wait_event_type = 'Lock' AND query LIKE 'DELETE%'
                        AND application_name LIKE '%pruner%'
                    """) > 0
            }
            let frozen = try freeze(pruned)
            holder.kill()
            _ = try pruned.server.run(
                "SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE query LIKE '%pg_sleep(60)%' AND pid <> pg_backend_pid()",
                in: pruned.database)
            let wait = try waitForAnother(pruned, than: frozen)
            #expect(try pruned.count("SELECT count(*) FROM devices WHERE name = 'd0'") == 1)
            frozen.node.process.send(SIGCONT)
            try pruned.wait("it leads no more") { try frozen.node.pruner().leader != frozen.name }
            // The current leader deletes the device once all nodes have been back for a while.
            try pruned.wait("d0 is deleted") { try pruned.count("SELECT count(*) FROM devices WHERE name = 'd0'") == 0 }
            let deletions = try frozen.node.audit().filter { $0.decision == "delete" }
            #expect(deletions.map(\.device_id) == ["d0"])
            #expect(deletions.allSatisfy { $0.fencing_token ?? 0 > frozen.token })
            try expectOrder(pruned)
            print("a new leader after one that froze in a transaction: \(wait) s")
        }

        /// The leader freezes with a request in flight, which arrives after a new election. It is refused and logged.
        ///
        /// On a busy machine it may take several attempts for a run to begin while the proxy is paused.
        @Test func aLateRequestIsRefused() throws {
            for _ in 0..<4 {
                guard let refusal = try refusalOfALateRequest() else { continue }
                return print("the refusal: \(refusal)")
            }
            Issue.record("no request was on its way in any round")
        }

        /// - Returns: the refusal's log line, or nil if no request was in flight when the leader froze.
        private func refusalOfALateRequest() throws -> Substring? {
            let pruned = try PrunedFlock(2, ["--prune-every", "3s", "--inactive-after", "5s"])
            let line = try FaultyProxy(to: pruned.server.port) { nil }
            defer { line.end() }
            pruned.flock.useEndpoints(at: 0, store: pruned.server.address(pruned.database, port: line.port))
            try pruned.flock.start([0])
            _ = try pruned.leader { $0.leader == "n0" }
            try pruned.flock.start([1])
            try pruned.flock.waitUntilAllSee(alive: 2)
            pruned.devices.ports = [pruned.flock.running[1].port]
            pruned.devices.begin()
            let before = try pruned.flock.running[1].pruner().last_run
            try pruned.wait("a run") { try pruned.flock.running[1].pruner().last_run != before }
            let node = pruned.flock.running[0]
            // Let the current run finish, then hold the request that begins the next one.
            Self.pass(.seconds(1), node)
            line.hold()
            Self.pass(.seconds(3), node)
            let frozen = try freezeKnown(node, pruned)
            _ = try waitForAnother(pruned, than: frozen)
            line.letGo()
            node.process.send(SIGCONT)
            let deadline = Deadline(in: .seconds(20))
            while !node.log.contains("refused by the store") {
                guard !deadline.isPast else { return nil }
                node.process.nap(20)
            }
            // The audit may still be empty, depending on how fast the runs were.
            let tokens = try pruned.tokensInOrder()
            #expect(tokens == tokens.sorted(), "\(tokens)")
            return node.log.split(separator: "\n").last { $0.contains("refused by the store") }
        }

        private static func pass(_ time: Duration, _ node: NodeProcess) {
            let deadline = Deadline(in: time)
            while !deadline.isPast { node.process.nap(20) }
        }

        private func freezeKnown(_ node: NodeProcess, _ pruned: PrunedFlock) throws -> Frozen {
            let token = try pruned.count("SELECT token FROM jobs")
            node.process.send(SIGSTOP)
            return Frozen(node: node, name: node.place.name, token: token)
        }
    }
}
