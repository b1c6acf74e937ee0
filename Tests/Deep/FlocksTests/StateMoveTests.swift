import Harness
import Telemetry
import Testing

@testable import ProgramKit

extension Serial {
    /// Tests that a device's scoring state moves with it to a new owner.
    ///
    /// A new owner waits only briefly for the former one, and then takes the state from the store. Nodes come and go here
    /// only while the stored state is current, so the verdicts do not depend on which of the two a busy machine allows.
    @Suite(.timeLimit(.minutes(5))) struct StateMoveTests {
        /// Exactly the number of readings that train a first model. Any more would be scored or learned from depending
        /// on how fast training finishes.
        static let trainingReadings = 256
        static let traffic = Traffic(batches: 1 + 8, of: trainingReadings, devices: 64)

        static func send(_ batches: Range<Int>, to node: NodeProcess) throws {
            let connection = try HTTPConnection(port: node.port)
            for batch in batches {
                try connection.send(traffic.request(batch))
                #expect(try connection.readAnswer().status == 202)
            }
            _ = try node.waitForLedger { $0.pending == 0 }
            let lastRound = traffic.time(batches.upperBound * traffic.readingsPerBatch - traffic.devicesCount)
            let store = try Database(node.place.database)
            try node.expect("the owners save their state") {
                try store.int("SELECT count(*) FROM latest WHERE time >= \(lastRound.microseconds)")
                    == traffic.devicesCount
            }
        }

        static func join(_ indices: [Int], _ flock: FlockProcess) throws {
            try flock.start(indices)
            try flock.waitUntilAllSee(alive: flock.running.count)
            for node in indices.compactMap({ flock.nodes[$0] }) {
                try node.expect("state from a former owner") { try node.metric("starling_slots_pulled_total") ?? 0 > 0 }
            }
        }

        static func train(_ node: NodeProcess, _ database: String) throws {
            // Rows keep every digit of a score.
            try Database(database).execute("UPDATE layout SET keeps_rows = 1")
            try send(0..<1, to: node)
            try node.expect("the first model") { try node.metric("starling_models_trained_total") == 1 }
        }

        @Test func theNextReadingIsJudgedAsIfTheDeviceHadNeverMoved() throws {
            let alone = try TemporaryFolder()
            let place = try Nodes.place(in: alone)
            let control = try NodeProcess.ready(at: place)
            try Self.train(control, place.database)
            try Self.send(1..<9, to: control)
            try Nodes.stop(control)

            let folder = try TemporaryFolder()
            let flock = try FlockProcess(4, folder: folder)
            try flock.start([0])
            let origin = try #require(flock.nodes[0])
            try Self.train(origin, flock.places[0].database)
            try Self.send(1..<2, to: origin)
            try Self.join([1], flock)
            try Self.send(2..<4, to: origin)
            try Self.join([2, 3], flock)
            try Self.send(4..<5, to: origin)
            #expect(try flock.stop(1) == .code(0))
            try Self.send(5..<7, to: origin)
            try flock.start([1])
            #expect(try flock.stop(2) == .code(0))
            try Self.send(7..<9, to: origin)
            for index in flock.nodes.indices { _ = try flock.stop(index) }

            let moved = try Database(flock.places[0].database).verdicts()
            let still = try Database(place.database).verdicts()
            #expect(moved.count == Self.traffic.readingsCount)
            let different = still.filter { moved[$0.key] != $0.value }
            #expect(different.isEmpty, "\(different.count) of \(still.count): \(different.prefix(3))")
        }
    }
}
