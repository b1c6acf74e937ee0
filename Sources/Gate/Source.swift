package import Formats
package import Logging
package import Ports
import ServiceLifecycle
import Synchronization
package import Telemetry

/// A way in that fetches its readings, such as one connection to a broker (docs/develop/developing.md).
package protocol Source: Sendable {
    /// Unique, and the same on all nodes. It decides which node owns the source.
    var name: String { get }

    /// The help texts of the source's own metrics, by their names.
    var metricsHelp: [String: String] { get }

    /// Runs on every node until a graceful shutdown, and fetches only while `host.holds` says so.
    func run(on host: SourceHost) async
}

/// What people have set up for sources on the page.
package protocol SourceSetup: Sendable {
    var modbusLinks: [ModbusEntry] { get }
}

/// What a node offers one source.
package struct SourceHost: Sendable {
    package let flock: FlockID
    package let node: any SourceNode
    package let store: any RecordStore
    package let sink: Sink
    package let logger: Logger
    package let setup: (any SourceSetup)?
    fileprivate let name: String
    fileprivate let board: SourceService.Board

    /// Whether this node may fetch what only it can reach.
    package var isAtWork: Bool { !Task.isShuttingDownGracefully && node.status.unreadiness == nil }

    /// Whether this node should fetch now; ask at least once a second. For a moment, two nodes may think so.
    /// - Parameter part: One of the source's connections, if each has a holder of its own.
    package func holds(_ part: String? = nil, reach: Reach) -> Bool {
        // A node that can take no readings, as with a full disk, lends the duty too.
        let reach = isAtWork ? reach : Reach(isFailing: true) { false }
        return node.sources.holds(part.map { "\(name)/\($0)" } ?? name, reach) && isAtWork
    }

    /// Sets the source's system alarm, or ends it with nil.
    package func report(_ trouble: Trouble?) { report(all: trouble.map { [$0] } ?? []) }

    package func report(all troubles: [Trouble]) { board.troubles.withLock { $0[name] = troubles } }

    /// Offers the values to the log, and lists those that are not stored.
    /// - Parameter sender: The address or protocol that `GET /rejected` shows.
    /// - Parameter isOrigin: Whether `sender` is also the origin of the devices' names.
    /// - Returns: The number of readings that are now durable; nil if the node has no room. Then try again later.
    package func deliver(_ values: PayloadValues, from sender: String, isOrigin: Bool = true) async -> Int? {
        if isOrigin { sink.namesakes.note(values.samples.map { $0.series.device }, from: sender) }
        let gate = sink.gate(of: .anonymous, rating: .eachMessage)
        defer { gate.release() }
        var writer = SampleWriter(receivedAt: node.receiptTime(), through: gate, stamp: node.receiptTime)
        writer.write(values)
        let outcome = await sink.deliver(writer.finish(), through: gate, from: sender)
        guard case .accepted(let readings) = outcome else { return nil }
        return readings
    }
}

/// Runs the sources of a node, and tells the node their troubles.
package struct SourceService: Service, TroubleSource {
    fileprivate final class Board: Sendable {
        let troubles = Mutex<[String: [Trouble]]>([:])
    }

    /// How often the service looks whether the node has learned its flock's id.
    private static let flockPeriod = Duration.milliseconds(100)

    private let sources: [any Source]
    private let node: any SourceNode
    private let store: any RecordStore
    private let sink: Sink
    private let setup: (any SourceSetup)?
    private let logger: Logger
    private let board = Board()

    package init(
        _ sources: [any Source], node: any SourceNode, store: any RecordStore, sink: Sink,
        setup: (any SourceSetup)? = nil,
        logger: Logger
    ) {
        self.setup = setup
        self.sources = sources
        self.node = node
        self.store = store
        self.sink = sink
        self.logger = logger
    }

    /// At a graceful shutdown, returns once all sources have.
    package func run() async throws {
        while node.sources.knownFlock == nil, !Task.isShuttingDownGracefully {
            try await Task.sleep(for: Self.flockPeriod)
        }
        guard let flock = node.sources.knownFlock else { return }
        await withDiscardingTaskGroup { group in
            for source in sources {
                let host = SourceHost(
                    flock: flock, node: node, store: store, sink: sink, logger: logger, setup: setup, name: source.name,
                    board: board)
                group.addTask { await source.run(on: host) }
            }
        }
    }

    /// Sources that report troubles with one key share an alarm.
    package func troubles(at _: Instant) -> [Trouble] {
        var keys: Set<Metric> = []
        return board.troubles.withLock { $0 }.sorted { $0.key < $1.key }.flatMap(\.value).filter {
            keys.insert($0.key).inserted
        }
    }
}
