import Foundation
import Harness

/// Measures what large fleets cost: memory, `/latest` after a change, and the growth of both with the number of series.
enum FleetFigures {
    private static let connectionsCount = 4
    private static let limit = Duration.seconds(600)
    /// Long enough for a node to drop its cached verdicts and to return the memory.
    private static let restMilliseconds: Int32 = 42_000
    /// Readings sent before waiting for the store, so that no node is overloaded.
    private static let roundBatches = 200

    // MARK: Memory and /latest

    static func fleet(_ bench: Bench) throws -> [Figure] {
        var (busy, resting, small, large) = ([Double](), [Double](), [Double](), [Double]())
        for run in 1...bench.runs {
            Report.note("fleet: \(run) of \(bench.runs)")
            try withNode(of: 20_000, readings: bench.readings, bench) {
                busy.append(try ProcessUse($0.process).peakMegabytes)
            }
            try withNode(of: 10_000, readings: 100_000, bench) {
                small.append(try latestAfterChange($0, questions: 200))
            }
            try withNode(of: 100_000, readings: 300_000, bench) { node in
                node.process.nap(restMilliseconds)
                resting.append(try ProcessUse(node.process).residentMegabytes)
                large.append(try latestAfterChange(node, questions: 101))
            }
        }
        return [
            Figure("fleet.20000.memory.peak", unit: "MB", better: .less, busy.map { ($0, 150) }),
            Figure("fleet.100000.memory.rest", unit: "MB", better: .less, resting.map { ($0, 250) }),
            Figure("fleet.10000.latest.p99", unit: "ms", better: .less, small.map { ($0, 15) }),
            Figure("fleet.100000.latest.p99", unit: "ms", better: .less, large.map { ($0, 100) }),
        ]
    }

    private static func withNode(of fleet: Int, readings: Int, _ bench: Bench, _ body: (NodeProcess) throws -> Void)
        throws
    {
        let node = try bench.startNode(in: try bench.makeFolder(), database: try bench.makeDatabase())
        let batches = readings / Bodies.readingsPerBatch
        let requests = (0..<batches).map(Bodies(batches: batches, fleet: fleet).request)
        try BatchSender(port: node.port, connectionsCount: connectionsCount).deliver(requests)
        _ = try node.waitForLedger(within: limit) { $0.pending == 0 }
        try body(node)
        _ = try node.process.terminate(within: .seconds(10))
    }

    /// Changes one device before each request, and waits until the node shows the change.
    /// - Returns: The 99th percentile in milliseconds, by the nearest rank.
    private static func latestAfterChange(_ node: NodeProcess, questions: Int) throws -> Double {
        let connection = try HTTPConnection(port: node.port)
        var tags: Set<String> = []
        let times = try (0..<questions).map { number in
            let device = Bodies.device(number * 37)
            let line = "\(Bodies.metric),device=\(device) value=-\(number + 1)"
            _ = try connection.ask("POST", "/write", body: line.utf8)
            let deadline = Deadline(in: limit)
            while try !connection.ask("GET", "/latest?device_id=\(device)").text.contains("\"value\":-\(number + 1),") {
                guard !deadline.isPast else { throw HarnessError("/latest does not show \(line)") }
            }
            return try Stopwatch.seconds { tags.insert(try connection.ask("GET", "/latest").headers["etag"] ?? "") }
                * 1_000
        }
        guard tags.count == questions else { throw HarnessError("/latest gave \(tags.count) different answers") }
        return times.sorted()[(questions * 99 + 99) / 100 - 1]
    }

    // MARK: Growth

    /// Each figure's limit is that of 10,000 series, so a ratio of 1 means that the cost grows with the work.
    static func growth(_ bench: Bench) throws -> [Figure] {
        try [1, 3].flatMap { nodes in
            let fleets = [1_000, 10_000, 100_000, 1_000_000]
            let costs = try fleets.map { try cost(of: $0, on: nodes, bench) }
            return zip(fleets, costs).flatMap { fleet, cost in
                let name = "growth.\(nodes).\(fleet)."
                return [
                    Figure(
                        name + "processor", unit: "us/reading", better: .less, [(cost.processor, costs[1].processor)]),
                    Figure(name + "memory", unit: "kB/series", better: .less, [(cost.memory, costs[1].memory)]),
                    Figure(name + "disk", unit: "bytes/reading", better: .less, [(cost.disk, costs[1].disk)]),
                ]
            }
        }
    }

    /// Measures the readings that follow each series' first, which creates its rows. Memory is what the nodes have gained.
    private static func cost(
        of fleet: Int, on nodes: Int, _ bench: Bench
    ) throws -> (processor: Double, memory: Double, disk: Double) {
        Report.note("growth: \(fleet) series on \(nodes) nodes")
        let flock = try FlockProcess(
            networks: .init(repeating: .loopback, count: nodes), folder: try bench.makeFolder(),
            binary: try bench.starling(),
            moreArguments: ["--series-max", "none"])
        try flock.startAll()
        func total(_ part: (ProcessUse) -> Double) throws -> Double {
            try flock.running.reduce(0) { $0 + part(try ProcessUse($1.process)) }
        }
        let (first, more) = (fleet / Bodies.readingsPerBatch, max(fleet, bench.readings) / Bodies.readingsPerBatch)
        let bodies = Bodies(batches: first + more, fleet: fleet)
        /// - Returns: The processor seconds that the nodes spent.
        func send(_ batches: Range<Int>) throws -> Double {
            let before = try total(\.processorSeconds)
            for start in stride(from: batches.lowerBound, to: batches.upperBound, by: roundBatches) {
                let round = start..<min(start + roundBatches, batches.upperBound)
                for (index, node) in flock.running.enumerated() {
                    let share = round.filter { $0 % nodes == index }.map(bodies.request)
                    try BatchSender(port: node.port, connectionsCount: connectionsCount).deliver(share)
                }
                _ = try flock.settledLedgers(within: limit)
            }
            return try total(\.processorSeconds) - before
        }
        let idle = try total(\.residentMegabytes)
        _ = try send(0..<first)
        let seconds = try send(first..<first + more)
        let memory = try total(\.residentMegabytes) - idle
        for index in flock.nodes.indices { flock.kill(index) }
        let bytes = try BareSQLite.bytesOfReadings(in: flock.places[0].database)
        return (
            seconds * 1e6 / Double(more * Bodies.readingsPerBatch), memory * 1e3 / Double(fleet),
            bytes / Double((first + more) * Bodies.readingsPerBatch)
        )
    }
}
