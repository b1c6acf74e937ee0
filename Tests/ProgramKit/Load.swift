import Harness
import Testing

/// Sends batches round-robin to the running nodes and records which were accepted, to retry the rest later.
struct Load {
    let traffic: Traffic
    var accepted: Set<Int> = []
    var next = 0

    init(_ traffic: Traffic) {
        self.traffic = traffic
    }

    /// Spreads the next `count` batches over all running nodes.
    mutating func send(_ count: Int, to flock: FlockProcess) throws {
        let batches = Array(next..<min(next + count, traffic.batchesCount))
        next += batches.count
        try send(batches, to: flock)
    }

    private mutating func send(_ batches: [Int], to flock: FlockProcess) throws {
        let nodes = flock.running
        guard !nodes.isEmpty else { return }
        for (turn, node) in nodes.enumerated() {
            let share = batches.enumerated().filter { $0.offset % nodes.count == turn }.map(\.element)
            let outcome = try? BatchSender(port: node.port, at: node.place.network, connectionsCount: 2).run(
                share, bytes: traffic.request)
            for (batch, answer) in outcome?.answers ?? [:] where answer.status == 202 { accepted.insert(batch) }
        }
    }

    /// Retries until every batch sent so far is accepted.
    mutating func sendRest(to flock: FlockProcess) throws {
        let deadline = Deadline(in: .seconds(60))
        while true {
            let rest = (0..<next).filter { !accepted.contains($0) }
            if rest.isEmpty { return }
            guard !deadline.isPast else { throw HarnessError("batches \(rest) are not accepted") }
            try send(rest, to: flock)
        }
    }

    /// Stops all nodes and compares the store with the readings sent.
    func expectEverythingOnce(in flock: FlockProcess) throws {
        let ledgers = try flock.settledLedgers()
        #expect(ledgers.allSatisfy { $0.isClosed })
        #expect(ledgers.allSatisfy { $0.orphaned == 0 && $0.damaged == 0 && $0.discarded == 0 })
        for index in flock.nodes.indices { _ = try flock.stop(index) }
        #expect(
            try Database(flock.places[0].database).keys() == traffic.keys(of: Array(0..<next)))
    }
}
