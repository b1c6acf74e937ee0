import Foundation
import Harness
import Testing

@testable import ProgramKit

extension Serial {
    /// Tests a rolling upgrade under load from the previous release, and the way back.
    @Suite(.timeLimit(.minutes(10)), .needs(.formerProgram))
    struct RollingUpgradeTests {
        enum Way: String, CaseIterable { case forth, back }

        @Test(arguments: Way.allCases)
        func nodeByNodeNothingIsLostAndEverythingIsSeen(way: Way) throws {
            let (this, former) = (try Programs.starling(), try #require(Inputs.formerProgram))
            let versions = way == .forth ? (former, this) : (this, former)
            let folder = try TemporaryFolder()
            let flock = try FlockProcess(3, folder: folder)
            for index in 0..<3 { flock.useBinary(versions.0, at: index) }
            try flock.startAll()
            let pump = Pump(Traffic(batches: 200_000, of: 100, devices: 200), readingsPerSecond: 2_000)
            pump.turn(to: flock.running)
            pump.start()
            try pump.wait(forMoreBatches: 30)
            var longest = Duration.zero
            for index in 0..<3 {
                pump.turn(to: flock.running.filter { $0.place.name != "n\(index)" })
                #expect(try flock.stop(index) == .code(0))
                longest = max(longest, try Self.partialTime(of: flock, until: pump, moreBatches: 20))
                try Self.expectLeft("n\(index)", flock)
                flock.useBinary(versions.1, at: index)
                try flock.start([index])
                pump.turn(to: flock.running)
                try flock.waitUntilAllSee(alive: 3)
                longest = max(longest, try Self.partialTime(of: flock, until: pump, moreBatches: 20))
            }
            print("rolling \(way): /latest was partial for \(longest) at most")
            let sent = try pump.finish()
            let ledgers = try flock.settledLedgers()
            #expect(ledgers.allSatisfy { $0.isClosed && $0.orphaned == 0 && $0.damaged == 0 })
            for node in flock.running {
                #expect(try node.get("/latest?all=true").text.components(separatedBy: #""device_id""#).count == 201)
            }
            for index in 0..<3 { _ = try flock.stop(index) }
            #expect(try Database(flock.places[0].database).keys() == pump.traffic.keys(of: sent))
        }

        /// A node that leaves says so. The others therefore need not find it dead before they answer for its devices.
        private static func expectLeft(_ name: String, _ flock: FlockProcess) throws {
            try flock.wait("\(name) has left") { views in
                views.allSatisfy { view in view.members.contains { $0.name == name && $0.status == "left" } }
            }
        }

        /// Waits under load until every node's `/latest` is whole, and returns the longest period in which one was not.
        private static func partialTime(
            of flock: FlockProcess, until pump: Pump, moreBatches count: Int
        ) throws -> Duration {
            let clock = ContinuousClock()
            var began: [String: ContinuousClock.Instant] = [:]
            var longest = Duration.zero
            let wanted = pump.acceptedCount + count
            let deadline = Deadline(in: .seconds(60))
            while pump.acceptedCount < wanted || !began.isEmpty {
                try #require(!deadline.isPast, "still partial: \(began.keys.sorted()), or the load has stalled")
                for node in flock.running {
                    let name = node.place.name
                    let isWhole = try node.get("/latest?limit=1").headers["x-starling-partial"] == nil
                    let now = clock.now
                    if let start = began[name] { longest = max(longest, now - start) }
                    began[name] = isWhole ? nil : (began[name] ?? now)
                }
            }
            return longest
        }
    }
}
