import Foundation
import Harness
import Telemetry
import Testing

/// A node with default settings and a receiver, as a plant runs it. Devices upload their history.
final class Plant {
    struct Alarm: Decodable {
        struct Range: Decodable { let low, high: Double }

        let id, cause, what, priority, state, deviceId, start, reason: String
        let end: String?
        let devices, times: Int
        let value: Double
        let usual: [Range]
        let usualNow: Range?
        let members: [String]?
    }

    struct Episode: Decodable {
        let kind, deviceId, start, reason, model: String
        let end, alarmId: String?
    }

    static let (minute, hour, day) = (60, 3_600, 86_400)

    private(set) var node: NodeProcess
    let receiver: AlertReceiver
    /// The Unix time of second 0 in histories. Unless they end now, it is a midnight, so runs repeat from day to day.
    let origin: Int
    private var random = SeededGenerator(seed: 1)
    private var trained: Set<String> = []

    init(isLive: Bool = false) async throws {
        receiver = try await AlertReceiver()
        let now = Int(Date().timeIntervalSince1970)
        origin = isLive ? now : (now / Self.day - 1) * Self.day
        node = try NodeProcess.ready(
            at: Nodes.place(in: TemporaryFolder(), ["--webhook", receiver.url, "--time-zone", "UTC"]))
        try waitForLiveFeed()
    }

    /// The alert sender sees backdated readings only through the live feed, which starts shortly after the node is
    /// ready.
    private func waitForLiveFeed() throws {
        try ask("PUT", "/limits/probe", #"{"type":"probe","high":0,"for":"0s"}"#)
        var second = origin - Self.day
        try wait("the live feed") {
            second += Self.minute
            try ask(
                "POST", "/data", #"{"device_id":"probe","timestamp":\#(second),"metrics":[{"type":"probe","value":1}]}"#
            )
            return !messages(of: "probe").isEmpty
        }
        try #require(try ask("DELETE", "/devices/probe", "") == 204)
    }

    func restart(killing: Bool = false) throws {
        if killing { node.process.kill() } else { try Nodes.stop(node) }
        node = try NodeProcess.ready(at: node.place)
    }

    /// Random noise between −1 and 1, mostly near 0.
    func noise() -> Double { random.drawUnit() + random.drawUnit() - 1 }

    func second(_ text: String?) -> Int? {
        text.flatMap { Instant(rfc3339: $0) }.map { Int($0.microseconds / 1_000_000) - origin }
    }

    @discardableResult
    func ask(_ method: String, _ path: String, _ body: String = "{}") throws -> Int {
        try HTTPConnection(port: node.port).ask(
            method, path, headers: [("Content-Type", "application/json")], body: Array(body.utf8)
        ).status
    }

    func upload(_ device: String, _ span: Range<Int>, every step: Int, type: String = "t", _ value: (Int) -> Double)
        throws
    {
        try upload(device, span, every: step, types: [type]) { [value($0)] }
    }

    /// Uploads a history and waits until it is stored. A new metric is trained after its first readings, as in real
    /// time.
    func upload(_ device: String, _ span: Range<Int>, every step: Int, types: [String], _ values: (Int) -> [Double])
        throws
    {
        var seconds = Array(stride(from: span.lowerBound, to: span.upperBound, by: step))[...]
        while !seconds.isEmpty {
            let isFirst = trained.insert(types[0]).inserted
            let part = seconds.prefix(isFirst ? 256 : 5_000)
            seconds = seconds.dropFirst(part.count)
            let messages = part.map { second in
                let metrics = zip(types, values(second)).map {
                    #"{"type":"\#($0)","value":\#(($1 * 100).rounded() / 100)}"#
                }
                return
                    #"{"device_id":"\#(device)","timestamp":\#(origin + second),"metrics":[\#(metrics.joined(separator: ","))]}"#
            }
            try #require(try ask("POST", "/data", "[\(messages.joined(separator: ","))]") == 202)
            for type in types where isFirst {
                try wait("a model of \(type)") { try node.get("/models/\(type)").status == 200 }
            }
            _ = try node.waitForLedger { $0.pending == 0 }
        }
    }

    private func list<Item: Decodable>(_ path: String) throws -> [Item] {
        let decoder = JSONDecoder()
        decoder.keyDecodingStrategy = .convertFromSnakeCase
        return try decoder.decode([Item].self, from: Data(try node.get(path).body))
    }

    func alarms(of device: String? = nil) throws -> [Alarm] {
        try list("/alarms?state=open,acknowledged,shelved,unseen,ended" + (device.map { "&device_id=\($0)" } ?? ""))
    }

    /// Lists episodes. Every alarm has one, and they are visible as soon as their readings are stored.
    func episodes(of device: String? = nil, from start: Int = .min) throws -> [Episode] {
        let all: [Episode] = try list("/anomalies?limit=1000" + (device.map { "&device_id=\($0)" } ?? ""))
        return all.filter { second($0.start) ?? .max >= start }
    }

    /// Waits until the device has exactly one alarm and it satisfies `isWanted`.
    @discardableResult
    func onlyAlarm(of device: String, _ isWanted: (Alarm) -> Bool) throws -> Alarm {
        var found: [Alarm] = []
        try wait("the alarm of \(device)") {
            found = try alarms(of: device)
            return found.count == 1 && isWanted(found[0])
        }
        return found[0]
    }

    func messages(of device: String) -> [String] {
        receiver.requests.map(\.object).filter { $0["device_id"] as? String == device }.compactMap {
            $0["event"] as? String
        }
    }

    func wait(_ what: String, within limit: Duration = .seconds(60), _ isSo: () throws -> Bool) throws {
        let deadline = Deadline(in: limit)
        while try !isSo() {
            guard !deadline.isPast else { throw HarnessError("not there: \(what); the alarms are \(try alarms())") }
            node.process.nap(100)
        }
    }
}
