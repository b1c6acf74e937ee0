import Foundation
import Harness
import Testing

@testable import ProgramKit

extension Serial {
    /// Tests the pruner's leader election on real Redis and PostgreSQL while processes are killed or frozen.
    @Suite(.tags(.waits), .timeLimit(.minutes(8)), .needs(.postgres, .redis))
    struct LeaderTests {
        private static func median(_ seconds: [Double]) -> Double { seconds.sorted()[seconds.count / 2] }

        private static func measure(_ body: () throws -> Void) rethrows -> Double {
            let start = ContinuousClock.now
            try body()
            return (ContinuousClock.now - start) / .seconds(1)
        }

        /// Kills and restarts the leader ten times, then stops it gracefully five times.
        @Test func anotherLeadsAndEveryPeriodHasOneRun() throws {
            let period = 2.0
            let pruned = try PrunedFlock(5, ["--prune-every", "2s", "--inactive-after", "5s"])
            try pruned.start()
            var leader = try pruned.leader()
            var runs = RunWatch(pruned)
            var waits: [Double] = []
            for _ in 0..<10 {
                let index = pruned.index(leader.name)
                let (name, token) = leader
                pruned.flock.kill(index)
                waits.append(
                    try Self.measure {
                        leader = try pruned.leader {
                            runs.note($0) && $0.leader != name && $0.fencing_token ?? 0 > token
                        }
                    })
                try pruned.flock.start([index])
            }
            var handOvers: [Double] = []
            for _ in 0..<5 {
                let index = pruned.index(leader.name)
                let (name, token) = leader
                let node = try #require(pruned.flock.nodes[index])
                let others = pruned.flock.running.filter { $0 !== node }
                node.process.send(SIGTERM)
                handOvers.append(
                    try Self.measure {
                        leader = try pruned.leader(among: others) {
                            runs.note($0) && $0.leader != name && $0.fencing_token ?? 0 > token
                        }
                    })
                _ = try pruned.flock.stop(index)
                try pruned.flock.start([index])
            }
            // No period has two runs.
            let pauses = runs.pauses
            #expect(pauses.count > 10)
            #expect(pauses.allSatisfy { $0 >= period - 0.001 }, "\(pauses)")
            #expect(try pruned.tokensInOrder() == pruned.tokensInOrder().sorted())
            // Every node reports the same leader.
            let seen = try Set(pruned.flock.running.map { try $0.pruner().leader })
            #expect(seen == [leader.name])
            print("a new leader after \(waits.sorted()), after a leave \(handOvers.sorted())")
            print("the median pause between runs: \(Self.median(pauses)) s")
        }

        /// The lease would outlast the test, so another node can lead only if the leader gives it back.
        @Test func aLeaderThatStopsGivesItsLeaseBack() throws {
            let pruned = try PrunedFlock(2, ["--lease-ttl", "1h"])
            try pruned.flock.begin(0, knowing: [])
            let first = try pruned.leader()
            #expect(try pruned.flock.stop(0) == .code(0))
            try pruned.flock.begin(1, knowing: [])
            #expect(try pruned.leader { $0.leader == "n1" }.token > first.token)
        }

        /// Redis is killed, restarts empty, and freezes for longer than a lease. Pruning pauses, everything else
        /// continues, and each outage is logged at most once.
        @Test func aKeeperThatFailsStopsThePrunerAndNothingElse() throws {
            let pruned = try PrunedFlock(3, ["--prune-every", "1s", "--inactive-after", "3s"])
            try pruned.start()
            let first = try pruned.leader()
            pruned.redis.kill()
            try pruned.wait("no node leads") {
                try pruned.flock.running.allSatisfy { try $0.pruner().leader == nil }
            }
            let (before, lastRun) = (pruned.devices.sent, try pruned.flock.running[0].pruner().last_run)
            try pruned.wait("devices go on") { pruned.devices.sent > before + 100 }
            for node in pruned.flock.running {
                #expect(try node.get("/readyz").status == 200)
                #expect(try node.get("/latest").text.ranges(of: "device_id").count == 20)
                #expect(try node.pruner().last_run == lastRun)
            }
            try pruned.redis.start()
            let second = try pruned.leader { $0.fencing_token ?? 0 > first.token }
            pruned.redis.pause()
            try pruned.wait("no node leads") {
                try pruned.flock.running.allSatisfy { try $0.pruner().leader == nil }
            }
            pruned.redis.resume()
            let third = try pruned.leader { $0.fencing_token ?? 0 > second.token }
            #expect(third.token > second.token)
            // Empty Redis under a running leader, which notices at its next renewal.
            pruned.redis.kill()
            try pruned.redis.start()
            _ = try pruned.leader { $0.fencing_token ?? 0 > third.token }
            for node in pruned.flock.running {
                let told = node.log.ranges(of: "the pruner's lease backend does not answer").count
                #expect((1...3).contains(told), "\(told) lines for three failures")
            }
        }

        /// Collects the start times of pruning runs as nodes report them.
        private struct RunWatch {
            private let pruned: PrunedFlock
            private var times: Set<Double> = []

            init(_ pruned: PrunedFlock) { self.pruned = pruned }

            /// - Returns: always true, so that the call can be part of a condition.
            mutating func note(_ seen: NodeProcess.Pruner) -> Bool {
                if let text = seen.last_run, let time = Self.seconds(text) { times.insert(time) }
                return true
            }

            var pauses: [Double] {
                let sorted = times.sorted()
                return zip(sorted.dropFirst(), sorted).map { $0 - $1 }
            }

            private static func seconds(_ text: String) -> Double? {
                let strategy = Date.ISO8601FormatStyle(includingFractionalSeconds: true)
                return (try? strategy.parse(text))?.timeIntervalSince1970
            }
        }
    }
}
