import MQTTCore
import Telemetry

/// An edge node with two devices, which records its true state. No two values are equal. Times are in seconds.
struct SimulatedEdge {
    struct Truth {
        let series: String
        let from: Int
        var until = Int.max / 2
    }

    struct Sent {
        let message: MQTTMessage
        /// The place among all messages of the edge node.
        let number: Int
        let seq: UInt8?
        let at: Int
        let values: [Int]
        let clockLead: Int
        /// The aliases of the series in the message. An edge node that sends names has fixed numbers here.
        let aliases: [String: Int]

        var device: String { "g/e/\(message.topic.suffix(1))" }
        var isBirth: Bool { message.topic.contains("BIRTH") }
        var isOfSession: Bool { message.topic.contains("/N") }
    }

    static let start = 1_797_628_800
    static let devices = ["a", "b"]
    /// The last is a template with the member `rpm`.
    private static let metrics = ["level", "door", "leak", "motor"]

    var now = 0
    var clockLead = 0
    var outbox: [Sent] = []
    private(set) var isAlive = false
    /// By their values.
    private(set) var truths: [Truth] = []
    private(set) var present: [String: Int] = [:]
    private let usesAliases: Bool
    private var random: SeededGenerator
    private var aliases: [String: [Int]] = [:]
    private var (seq, session, count): (UInt8, UInt64, Int) = (0, 0, 0)

    init(seed: UInt64, usesAliases: Bool) { (random, self.usesAliases) = (SeededGenerator(seed: seed), usesAliases) }

    private func field(_ number: UInt64, _ value: Int?) -> [UInt8] {
        SparkplugTests.field(number, value.map { UInt64($0) })
    }
    private func field(_ number: UInt64, _ parts: [[UInt8]]) -> [UInt8] {
        SparkplugTests.field(number, bytes: Array(parts.joined()))
    }
    private func name(_ text: String) -> [UInt8] { field(1, [Array(text.utf8)]) }
    private func stamp(age: Int) -> Int { (Self.start + now + clockLead - age) * 1_000 + outbox.count }
    private func series(_ device: String, _ index: Int) -> String {
        "g/e/\(device) \(Self.metrics[index])" + (index == 3 ? "/rpm" : "")
    }

    private mutating func send(_ topic: String, _ metrics: [[UInt8]], values: [Int] = [], aliases: [String: Int] = [:])
    {
        let own = topic == "NDEATH/e" ? nil : exchange(&seq, with: seq &+ 1)
        let payload = field(1, stamp(age: 0)) + Array(metrics.joined()) + field(3, own.map { Int($0) })
        count += 1
        outbox.append(
            Sent(
                message: MQTTMessage("spBv1.0/g/" + topic, payload), number: count, seq: own, at: now, values: values,
                clockLead: clockLead, aliases: aliases))
    }

    private mutating func end(_ series: String) {
        if let old = present.removeValue(forKey: series) { truths[old].until = now }
    }

    private func numbers(_ device: String, _ indices: some Sequence<Int>) -> [String: Int] {
        indices.reduce(into: [:]) { $0[series(device, $1)] = usesAliases ? aliases[device]?[$1] : $1 }
    }

    private func head(_ device: String, _ index: Int, isBirth: Bool) -> [UInt8] {
        (isBirth || !usesAliases ? name(Self.metrics[index]) : [])
            + field(2, usesAliases ? aliases[device]?[index] : nil)
    }

    private mutating func newValue(_ device: String, _ index: Int, isBirth: Bool) -> [UInt8] {
        let own = series(device, index)
        end(own)
        present[own] = truths.count
        let value = field(4, isBirth ? 4 : nil) + field(11, truths.count)
        truths.append(Truth(series: own, from: now))
        // A metric's time is that of its scan, or that of a controller with a clock of its own.
        let age = [0, 0, 1, 2, 900][random.draw(below: 5)]
        let body = index == 3 ? field(18, [field(2, [name("rpm"), value])]) : value
        return field(2, [head(device, index, isBirth: isBirth), field(3, stamp(age: age)), body])
    }

    private var bdSeq: [UInt8] { field(2, [name("bdSeq"), field(4, 4), field(11, Int(session))]) }

    mutating func sendBirths() {
        (isAlive, seq) = (true, 0)
        send("NBIRTH/e", [bdSeq])
        for device in Self.devices { sendBirth(of: device) }
    }

    /// Each birth gives the aliases to other metrics.
    mutating func sendBirth(of device: String) {
        aliases[device] = [1, 2, 3, 4].shuffled(using: &random)
        let first = truths.count
        let metrics = Self.metrics.indices.map { newValue(device, $0, isBirth: true) }
        send(
            "DBIRTH/e/" + device, metrics, values: Array(first..<truths.count),
            aliases: numbers(device, Self.metrics.indices))
    }

    mutating func change() {
        let (device, index) = (Self.devices[random.draw(below: 2)], max(0, random.draw(below: 12) - 8))
        guard index == 3, random.draw(below: 2) == 0 else {
            let metric = newValue(device, index, isBirth: false)
            return send("DDATA/e/" + device, [metric], values: [truths.count - 1], aliases: numbers(device, [index]))
        }
        end(series(device, index))
        let stale = field(9, [name("Quality"), field(2, [field(3, 500)])])
        send(
            "DDATA/e/" + device, [field(2, [head(device, index, isBirth: false), stale])],
            aliases: numbers(device, [index]))
    }

    /// Sends births, and then changes until `seq` is the given one again.
    mutating func startAgain(upTo next: UInt8) {
        sendBirths()
        while seq != next { change() }
    }

    mutating func die() {
        for series in Array(present.keys) { end(series) }
        send("NDEATH/e", [bdSeq])
        (isAlive, session) = (false, session + 1)
    }
}
