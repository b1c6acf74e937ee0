package import Formats
import ServiceLifecycle
import Synchronization
import Telemetry

/// Sends recorded readings. It encodes the next batch while the server takes the current one.
package final class Replay: Service {
    private let batches: ReplayBatches
    private let readingsCount: Int
    private let isImport: Bool
    private let servers: [ServerAddress]
    private let seed: UInt64
    private let sender: HTTPReadingSender
    private let clock: any FleetClock
    private let ledger: FleetLedger
    private let end = Mutex<(distinctCount: Int, failure: String?)>((0, nil))

    /// - Parameter isImport: Marks the readings as history, and gives up when retries cannot help.
    package init(
        _ batches: ReplayBatches, readingsCount: Int, isImport: Bool, servers: [ServerAddress], seed: UInt64,
        sender: HTTPReadingSender, clock: any FleetClock, ledger: FleetLedger
    ) {
        precondition(!servers.isEmpty, "a replay without a server")
        self.batches = batches
        self.readingsCount = readingsCount
        self.isImport = isImport
        self.servers = servers
        self.seed = seed
        self.sender = sender
        self.clock = clock
        self.ledger = ledger
    }

    package var distinctCount: Int { end.withLock { $0.distinctCount } }
    /// Why an import gave up.
    package var failure: String? { end.withLock { $0.failure } }

    package func run() async throws {
        let rotation = ServerRotation(serversCount: servers.count, home: 0, backoff: .usual, seed: seed)
        var core = ReplaySender(readingsCount: readingsCount, rotation: rotation, start: clock.now(), givesUp: isImport)
        var batches = batches
        var next = try batches.next()
        var reported = FleetCounts()
        while true {
            let step = core.step(now: clock.now())
            ledger.add(core.counts - reported)
            reported = core.counts
            switch step {
            case .giveUp(let reason): return end.withLock { $0.failure = reason }
            case .needBatch:
                guard let batch = next.take() else { return }
                core.load(batch)
                end.withLock { $0.distinctCount = batches.distinctCount }
            case .wait(let moment):
                guard await clock.pause(until: moment) else { return }
            case .send(let server, let body, let readings):
                if Task.isShuttingDownGracefully || Task.isCancelled { return }
                let url = servers[server].data + (isImport ? "?history=true" : "")
                async let answer = sender.exchange(body, contentType: MessageBody.ndjson, url: url, readings: readings)
                if next == nil { next = try batches.next() }
                let reply = await answer
                core.answered(reply, now: clock.now())
                if core.failure == nil, reply.retry?.rejectedBefore != 0 {
                    ledger.note(reply.outcome, of: servers[server])
                }
            }
        }
    }
}
