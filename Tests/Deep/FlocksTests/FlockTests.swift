import Foundation
import Harness
import Telemetry
import Testing

@testable import ProgramKit

extension Serial {
    /// Tests the cluster's guarantees on one machine while nodes join, leave and crash.
    @Suite(.timeLimit(.minutes(5))) struct FlockTests {

        /// An owner's devices do not fit in one message, so they are fetched in pages.
        @Test func aLargeFleetIsShownWhole() throws {
            let name = String(repeating: "a-long-name-of-a-device-", count: 4)
            let folder = try TemporaryFolder()
            let flock = try FlockProcess(3, folder: folder)
            try flock.startAll()
            var load = Load(Traffic(batches: 45, of: 1_000, devices: 45_000, named: name))
            try load.send(45, to: flock)
            try load.sendRest(to: flock)
            _ = try flock.settledLedgers()
            for node in flock.running {
                for (query, count) in [("/latest?all=true", 45_000), ("/latest?all=true&limit=40000", 40_000)] {
                    let latest = try Self.latest(query, counting: count, of: node)
                    #expect(zip(latest, latest.dropFirst()).allSatisfy { $0.device_id < $1.device_id })
                }
            }
        }

        /// Retries until the response is complete. A slow peer's devices are omitted or taken from the store.
        private static func latest(_ path: String, counting count: Int, of node: NodeProcess) throws -> [Device] {
            let deadline = Deadline(in: .seconds(120))
            while true {
                let answer = try node.get(path)
                let latest = try JSONDecoder().decode([Device].self, from: Data(answer.body))
                if answer.headers["x-starling-partial"] == nil, latest.count == count { return latest }
                guard !deadline.isPast else { throw HarnessError("\(path): \(latest.count), \(answer.headers)") }
            }
        }

        struct Device: Decodable { let device_id: String }

        @Test(arguments: [1, 2, 3] as [UInt64])
        func nodesComeLeaveAndDieUnderLoadAndNothingIsLostOrDoubled(seed: UInt64) throws {
            var random = SeededGenerator(seed: seed)
            let folder = try TemporaryFolder()
            let flock = try FlockProcess(4, folder: folder)
            try flock.start([0, 1, 2])
            try flock.waitUntilAllSee(alive: 3)
            var load = Load(Traffic(batches: 200, of: 100, devices: 50))
            try load.send(20, to: flock)
            try flock.start([3])
            try load.send(20, to: flock)
            let leaver = random.draw(below: 4)
            #expect(try flock.stop(leaver) == .code(0))
            try load.send(40, to: flock)
            let victim = (leaver + 1 + random.draw(below: 3)) % 4
            flock.kill(victim)
            try load.send(40, to: flock)
            try flock.start([victim])
            try load.send(40, to: flock)
            try flock.start([leaver])
            try load.send(40, to: flock)
            try load.sendRest(to: flock)
            try flock.waitUntilAllSee(alive: 4)
            try load.expectEverythingOnce(in: flock)
        }

        @Test func aNodeThatIsKilledAndStartedAtOnceIsNoticedAndServesAgain() throws {
            let folder = try TemporaryFolder()
            let flock = try FlockProcess(3, folder: folder)
            try flock.startAll()
            let before = try #require(
                try FlockProcess.view(of: flock.running[0]).members.first { $0.name == "n2" }?.incarnation)
            flock.kill(2)
            try flock.start([2])
            try flock.wait("a later life of n2 on one ring", within: .seconds(20)) { views in
                Set(views.map(\.ring.digest)).count == 1
                    && views.allSatisfy { view in
                        view.alive.count == 3 && view.members.contains { $0.name == "n2" && $0.incarnation > before }
                    }
            }
            var load = Load(Traffic(batches: 12, of: 100, devices: 60))
            try load.send(12, to: flock)
            try load.sendRest(to: flock)
            try load.expectEverythingOnce(in: flock)
        }

        @Test func aKilledNodesShareIsServedByTheOthers() throws {
            let folder = try TemporaryFolder()
            let flock = try FlockProcess(3, folder: folder)
            try flock.startAll()
            var load = Load(Traffic(batches: 12, of: 100, devices: 60))
            try load.send(6, to: flock)
            _ = try flock.settledLedgers()
            flock.kill(1)
            try flock.wait("n1 dead, its slots with the others", within: .seconds(20)) { views in
                views.allSatisfy { $0.alive == ["n0", "n2"] } && Set(views.map(\.ring.digest)).count == 1
            }
            try load.send(6, to: flock)
            try load.sendRest(to: flock)
            _ = try flock.settledLedgers()
            for node in flock.running {
                let latest = try JSONDecoder().decode([Device].self, from: Data(node.get("/latest?all=true").body))
                #expect(latest.count == 60)
            }
            // Restart the killed node, whose log holds any readings that it had not stored.
            try flock.start([1])
            try flock.waitUntilAllSee(alive: 3)
            try load.expectEverythingOnce(in: flock)
        }
    }
}
