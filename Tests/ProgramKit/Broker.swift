import Blocks
import Foundation
import Harness

/// A private mosquitto on a free port. It stops when this object is released.
final class Broker {
    let folder: TemporaryFolder
    let port: UInt16
    private let network: NetworkPlace
    private var child: ChildProcess?

    /// - Parameter settings: lines of mosquitto.conf that follow the listener's.
    init(_ settings: String = "allow_anonymous true", at network: NetworkPlace = .loopback) throws {
        self.network = network
        folder = try TemporaryFolder("starling-mosquitto")
        port = try LoopbackPort.free()
        _ = try folder.write(
            """
            \(geteuid() == 0 ? "user root" : "")
            max_queued_messages 100000
            persistence_location \(folder.path)/
            listener \(port) \(network.address)
            \(settings)

            """, to: "mosquitto.conf")
        try start()
    }

    var address: String { "mqtt://\(network.address):\(port)" }
    var log: String { (try? String(contentsOfFile: folder.file("log"), encoding: .utf8)) ?? "" }

    static func program(_ name: String) throws -> String {
        guard let path = Programs.find(name) else {
            throw HarnessError("no \(name): install mosquitto and mosquitto-clients")
        }
        return path
    }

    func start() throws {
        let starts = log.ranges(of: " running").count
        let command = network.prefix + [try Self.program("mosquitto"), "-c", folder.file("mosquitto.conf")]
        let child = try ChildProcess(command[0], Array(command.dropFirst()), output: folder.file("log"))
        self.child = child
        let deadline = Deadline(in: .seconds(30))
        while log.ranges(of: " running").count == starts {
            guard child.isRunning, !deadline.isPast else { throw HarnessError("mosquitto does not start: \(log)") }
            child.nap(10)
        }
    }

    /// With persistence, the broker saves its sessions first.
    func stop() throws { _ = try child?.terminate(within: .seconds(30)) }

    private func command(_ program: String, _ arguments: [String]) throws -> [String] {
        network.prefix + [try Self.program(program), "-h", network.address, "-p", "\(port)"] + arguments
    }

    @discardableResult
    func run(_ program: String, _ arguments: [String]) throws -> String {
        let command = try command(program, arguments)
        let result = try ChildProcess.run(command[0], Array(command.dropFirst()), limit: .seconds(150))
        guard result.exit == .code(0) else { throw HarnessError("\(command): \(result.errors)") }
        return result.output
    }

    func publish(_ topic: String, _ payload: String, _ options: String...) throws {
        try run("mosquitto_pub", ["-q", "1", "-t", topic, "-m", payload] + options)
    }

    /// Starts to publish each line as one message with QoS 1.
    func beginPublishing(_ lines: [String], to topic: String) throws -> ChildProcess {
        let file = try folder.write(lines.joined(separator: "\n") + "\n", to: "lines-\(UUID())")
        let command = try command("mosquitto_pub", ["-q", "1", "-t", topic, "-l"])
        return try ChildProcess("/bin/sh", ["-c", #"exec "$@" <"$0""#, file] + command, output: folder.file("pub.log"))
    }

    func publish(_ lines: [String], to topic: String) throws { try Self.finish(try beginPublishing(lines, to: topic)) }

    static func finish(_ publisher: ChildProcess) throws {
        guard publisher.wait(.seconds(120)) == .code(0) else { throw HarnessError("mosquitto_pub failed") }
    }
}

/// The answer of `GET /mqtt`.
struct BrokerView: Decodable {
    struct Reader: Decodable {
        struct Filter: Decodable { let filter, state: String }

        let node, state: String
        let `protocol`: String?
        let trouble: [String]
        let filters: [Filter]
        let counts: [String: Int]

        var isSubscribed: Bool { state == "connected" && filters.allSatisfy { $0.state != "pending" } }
    }

    struct Topic: Decodable { let topic, sample, reason: String }

    let readers: [Reader]
    let unmapped: [Topic]
}

extension NodeProcess {
    /// Long enough for the reader's longest pause.
    private static let patience = Duration.seconds(120)

    func wait(for what: @autoclosure () throws -> String, until isThere: () throws -> Bool) throws {
        let deadline = Deadline(in: Self.patience)
        while try !isThere() {
            guard !deadline.isPast else { throw HarnessError("waited in vain: \(try what())\n\(log.suffix(2_000))") }
            process.nap(50)
        }
    }

    func wait(for text: String, at path: String) throws {
        try wait(for: "\(text) in \(try get(path).text)") { try get(path).text.contains(text) }
    }

    func brokerView() throws -> BrokerView { try JSONDecoder().decode(BrokerView.self, from: Data(get("/mqtt").body)) }

    /// Waits until all readers pass the test, and returns the first.
    @discardableResult
    func reader(_ isWanted: (BrokerView.Reader) -> Bool = \.isSubscribed) throws -> BrokerView.Reader {
        var readers: [BrokerView.Reader] = []
        try wait(for: try get("/mqtt").text) {
            readers = try brokerView().readers
            return !readers.isEmpty && readers.allSatisfy(isWanted)
        }
        return readers[0]
    }

    /// Waits until the store has `count` different values of the metric `n`.
    /// - Returns: the number of its rows.
    func rows(afterStoring count: Int) throws -> Int {
        let store = try Database(place.database)
        func values() throws -> [Double] { try store.readings().filter { $0.metric == "n" }.map(\.stored.value) }
        func stored() throws -> Int { Set(try values()).count }
        try wait(for: "\(try stored()) of \(count) stored, \(try get("/mqtt").text)") { try stored() == count }
        _ = try waitForLedger { $0.pending == 0 }
        return try values().count
    }
}

/// Messages for `starling/DEVICE/data` whose metric `n` counts up.
struct Numbered {
    static let topic = "starling/counter/data"

    var hasTimes = true
    private let start = Int(Date().timeIntervalSince1970 * 1_000) - 100_000

    func lines(_ numbers: Range<Int>) -> [String] {
        numbers.map { #"{\#(hasTimes ? "\"timestamp\":\(start + $0)," : "")"metrics":[{"type":"n","value":\#($0)}]}"# }
    }
}
