import Foundation
import Harness

/// Measures a node's goodput and latency under a load far beyond its capacity.
enum OverloadFigures {
    private static let connections = 2_500
    /// The connections used to measure peak throughput. More would only add queueing.
    private static let peakConnections = 256
    private static let requestsCount = 2_000
    private static let readingsPerRequest = 50
    private static let factor = 3.0
    private static let seconds = 60
    private static let limitMilliseconds = 200.0

    /// Offers three times the peak throughput for a minute, and reports goodput relative to the peak and latency.
    static func measure(_ bench: Bench) throws -> [Figure] {
        let folder = try bench.makeFolder()
        let node = try SiegeFigures.node(in: folder, bench)
        let requests = (0..<requestsCount).map(request)
        // Measure the peak over the same duration, with enough closed-loop clients to saturate the node.
        let most = try OpenLoopLoad(port: node.port, connections: peakConnections, requests: requests)
            .run(rate: 100_000, seconds: seconds)
        let calm = try processorSeconds(of: node)
        let peak = Double(most.accepted) / Double(seconds)
        _ = try node.waitForLedger(within: .seconds(300)) { $0.pending == 0 }
        let before = try processorSeconds(of: node)
        let outcome = try OpenLoopLoad(port: node.port, connections: connections, requests: requests).run(
            rate: peak * factor, seconds: seconds)
        let busy = try processorSeconds(of: node)
        let goodput = Double(outcome.accepted) / Double(seconds)
        Report.note(
            "overload: \(Int(peak)) requests/s at best; offered \(Int(peak * factor)): \(Int(goodput)) taken, "
                + "\(outcome.refused) refused, \(outcome.notOffered) found no connection, \(outcome.wrong) answered wrong; "
                + "p99 \(Int(outcome.p99)) ms, \(Int(try MemoryFigures.residentMegabytes(node))) MB; "
                + "the node's processor: \(calm) s for its best, \(busy - before) s in the overload")
        _ = try node.process.terminate(within: .seconds(120))
        return [
            Figure("overload.goodput", unit: "requests/s", better: .more, [(goodput, peak)]),
            Figure("overload.p99", unit: "ms", better: .less, [(outcome.p99, limitMilliseconds)]),
        ]
    }

    /// The node's CPU time. It is reported because the client competes for the same machine.
    private static func processorSeconds(of node: NodeProcess) throws -> Int {
        let stat = try String(contentsOfFile: "/proc/\(node.process.pid)/stat", encoding: .utf8)
        let words = stat[(stat.lastIndex(of: ")") ?? stat.startIndex)...].split(separator: " ")
        guard words.count > 13, let user = Int(words[12]), let system = Int(words[13]) else {
            throw HarnessError("/proc/…/stat: \(stat)")
        }
        return (user + system) / sysconf(Int32(_SC_CLK_TCK))
    }

    private static func request(_ number: Int) -> [UInt8] {
        var lines = ""
        for reading in 0..<readingsPerRequest {
            lines +=
                #"{"device_id":"load-\#((number * 50 + reading) % 2_000)","metrics":[{"type":"t","value":\#(number)}]}"#
            lines += "\n"
        }
        return HTTPConnection.request(
            "POST", "/data", headers: [("Content-Type", "application/x-ndjson")], body: Array(lines.utf8))
    }
}
