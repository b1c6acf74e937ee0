import Foundation
import Harness

/// Queries for a node's pruner state.
extension NodeProcess {
    struct Pruner: Decodable, Hashable {
        let leader: String?
        let fencing_token: Int?
        let last_run: String?
        let last_result: String?
    }

    struct Decision: Decodable {
        let device_id: String?
        let decision: String
        let reason: String
        let fencing_token: Int?
    }

    struct Device: Decodable {
        let device_id: String
        let state: String
        let readings: Int
    }

    func pruner() throws -> Pruner {
        struct View: Decodable { let pruner: Pruner }
        return try decode(View.self, from: "/cluster").pruner
    }

    /// The audit entries, newest first.
    func audit() throws -> [Decision] { try decode([Decision].self, from: "/audit?limit=10000") }

    func devices() throws -> [Device] { try decode([Device].self, from: "/devices") }

    func post(_ path: String) throws -> HTTPConnection.Answer {
        try HTTPConnection(port: port, at: place.network).ask("POST", path)
    }

    private func decode<Value: Decodable>(_ type: Value.Type, from path: String) throws -> Value {
        let answer = try get(path)
        guard answer.status == 200 else { throw HarnessError("\(path) answered \(answer.status): \(answer.text)") }
        return try JSONDecoder().decode(type, from: Data(answer.body))
    }
}
