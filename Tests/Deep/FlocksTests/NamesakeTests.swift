import Foundation
import Harness
import Testing

@testable import ProgramKit

extension Serial {
    /// Tests a cloned machine, whose node has the name of a running one.
    @Suite(.tags(.waits), .timeLimit(.minutes(3))) struct NamesakeTests {
        @Test(arguments: ["n0", "n1"]) func theNewcomerExitsAndSaysWhy(_ name: String) throws {
            let folder = try TemporaryFolder()
            let flock = try FlockProcess(2, folder: folder)
            try flock.startAll()
            var place = try Nodes.place(in: try TemporaryFolder(), ["--join", flock.address(0)])
            (place.name, place.database) = (name, flock.places[0].database)
            place.owners.append(folder)
            let clone = try NodeProcess(at: place)
            #expect(clone.process.wait(.seconds(60)) == .code(1))
            #expect(clone.log.contains("is already named \(name)"))
            for node in flock.running { #expect(try node.get("/readyz").status == 200) }
            for index in 0..<2 { _ = try flock.stop(index) }
        }
    }
}
