import Foundation
import Harness
import Telemetry
import Testing

/// Three nodes that know the model of one metric, and a receiver.
struct WatchedFlock {
    static let secret = "s3cret"
    private static let limit = Duration.seconds(90)

    let flock: FlockProcess
    let receiver: AlertReceiver
    let folder: TemporaryFolder

    init(more: [String] = []) async throws {
        folder = try TemporaryFolder()
        receiver = try await AlertReceiver()
        flock = try FlockProcess(
            3, folder: folder,
            moreArguments: ["--webhook", receiver.url, "--webhook-secret", Self.secret] + more)
    }

    func begin(devices: Int) throws {
        try flock.startAll()
        let now = Instant(microseconds: Int64(Date().timeIntervalSince1970 * 1e6))
        for device in 0..<devices {
            let messages = (0..<300).map { second in
                let time = now.advanced(byMicroseconds: Int64(second - 302) * 1_000_000)
                return #"{"device_id":"d\#(device)","timestamp":"\#(time)","#
                    + #""metrics":[{"type":"t","value":\#(20 + (second * 7 + device) % 5)}]}"#
            }
            try post("[\(messages.joined(separator: ","))]", to: 0)
        }
        // A model trained on one node takes a moment to reach the other owners. Their devices stay in
        // `learning` until then, so keep sending readings.
        try wait("every node's model") {
            try report(0..<devices, 20, to: 0)
            return flock.running.allSatisfy { node in
                let latest = try? node.get("/latest?all=true&result=normal")
                return (latest?.text.components(separatedBy: "device_id").count ?? 0) == devices + 1
            }
        }
    }

    func post(_ body: String, to index: Int) throws {
        let node = try #require(flock.nodes[index])
        let answer = try send("POST", "/data", to: node, body)
        #expect(answer.status == 202, "\(answer.text)")
    }

    /// Posts one current reading for each device.
    func report(_ devices: some Sequence<Int>, _ value: Double, to index: Int) throws {
        let messages = devices.map { #"{"device_id":"d\#($0)","metrics":[{"type":"t","value":\#(value)}]}"# }
        try post("[\(messages.joined(separator: ","))]", to: index)
    }

    func send(_ method: String, _ path: String, to node: NodeProcess, _ body: String) throws
        -> HTTPConnection.Answer
    {
        try HTTPConnection(port: node.port, at: node.place.network).ask(
            method, path, headers: [("Content-Type", "application/json")], body: Array(body.utf8))
    }

    func wait(_ what: String, _ isSo: () throws -> Bool) throws {
        let deadline = Deadline(in: Self.limit)
        while try !isSo() {
            let ids = receiver.requests.map(\.id)
            guard !deadline.isPast else { throw HarnessError("not \(what); the receiver got \(ids)") }
            flock.running.first?.process.nap(50)
        }
    }

    /// Waits until exactly one node reports being the alert sender, and returns its index.
    func sender() throws -> Int {
        var found: [Int] = []
        try wait("one sender") {
            found = flock.nodes.indices.filter { index in
                (try? flock.nodes[index]?.metric("starling_alerts_sender")) == 1
            }
            return found.count == 1
        }
        return found[0]
    }

    func received(_ device: String, _ event: String, kind: String = "anomaly") -> [AlertReceiver.Request] {
        receiver.requests.filter {
            $0.object["device_id"] as? String == device && $0.object["event"] as? String == event
                && $0.object["kind"] as? String == kind
        }
    }
}
