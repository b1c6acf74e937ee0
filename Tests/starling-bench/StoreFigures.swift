import Harness
import Telemetry

/// Times batches of 1,000 readings over HTTP until the ledger shows them all stored. The baseline is bare SQLite, or
/// one connection that copies the same rows into the same table on the same server.
enum StoreFigures {
    private static let connectionsCount = 4
    /// Readings per transaction, as a node makes them under load (`IngestLimits.commitReadingsMax`).
    private static let readingsPerTransaction = 20_000
    /// The same for a node whose store is behind.
    private static let readingsPerLargeTransaction = 96_000
    private static let limit = Duration.seconds(120)

    /// The size of the large fleet, whose devices take turns to send one reading each.
    private static let fleetCount = 20_000

    static func measure(_ bench: Bench) throws -> [Figure] {
        try measure(bench, "store.batch", fleet: Bodies.devicesCount)
            + measure(bench, "store.fleet", fleet: Self.fleetCount)
    }

    private static func measure(_ bench: Bench, _ name: String, fleet: Int) throws -> [Figure] {
        let batches = bench.readings / Bodies.readingsPerBatch
        let bodies = Bodies(batches: batches, fleet: fleet)
        let requests = (0..<batches).map(bodies.request)
        let rows = (0..<batches).flatMap { batch in
            bodies.devices(batch).map { device in
                BareRow(
                    series: Int64(device + 1), time: bodies.time(batch).microseconds,
                    value: Bodies.value(device, batch))
            }
        }
        func inOrder(_ size: Int) -> [BareRow] {
            stride(from: 0, to: rows.count, by: size).flatMap { start in
                rows[start...].prefix(size).sorted { ($0.series, $0.time) < ($1.series, $1.time) }
            }
        }
        let (sortedRows, largeRows) = (inOrder(readingsPerTransaction), inOrder(readingsPerLargeTransaction))
        var sorted: [Double] = []
        var large: [Double] = []
        var client: [Double] = []
        let pairs = try bench.pairs(name) {
            let folder = try bench.makeFolder()
            let database = try bench.makeDatabase()
            return try readingsPerSecond(storing: requests, by: try bench.startNode(in: folder, database: database))
        } peer: {
            client.append(try readingsPerSecond(offering: requests))
            sorted.append(try bareReadingsPerSecond(sortedRows, bench))
            large.append(try bareReadingsPerSecond(largeRows, bench, perTransaction: readingsPerLargeTransaction))
            return try bareReadingsPerSecond(rows, bench)
        }
        return [
            Figure(name, unit: "readings/s", better: .more, pairs),
            // This baseline has each transaction's rows sorted by key, as the node sorts them before writing.
            Figure(
                name + ".sorted", unit: "readings/s", better: .more,
                zip(pairs, sorted).map { ($0.ours, $1) }),
            Figure(name + ".sorted.large", unit: "readings/s", better: .more, zip(pairs, large).map { ($0.ours, $1) }),
            // The client's throughput against a server that only reads, to show that it is not the bottleneck.
            Figure(
                name + ".client", unit: "readings/s", better: .more,
                zip(pairs, client).map { ($0.ours, $1) }),
        ]
    }

    private static func readingsPerSecond(storing requests: [[UInt8]], by node: NodeProcess) throws -> Double {
        let total = requests.count * Bodies.readingsPerBatch
        let seconds = try Stopwatch.seconds {
            try send(requests, to: node.port)
            let ledger = try node.waitForLedger(within: limit) { $0.pending == 0 }
            guard ledger.stored == total, ledger.accepted == total else {
                throw HarnessError("\(total) readings were sent, the ledger is \(ledger)")
            }
        }
        _ = try node.process.terminate(within: .seconds(10))
        return Double(total) / seconds
    }

    private static func readingsPerSecond(offering requests: [[UInt8]]) throws -> Double {
        let nginx = try Nginx()
        let seconds = try Stopwatch.seconds { try send(requests, to: nginx.port) }
        return Double(requests.count * Bodies.readingsPerBatch) / seconds
    }

    private static func send(_ requests: [[UInt8]], to port: UInt16) throws {
        try BatchSender(port: port, connectionsCount: connectionsCount).deliver(requests)
    }

    /// Measures the baseline. A node is started first to create the real schema.
    private static func bareReadingsPerSecond(
        _ rows: [BareRow], _ bench: Bench, perTransaction: Int = readingsPerTransaction
    ) throws -> Double {
        let folder = try bench.makeFolder()
        let database = try bench.makeDatabase()
        let node = try bench.startNode(in: folder, database: database)
        _ = try node.process.terminate(within: .seconds(10))
        if let database {
            return Double(rows.count) / (try database.copy(rows, rowsPerTransaction: perTransaction))
        }
        let bare = try BareSQLite(path: folder.file("bare.db"), tableOf: node.place.database)
        return Double(rows.count) / (try bare.insert(rows, rowsPerTransaction: perTransaction))
    }
}
