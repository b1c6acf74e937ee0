import Foundation
import Harness

/// Compares a node with InfluxDB 1. Both get the same bytes of line protocol, and both sync before they answer.
enum PeerFigures {
    private static let fleetCount = 20_000
    private static let connectionsCount = 4
    private static let limit = Duration.seconds(300)

    private struct Run {
        let accepted: Double
        let stored: Double
        let megabytes: Double
    }

    static func measure(_ bench: Bench) throws -> [Figure] {
        let batches = bench.readings / Bodies.readingsPerBatch
        let bodies = Bodies(batches: batches, fleet: fleetCount)
        let requests = (0..<batches).map {
            HTTPConnection.request(
                "POST", "/write?db=\(Influx.database)&precision=u", headers: [], body: bodies.lines($0))
        }
        var (ours, theirs) = ([Run](), [Run]())
        _ = try bench.pairs("peers") {
            ours.append(try runNode(requests, bench))
            return 0
        } peer: {
            theirs.append(try runInflux(requests, bench))
            return 0
        }
        func pairs(_ part: (Run) -> Double) -> [(Double, Double)] { zip(ours, theirs).map { (part($0), part($1)) } }
        return [
            Figure("peers.accepted", unit: "readings/s", better: .more, pairs(\.accepted)),
            Figure("peers.stored", unit: "readings/s", better: .more, pairs(\.stored)),
            Figure("peers.memory", unit: "MB", better: .less, pairs(\.megabytes)),
        ]
    }

    private static func runNode(_ requests: [[UInt8]], _ bench: Bench) throws -> Run {
        let total = requests.count * Bodies.readingsPerBatch
        let node = try bench.startNode(in: try bench.makeFolder(), database: try bench.makeDatabase())
        let accepting = try Stopwatch.seconds { try send(requests, to: node.port) }
        let storing = try Stopwatch.seconds {
            let ledger = try node.waitForLedger(within: limit) { $0.pending == 0 }
            guard ledger.stored == total else {
                throw HarnessError("\(total) readings were sent, the ledger is \(ledger)")
            }
        }
        let megabytes = try ProcessUse(node.process).peakMegabytes
        _ = try node.process.terminate(within: .seconds(10))
        return Run(
            accepted: Double(total) / accepting, stored: Double(total) / (accepting + storing), megabytes: megabytes)
    }

    /// InfluxDB can be queried for a point as soon as it has answered, so both rates are the same.
    private static func runInflux(_ requests: [[UInt8]], _ bench: Bench) throws -> Run {
        let total = requests.count * Bodies.readingsPerBatch
        let influx = try Influx(in: try bench.makeFolder())
        let rate = Double(total) / (try Stopwatch.seconds { try send(requests, to: influx.port) })
        let megabytes = try ProcessUse(influx.process).peakMegabytes
        let counted = try influx.query("SELECT count(value) FROM \(Bodies.metric)")
        guard counted.contains(",\(total)]]") else {
            throw HarnessError("\(total) readings were sent, InfluxDB has \(counted)")
        }
        return Run(accepted: rate, stored: rate, megabytes: megabytes)
    }

    private static func send(_ requests: [[UInt8]], to port: UInt16) throws {
        try BatchSender(port: port, connectionsCount: connectionsCount).deliver(requests, expecting: 204)
    }
}

/// A private InfluxDB 1 with its default settings, under which it syncs its log before each answer.
private final class Influx {
    static let database = "bench"
    let port: UInt16
    let process: ChildProcess
    private let folder: TemporaryFolder

    private static let startLimit = Duration.seconds(30)

    init(in folder: TemporaryFolder) throws {
        guard let program = Programs.find("influxd") else {
            throw HarnessError("no influxd in PATH: apt-get install influxdb")
        }
        self.folder = folder
        port = try LoopbackPort.free()
        let configuration = """
            reporting-enabled = false
            reporting-disabled = true
            bind-address = "127.0.0.1:\(try LoopbackPort.free())"
            [meta]
            dir = "\(folder.file("meta"))"
            [data]
            dir = "\(folder.file("data"))"
            wal-dir = "\(folder.file("wal"))"
            wal-fsync-delay = "0s"
            [monitor]
            store-enabled = false
            [http]
            bind-address = "127.0.0.1:\(port)"
            log-enabled = false
            """
        let file = try folder.write(configuration, to: "influxdb.conf")
        process = try ChildProcess(program, ["run", "-config", file], output: folder.file("out"))
        let deadline = Deadline(in: Self.startLimit)
        while (try? query("CREATE DATABASE \(Self.database)")) == nil {
            guard process.isRunning, !deadline.isPast else {
                let said = FileManager.default.contents(atPath: folder.file("out")) ?? Data()
                throw HarnessError("influxd did not start: " + String(decoding: said, as: UTF8.self))
            }
            process.nap(20)
        }
    }

    func query(_ statement: String) throws -> String {
        let path = "/query?db=\(Self.database)&q=" + statement.replacing(" ", with: "+")
        return try HTTPConnection(port: port).ask("POST", path).text
    }

    deinit { process.kill() }
}
