import AsyncHTTPClient
import Foundation
import NIOCore
import NIOHTTP1
import NIOSSL

/// Sends single HTTP requests to a running node.
enum NodeClient {
    typealias Body = (type: String, bytes: [UInt8])

    static let secondsMax: Int64 = 5
    static let answerBytesMax = 64 << 20
    static let defaultURL = "http://127.0.0.1:8080"

    /// - Throws: `Failure` with troubleshooting advice if the node does not respond.
    static func get(_ path: String, from url: String) async throws -> (status: Int, body: [UInt8]) {
        try await ask(.GET, path, of: url)
    }

    /// Like `get`, but sends a `POST`.
    /// - Parameter json: The request body, if any.
    static func post(
        _ path: String, to url: String, json: [UInt8]? = nil
    ) async throws -> (status: Int, body: [UInt8]) {
        try await ask(.POST, path, of: url, json: json)
    }

    static func put(_ path: String, to url: String, json: [UInt8]) async throws -> (status: Int, body: [UInt8]) {
        try await ask(.PUT, path, of: url, json: json)
    }

    static func delete(_ path: String, from url: String, json: [UInt8]? = nil) async throws -> (
        status: Int, body: [UInt8]
    ) {
        try await ask(.DELETE, path, of: url, json: json)
    }

    /// Builds a query string including the `?`, or an empty string if all values are nil.
    static func query(_ items: [(name: String, value: String?)]) -> String {
        var query = URLComponents()
        query.queryItems = items.compactMap { name, value in value.map { URLQueryItem(name: name, value: $0) } }
        // A plus sign would be read as a space.
        let text = query.percentEncodedQuery?.replacingOccurrences(of: "+", with: "%2B") ?? ""
        return text.isEmpty ? "" : "?\(text)"
    }

    /// Decodes a response, and throws if it does not look like a Starling node's.
    static func decode<Answer: Decodable>(_ type: Answer.Type, _ body: [UInt8], from url: String) throws -> Answer {
        do { return try JSONDecoder().decode(type, from: Data(body)) } catch {
            throw Failure("the response from \(url) is not from a Starling node; check --url")
        }
    }

    /// The error for an unsuccessful response, using the node's problem detail if there is one.
    static func failure(_ status: Int, _ body: [UInt8], from url: String) -> Failure {
        struct Problem: Decodable { let detail: String }
        let problem = try? JSONDecoder().decode(Problem.self, from: Data(body))
        return Failure("\(url) answered \(status): \(problem?.detail ?? "check --url and the node's log")")
    }

    /// Checks readiness. On loopback the certificate, which is issued for another name, is not verified. This is safe
    /// because no secret is sent.
    static func probe(_ url: String) async throws -> (status: Int, body: [UInt8]) {
        let host = URLComponents(string: url)?.host ?? ""
        let isHere = HostPort(host: host.trimmingCharacters(in: ["[", "]"]), port: 0).isLoopback
        var tls = try ClientAccess.tls()
        if isHere {
            tls = .makeClientConfiguration()
            tls?.certificateVerification = .none
        }
        return try await ask(.GET, "/readyz", of: url, key: nil, tls: tls)
    }

    /// - Parameters:
    ///   - json: The request body, if any.
    ///   - seconds: The request timeout.
    static func ask(
        _ method: HTTPMethod, _ path: String, of url: String, json: [UInt8]? = nil, seconds: Int64 = secondsMax
    ) async throws -> (status: Int, body: [UInt8]) {
        try await ask(method, path, of: url, body: json.map { ("application/json", $0) }, seconds: seconds)
    }

    static func ask(
        _ method: HTTPMethod, _ path: String, of url: String, body: Body?, seconds: Int64
    ) async throws -> (status: Int, body: [UInt8]) {
        let answer = try await ask(
            method, path, of: url, body: body, seconds: seconds, key: try ClientAccess.key(),
            tls: try ClientAccess.tls())
        if answer.status == 401 {
            let names = "\(ClientAccess.keyVariable) or \(ClientAccess.keyVariable)_FILE"
            throw Failure(
                try ClientAccess.key() == nil
                    ? "\(url) requires an API key; set \(names)"
                    : "\(url) rejected the key in \(names); use a key that is configured on the node")
        }
        return answer
    }

    private static func ask(
        _ method: HTTPMethod, _ path: String, of url: String, body sent: Body? = nil, seconds: Int64 = secondsMax,
        key: String?, tls: TLSConfiguration?
    ) async throws -> (status: Int, body: [UInt8]) {
        var base = url.contains("://") ? url : "http://" + url
        while base.hasSuffix("/") { base.removeLast() }
        var configuration = HTTPClient.Configuration()
        configuration.connectionPool.retryConnectionEstablishment = false
        configuration.tlsConfiguration = tls
        let client = HTTPClient(configuration: configuration)
        do {
            var request = HTTPClientRequest(url: base + path)
            request.method = method
            if let key { request.headers.add(name: "authorization", value: "Bearer \(key)") }
            if let sent {
                request.headers.add(name: "content-type", value: sent.type)
                request.body = .bytes(ByteBuffer(bytes: sent.bytes))
            }
            let response = try await client.execute(request, timeout: .seconds(seconds))
            let body = try await response.body.collect(upTo: answerBytesMax)
            try await client.shutdown()
            return (Int(response.status.code), [UInt8](body.readableBytesView))
        } catch {
            try? await client.shutdown()
            throw Failure(
                "no answer from \(base)\(path): \(HTTPReadingSender.reason(of: error)). Is a node running there? Start one "
                    + "with 'starling node' or 'cluster/up', or name another with --url")
        }
    }
}
