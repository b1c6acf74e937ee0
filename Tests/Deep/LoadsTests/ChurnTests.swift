import Foundation
import Harness
import Testing

@testable import ProgramKit

extension Serial {
    /// Tests membership changes on five nodes while a background thread sends a steady 20,000 readings per second.
    @Suite(.timeLimit(.minutes(30))) struct ChurnTests {
        enum Change: String, CaseIterable { case join, leave, kill }

        /// One round of each change in the suite; `STARLING_ROUNDS=20` for more.
        static var rounds: Int {
            ProcessInfo.processInfo.environment["STARLING_ROUNDS"].flatMap { Int($0) } ?? 1
        }

        @Test(arguments: Change.allCases) func nothingIsLostOrDoubledWhileNodesChange(_ change: Change) throws {
            let folder = try TemporaryFolder()
            let flock = try FlockProcess(6, folder: folder)
            try flock.start(0..<5)
            try flock.waitUntilAllSee(alive: 5)
            let pump = Pump(Traffic(batches: 200_000, of: 500, devices: 1_000), readingsPerSecond: 20_000)
            pump.turn(to: flock.running)
            pump.start()
            try pump.wait(forMoreBatches: 40)
            for round in 0..<Self.rounds {
                let index = round % 5
                switch change {
                case .join:
                    try flock.start([5])
                    pump.turn(to: flock.running)
                    try flock.waitUntilAllSee(alive: 6)
                    try pump.wait(forMoreBatches: 40)
                    pump.turn(to: Array(flock.running.dropLast()))
                    #expect(try flock.stop(5) == .code(0))
                case .leave:
                    pump.turn(to: flock.running.filter { $0.place.name != "n\(index)" })
                    #expect(try flock.stop(index) == .code(0))
                    try pump.wait(forMoreBatches: 40)
                    try flock.start([index])
                case .kill:
                    flock.kill(index)
                    pump.turn(to: flock.running)
                    try flock.waitUntilAllSee(alive: 4)
                    try pump.wait(forMoreBatches: 40)
                    try flock.start([index])
                }
                pump.turn(to: flock.running)
                try flock.waitUntilAllSee(alive: 5)
            }
            let sent = try pump.finish()
            let ledgers = try flock.settledLedgers()
            #expect(ledgers.allSatisfy { $0.isClosed && $0.orphaned == 0 && $0.damaged == 0 })
            for index in flock.nodes.indices { _ = try flock.stop(index) }
            #expect(try Database(flock.places[0].database).keys() == pump.traffic.keys(of: sent))
        }
    }
}
