import Harness
import Testing

/// The steps with one node that most program tests take.
enum Nodes {
    /// A node that has not ended this long after a signal hangs.
    static let stopLimit = Duration.seconds(20)

    /// The program under test, and a folder for one node.
    static func place(in folder: TemporaryFolder, _ moreArguments: [String] = []) throws -> NodeProcess.Place {
        NodeProcess.Place(binary: try Programs.starling(), folder: folder, moreArguments: moreArguments)
    }

    /// Stops a node with SIGTERM, as a supervisor would, and expects a clean exit.
    static func stop(_ node: NodeProcess) throws {
        #expect(try node.process.terminate(within: stopLimit) == .code(0))
    }

    /// Sends batches over a few connections; every one must be accepted.
    static func post(_ traffic: Traffic, _ batches: Range<Int>, to node: NodeProcess) throws {
        let outcome = try BatchSender(port: node.port, connectionsCount: 4).run(
            Array(batches), bytes: traffic.request)
        #expect(outcome.answers.count == batches.count && outcome.answers.values.allSatisfy { $0.status == 202 })
    }

    /// Posts batches while the store is locked, so that they are accepted but not stored, then ends the node.
    static func postUnstored(
        _ traffic: Traffic, _ batches: Range<Int>, to node: NodeProcess, then end: NodeEnd
    ) throws {
        let holder = try Database(node.place.database)
        try holder.execute("BEGIN IMMEDIATE")
        try post(traffic, batches, to: node)
        #expect(try node.ledger().pending == batches.count * traffic.readingsPerBatch)
        try end.end(node)
        try holder.execute("ROLLBACK")
    }

    /// Waits until a node has stored all that it accepted.
    @discardableResult
    static func settled(_ node: NodeProcess) throws -> NodeLedger {
        let ledger = try node.waitForLedger { $0.pending == 0 }
        #expect(ledger.isClosed, "\(ledger)")
        return ledger
    }
}

/// How a node ends.
enum NodeEnd: CaseIterable, Sendable {
    case stopped, killed

    func end(_ node: NodeProcess) throws {
        switch self {
        case .stopped: try Nodes.stop(node)
        case .killed:
            node.process.kill()
            #expect(node.process.exit == .signal(9))
        }
    }
}
