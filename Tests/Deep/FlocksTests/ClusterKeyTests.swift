import Foundation
import Harness
import Testing

@testable import ProgramKit

extension Serial {
    /// Tests real nodes whose cluster keys differ, permanently or during key rotation.
    @Suite(.tags(.waits), .timeLimit(.minutes(5))) struct ClusterKeyTests {
        private static let old = Data(repeating: 1, count: 32).base64EncodedString()
        private static let new = Data(repeating: 2, count: 32).base64EncodedString()
        /// Longer than the join timeout, after which a node continues alone.
        private static let patience = Duration.seconds(13)

        private static func give(_ keys: [String], to index: Int, of flock: FlockProcess) {
            flock.configure(index) { $0.environment["STARLING_CLUSTER_KEY"] = keys.joined(separator: ",") }
        }

        private static func expectReady(_ nodes: [NodeProcess]) throws {
            for node in nodes { #expect(try node.get("/readyz").status == 200, "\(node.place.name)") }
        }

        /// - Parameter known: the seeds of nodes 0 and 1. Unless node 2 is among them, they never contact it first.
        @Test(arguments: [[0, 1], [0, 1, 2]]) func aNodeWithAnotherKeyDoesNotGetReadyAlone(_ known: [Int]) throws {
            let folder = try TemporaryFolder()
            let flock = try FlockProcess(3, folder: folder)
            for index in 0..<3 { Self.give([index == 2 ? Self.new : Self.old], to: index, of: flock) }
            for index in 0..<2 { try flock.begin(index, knowing: known.filter { $0 != index }) }
            for node in flock.running { guard try node.waitUntilReady() else { throw node.failure } }
            try flock.begin(2)
            let stray = try #require(flock.nodes[2])
            var told = ""
            let listening = Deadline(in: NodeProcess.readyLimit)
            while !told.contains("another cluster key") {
                guard !listening.isPast else { throw HarnessError("it does not say why it waits: \(told)") }
                told = (try? stray.get("/readyz").text) ?? ""
                stray.process.nap(50)
            }
            let end = Deadline(in: Self.patience)
            while !end.isPast {
                #expect(try stray.get("/readyz").status == 503)
                try Self.expectReady([0, 1].compactMap { flock.nodes[$0] })
                stray.process.nap(200)
            }
            #expect(stray.log.contains("has another cluster key") && !stray.log.contains(Self.new))
            #expect(try stray.get("/livez").status == 200, "a restart would not help")

            _ = try flock.stop(2)
            Self.give([Self.old], to: 2, of: flock)
            try flock.start([2])
            try flock.waitUntilAllSee(alive: 3)
        }

        /// The three steps of docs/operate/security.md.
        @Test func whileTheKeyIsReplacedAllStayReady() throws {
            let folder = try TemporaryFolder()
            let flock = try FlockProcess(3, folder: folder)
            for index in 0..<3 { Self.give([Self.old], to: index, of: flock) }
            try flock.startAll()
            for keys in [[Self.old, Self.new], [Self.new, Self.old], [Self.new]] {
                for index in (0..<3).reversed() {
                    #expect(try flock.stop(index) == .code(0))
                    try Self.expectReady(flock.running)
                    Self.give(keys, to: index, of: flock)
                    try flock.start([index])
                    try flock.waitUntilAllSee(alive: 3)
                    try Self.expectReady(flock.running)
                }
            }
            #expect(flock.running.allSatisfy { !$0.log.contains("another cluster key") })
        }
    }
}
