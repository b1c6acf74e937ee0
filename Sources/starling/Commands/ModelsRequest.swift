import Foundation
import HTTPClient
import Telemetry

/// Requests to a running node's `/models` routes, and their error handling.
enum ModelsRequest {
    /// The request timeout. Training reads tens of thousands of readings, and a document is hundreds of kilobytes.
    static let seconds: Int64 = 60

    static func get(_ path: String, from url: String) async throws -> (status: Int, body: [UInt8]) {
        try await NodeClient.get(path, from: url)
    }

    static func post(
        _ path: String, to url: String, json: [UInt8]? = nil
    ) async throws -> (status: Int, body: [UInt8]) {
        try await NodeClient.ask(.post, path, of: url, json: json, seconds: seconds)
    }

    static func put(
        _ path: String, to url: String, _ document: [UInt8]
    ) async throws -> (status: Int, body: [UInt8]) {
        try await NodeClient.ask(.put, path, of: url, json: document, seconds: seconds)
    }

    /// - Throws: `Failure` with the node's error message for any status other than 2xx.
    static func decode<Answer: Decodable>(
        _: Answer.Type, from answer: (status: Int, body: [UInt8]), of url: String
    ) throws -> Answer {
        guard (200..<300).contains(answer.status) else {
            throw NodeClient.failure(answer.status, answer.body, from: url)
        }
        return try NodeClient.decode(Answer.self, answer.body, from: url)
    }

    /// The JSON body that selects a model version. Nil is encoded as `null`.
    static func body(version: UInt32?) -> [UInt8] {
        JSONWriter.object { json in
            json.key("version")
            json.value(version)
        }
    }

    /// Percent-encodes a metric name as a path segment.
    static func encoded(_ type: String) -> String {
        type.addingPercentEncoding(withAllowedCharacters: plain) ?? type
    }

    /// The unreserved characters of RFC 3986.
    private static let plain = CharacterSet(
        charactersIn: "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-._~")
}
