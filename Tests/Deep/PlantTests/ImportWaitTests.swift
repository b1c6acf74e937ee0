import Foundation
import Harness
import Testing

@testable import ProgramKit

extension Serial {
    @Suite(.tags(.waits), .timeLimit(.minutes(2))) struct ImportWaitTests {
        /// A replay starts later and is the clock: it gives up on two answers while the import waits for one.
        @Test func anImportWaitsForANodeThatHoldsItsAnswer() async throws {
            let folder = try TemporaryFolder()
            let file = try folder.write("timestamp,value\n1700000000,1\n1700000060,2\n", to: "d.csv")
            // The import first asks for the retention and the device, and announces itself.
            let node = try await AlertReceiver(
                Array(repeating: .status(404), count: 3) + Array(repeating: .hang, count: 9))
            func count(_ path: String) -> Int { node.requests.count { $0.path == path } }
            let deadline = Deadline(in: .seconds(100))
            var children: [ChildProcess] = []
            defer { for child in children { child.kill() } }
            for (command, path, tries) in [
                (["import"], "/data?history=true", 1), (["simulate", "--replay"], "/data", 3),
            ] {
                let arguments = command + [file, "--type", "t", "--server", "127.0.0.1:\(node.port)"]
                children.append(try ChildProcess(Programs.starling(), arguments, output: folder.file(command[0])))
                while count(path) < tries {
                    try #require(children[0].wait(.milliseconds(100)) == nil && !deadline.isPast)
                }
            }
            #expect(count("/data?history=true") == 1)
            #expect(children[0].wait(.zero) == nil)
            await node.close()
        }
    }
}
