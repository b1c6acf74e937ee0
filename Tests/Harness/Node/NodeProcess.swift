import Foundation

/// A real `starling node`, with a folder of its own and free ports.
package final class NodeProcess {
    /// A node's configuration, reused across restarts.
    package struct Place: Sendable {
        package var binary: String
        package var dataFolder: String
        package var database: String
        /// A store address to use instead of the `database` file. It may contain a password.
        package var store: String?
        /// A lease address to use instead of a file next to `database`. It may contain a password.
        package var lease: String?
        package var logFile: String
        package var moreArguments: [String]
        package var name = "n0"
        /// The gossip port, or nil to pick a free one at every start.
        package var gossipPort: UInt16?
        /// The HTTP port, or nil to pick a free one at every start.
        package var httpPort: UInt16?
        /// Additional environment variables for the node.
        package var environment: [String: String] = [:]
        /// The network in which the node runs.
        package var network = NetworkPlace.loopback
        /// Objects to retain while the node runs, such as its temporary folder or database. They delete their resource
        /// when released, so keeping only the path is not enough.
        package var owners: [any Sendable]

        /// - Parameter part: a folder in `folder`; nil is `folder` itself.
        package init(binary: String, folder: TemporaryFolder, part: String? = nil, moreArguments: [String] = []) {
            self.binary = binary
            let path = part.map(folder.file) ?? folder.path
            dataFolder = path + "/data"
            database = path + "/starling.db"
            logFile = path + "/node.log"
            self.moreArguments = moreArguments
            owners = [folder]
        }
    }

    package static let readyLimit = Duration.seconds(60)
    private static let startsCountMax = 3
    private static let napMilliseconds: Int32 = 10

    package let place: Place
    package let port: UInt16
    package let process: ChildProcess

    /// Starts a node without waiting for it.
    package init(at place: Place) throws {
        self.place = place
        port = try place.httpPort ?? LoopbackPort.free()
        let host = place.network.address
        let command =
            place.network.prefix + [
                place.binary, "node", "--name", place.name, "--http", "\(host):\(port)",
                "--gossip", "\(host):\(try place.gossipPort ?? LoopbackPort.freeForBoth())",
                "--data-dir", place.dataFolder, "--log-format", "json",
            ] + place.moreArguments
        // Pass addresses in the environment: they may contain passwords, and other users can read the command line.
        let environment = [
            "STARLING_STORE": place.store ?? "sqlite:\(place.database)",
            "STARLING_LEASE": place.lease ?? "file:\(place.database).lease",
        ]
        process = try ChildProcess(
            command[0], Array(command.dropFirst()), output: place.logFile,
            environment: Programs.plainEnvironment().merging(environment) { $1 }.merging(place.environment) { $1 })
    }

    /// Starts a node and waits until it is ready. Retries on another port if the chosen one was taken.
    package static func ready(at place: Place) throws -> NodeProcess {
        for _ in 1..<startsCountMax {
            let node = try NodeProcess(at: place)
            if try node.waitUntilReady() { return node }
            guard node.log.contains("cannot listen on \(place.network.address):\(node.port)") else {
                throw node.failure
            }
        }
        let node = try NodeProcess(at: place)
        guard try node.waitUntilReady() else { throw node.failure }
        return node
    }

    package var failure: HarnessError {
        HarnessError("the node ended at its start: \(process.exit.map { "\($0)" } ?? "?")\n\(log.suffix(2_000))")
    }

    /// - Returns: false if the node ended instead.
    package func waitUntilReady() throws -> Bool {
        let deadline = Deadline(in: Self.readyLimit)
        while !deadline.isPast {
            if let answer = try? get("/readyz"), answer.status == 200 { return true }
            process.nap(Self.napMilliseconds)
            if !process.isRunning { return false }
        }
        throw HarnessError("the node is not ready after \(Self.readyLimit)\n\(log.suffix(2_000))")
    }

    // MARK: Queries

    package func get(_ path: String) throws -> HTTPConnection.Answer {
        try HTTPConnection(port: port, at: place.network).ask("GET", path)
    }

    package func ledger() throws -> NodeLedger {
        let answer = try get("/cluster")
        guard answer.status == 200 else { throw HarnessError("/cluster answered \(answer.status): \(answer.text)") }
        struct View: Decodable { let ledger: NodeLedger }
        return try JSONDecoder().decode(View.self, from: Data(answer.body)).ledger
    }

    /// Polls the ledger until it satisfies `isWanted`.
    package func waitForLedger(
        within limit: Duration = .seconds(60), _ isWanted: (NodeLedger) -> Bool
    ) throws -> NodeLedger {
        let deadline = Deadline(in: limit)
        while true {
            let ledger = try ledger()
            if isWanted(ledger) { return ledger }
            guard !deadline.isPast else { throw HarnessError("after \(limit) the ledger is \(ledger)") }
            process.nap(Self.napMilliseconds)
        }
    }

    /// The node's log output from this and earlier starts.
    package var log: String {
        FileManager.default.contents(atPath: place.logFile).map { String(decoding: $0, as: UTF8.self) } ?? ""
    }

    /// The id of the node's own ingest log, as its last start or retirement has logged it.
    package func logID() throws -> String {
        struct Line: Decodable {
            let message: String
            let metadata: [String: String]?
        }
        let lines = log.split(separator: "\n").compactMap { try? JSONDecoder().decode(Line.self, from: Data($0.utf8)) }
        let ids = lines.compactMap { line in
            if line.message.contains("stores its log's readings under a new log id") { return line.metadata?["new"] }
            return line.metadata?["torn_bytes"] == nil ? nil : line.metadata?["log"]
        }
        guard let id = ids.last else { throw HarnessError("\(place.name) has not logged the id of its ingest log") }
        return id
    }

    /// A sample of `/metrics` without labels; nil if there is none.
    package func metric(_ name: String) throws -> Double? {
        try get("/metrics").text.split(separator: "\n").first { $0.hasPrefix(name + " ") }
            .flatMap { Double($0.dropFirst(name.count + 1)) }
    }
}

/// Where every accepted reading went, as `/cluster` says.
package struct NodeLedger: Decodable, Hashable, Sendable {
    package let accepted: Int
    package let stored: Int
    package let pending: Int
    package let duplicates: Int
    package let discarded: Int
    package let damaged: Int
    package let orphaned: Int
    package let rejected: Int
    /// Nil from older releases.
    package let lost: Int?
    package let single_copy: Int?

    /// The invariant of the architecture: nothing is ever unaccounted for.
    package var isClosed: Bool { accepted == stored + pending + duplicates + discarded + damaged }
}
