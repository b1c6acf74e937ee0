import Harness
import Testing

/// Black-box tests of the real binary as a process, driven by clients, disk faults and signals.
///
/// They block their threads, so within one process they run serially. `cluster/test` gives each suite a process of its
/// own, and runs them side by side as their tags allow.
@Suite(.serialized) struct ProgramTests {
    /// The program under test, and a folder for one node.
    static func place(in folder: TemporaryFolder, _ moreArguments: [String] = []) throws -> NodeProcess.Place {
        NodeProcess.Place(binary: try Programs.starling(), folder: folder, moreArguments: moreArguments)
    }

    /// Stops a node with SIGTERM, as a supervisor would, and expects a clean exit.
    static func stop(_ node: NodeProcess) throws {
        #expect(try node.process.terminate(within: .seconds(20)) == .code(0))
    }
}
