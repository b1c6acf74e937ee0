import Foundation
import Harness
import Testing

/// Talks to a node with a key, with a person's cookie, or with neither.
struct SetupClient {
    static let rootKey = "starling_of-the-administrator-in-the-test"
    /// Nodes on PostgreSQL need a cluster key to open each other's addresses.
    static let clusterKey = ["--cluster-key", Data(repeating: 7, count: 32).base64EncodedString()]

    var port: UInt16
    var headers: [(String, String)] = []

    static func root(_ node: NodeProcess) -> SetupClient { holding(rootKey, node) }

    static func holding(_ key: String, _ node: NodeProcess) -> SetupClient {
        SetupClient(port: node.port, headers: [("Authorization", "Bearer \(key)")])
    }

    func at(_ node: NodeProcess) -> SetupClient { SetupClient(port: node.port, headers: headers) }

    func ask(_ method: String, _ path: String, _ body: String = "") throws -> HTTPConnection.Answer {
        try HTTPConnection(port: port).ask(
            method, path, headers: headers + [("Content-Type", "application/json")], body: Array(body.utf8))
    }

    /// The object of an answer that must be a success.
    @discardableResult
    func must(_ method: String, _ path: String, _ body: String = "") throws -> [String: Any] {
        let answer = try ask(method, path, body)
        try #require(answer.status < 300, "\(method) \(path): \(answer.text)")
        return (try? JSONSerialization.jsonObject(with: Data(answer.body))) as? [String: Any] ?? [:]
    }

    /// Submits a form.
    /// - Returns: A client with the cookie that the answer sets; nil if it sets none.
    func signIn(at address: String, _ fields: String) throws -> SetupClient? {
        let answer = try HTTPConnection(port: port).ask(
            "POST", URLComponents(string: address)?.path ?? address,
            headers: [("Content-Type", "application/x-www-form-urlencoded")], body: Array(fields.utf8))
        return answer.headers["set-cookie"].map {
            SetupClient(port: port, headers: [("Cookie", String($0.prefix { $0 != ";" }))])
        }
    }

    func invite(_ name: String, as role: String) throws -> String {
        try #require(try must("POST", "/people", #"{"name":"\#(name)","role":"\#(role)"}"#)["invitation"] as? String)
    }

    /// A message for `POST /data`, with its time in seconds.
    static func message(_ device: String, _ time: Int, _ metrics: [(String, Double)]) -> String {
        let list = metrics.map { #"{"type":"\#($0)","value":\#($1)}"# }.joined(separator: ",")
        return #"{"device_id":"\#(device)","timestamp":\#(time),"metrics":[\#(list)]}"#
    }

    func send(_ value: Double, of device: String) throws -> Int {
        try ask("POST", "/data", #"{"device_id":"\#(device)","metrics":[{"type":"t","value":\#(value)}]}"#).status
    }
}

extension NodeProcess {
    /// Tries a condition until it holds.
    func expect(
        _ what: String, within limit: Duration = .seconds(60), sourceLocation: SourceLocation = #_sourceLocation,
        _ condition: () throws -> Bool
    ) throws {
        let deadline = Deadline(in: limit)
        while try !condition() {
            try #require(!deadline.isPast, "\(what)", sourceLocation: sourceLocation)
            process.nap(100)
        }
    }
}
