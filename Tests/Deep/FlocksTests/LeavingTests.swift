import Harness
import Testing

@testable import ProgramKit

extension Serial {
    /// Tests scaling down with one copy while the store is blocked. The cluster's ledger must account for the leaving
    /// node's readings.
    @Suite(.tags(.waits), .timeLimit(.minutes(3))) struct LeavingTests {
        private static let traffic = Traffic(batches: 30, of: 100, devices: 50)

        private static func waitForLedgers(
            _ what: String, of flock: FlockProcess, _ isWanted: (FlockProcess.View) -> Bool
        ) throws {
            let deadline = Deadline(in: .seconds(30))
            while true {
                let views = try flock.running.map { try FlockProcess.view(of: $0, all: true) }
                if views.allSatisfy(isWanted) { return }
                guard !deadline.isPast else { throw HarnessError("not \(what): \(views)") }
                flock.running.first?.process.nap(50)
            }
        }

        /// Sums a ledger field over current and departed nodes.
        private static func sum(_ view: FlockProcess.View, _ part: (NodeLedger) -> Int) -> Int {
            [view.ledger_all, view.ledger_gone].compactMap { $0.map(part) }.reduce(0, +)
        }

        @Test func whatALeaverHoldsIsKnownToTheOthers() throws {
            let folder = try TemporaryFolder()
            let flock = try FlockProcess(3, folder: folder, moreArguments: ["--copies", "1"])
            try flock.startAll()
            let leaver = try #require(flock.nodes[2])
            try Nodes.post(Self.traffic, 0..<10, to: leaver)
            _ = try flock.settledLedgers()
            let holder = try Database(flock.places[0].database)
            try holder.execute("BEGIN IMMEDIATE")
            try Nodes.post(Self.traffic, 10..<30, to: leaver)
            #expect(try flock.stop(2) == .code(0))
            // Check while the store is locked, and again after it is released.
            for end in ["", "ROLLBACK"] {
                if !end.isEmpty { try holder.execute(end) }
                try Self.waitForLedgers("2,000 orphaned and nothing lost", of: flock) { view in
                    view.ledger.orphaned == 2_000 && view.ledger_all?.orphaned == 2_000
                        && Self.sum(view, \.accepted) == 3_000 && Self.sum(view, \.stored) == 1_000
                        && view.ledger_gone?.isClosed == true
                }
            }
            // The store must record it too, for nodes that start after the notified ones are gone.
            let deadline = Deadline(in: .seconds(30))
            while try holder.int("SELECT SUM(accepted - position) FROM checkpoints") != 2_000 {
                guard !deadline.isPast else { throw HarnessError("the store is not told") }
                flock.running.first?.process.nap(50)
            }
            try flock.start([2])
            try Self.waitForLedgers("all stored", of: flock) { view in
                view.ledger.orphaned == 0 && Self.sum(view, \.stored) == 3_000 && Self.sum(view, \.accepted) == 3_000
            }
        }
    }
}
