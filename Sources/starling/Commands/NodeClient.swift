import ArgumentParser
import Formats
import Foundation
import HTTPClient
import Platform
import Telemetry

/// Sends single HTTP requests to a running node.
enum NodeClient {
    typealias Body = (type: String, bytes: [UInt8])

    static let secondsMax: Int64 = 5
    static let answerBytesMax = 64 << 20
    static let redirectsMax = 5
    /// A list may cover the whole fleet, which takes longer than other requests.
    static let listSecondsMax: Int64 = 120
    static let localURL = MachineNode.found?.url ?? "http://127.0.0.1:8080"
    static let urlVariable = "STARLING_URL"
    static let defaultURL = ProcessInfo.processInfo.environment.nonEmpty(urlVariable) ?? localURL
    static var urlHelp: ArgumentHelp { ArgumentHelp("URL of a node (environment: \(urlVariable)).") }
    private static let noNodeAdvice =
        "Is a node running there? Start one with 'starling node' or 'cluster/up', or name another with --url or "
        + urlVariable + MachineNode.advice

    /// The body of a `GET` that must succeed.
    static func fetch(_ path: String, from url: String) async throws -> [UInt8] {
        let (status, body) = try await ask(.get, path, of: url, seconds: listSecondsMax)
        guard status == 200 else { throw failure(status, body, from: url) }
        return body
    }

    static func list<Row: Decodable>(_ path: String, from url: String) async throws -> [Row] {
        try decode([Row].self, try await fetch(path, from: url), from: url)
    }

    /// - Throws: `Failure` with troubleshooting advice if the node does not respond.
    static func get(_ path: String, from url: String) async throws -> (status: Int, body: [UInt8]) {
        try await ask(.get, path, of: url)
    }

    /// Like `get`, but sends a `POST`.
    /// - Parameter json: The request body, if any.
    static func post(
        _ path: String, to url: String, json: [UInt8]? = nil
    ) async throws -> (status: Int, body: [UInt8]) {
        try await ask(.post, path, of: url, json: json)
    }

    static func put(_ path: String, to url: String, json: [UInt8]) async throws -> (status: Int, body: [UInt8]) {
        try await ask(.put, path, of: url, json: json)
    }

    static func delete(_ path: String, from url: String, json: [UInt8]? = nil) async throws -> (
        status: Int, body: [UInt8]
    ) {
        try await ask(.delete, path, of: url, json: json)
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

    /// Whether an answer means that the node's release lacks a path. A proxy answers 404 too, and so does a node that
    /// misses what the request names. So the answer must be a node's, and that node's list of paths must agree.
    static func lacks(_ path: String, answering status: Int, _ body: [UInt8], at url: String) async throws -> Bool {
        guard status == 404, JSONTree(parsing: body[...])?["type"]?.text == "urn:starling:problem:not-found",
            let paths = JSONTree(parsing: try await fetch("/openapi.json", from: url)[...])?["paths"]
        else { return false }
        return paths[path] == nil
    }

    /// Checks readiness. On loopback the certificate, which is issued for another name, is not verified. This is safe
    /// because no secret is sent. A probe of this machine uses no proxy, whose failure would restart a healthy node.
    static func probe(_ url: String) async throws -> (status: Int, body: [UInt8]) {
        var settings = try ClientAccess.settings()
        if NumericAddress.isLoopback(URLComponents(string: base(url))?.host ?? "") {
            (settings.checksCertificates, settings.environment) = (false, [:])
        }
        return try await ask(.get, "/readyz", of: url, key: nil, settings: settings)
    }

    /// - Parameters:
    ///   - json: The request body, if any.
    ///   - seconds: The request timeout.
    static func ask(
        _ method: HTTPCall.Method, _ path: String, of url: String, json: [UInt8]? = nil, seconds: Int64 = secondsMax
    ) async throws -> (status: Int, body: [UInt8]) {
        try await ask(method, path, of: url, body: json.map { ("application/json", $0) }, seconds: seconds)
    }

    /// Prints what an edit leaves unguarded.
    /// - Parameter advice: What to do if no whole answer comes.
    static func ask(
        _ method: HTTPCall.Method, _ path: String, of url: String, body: Body?, seconds: Int64,
        bytesMax: Int = answerBytesMax, advice: String = noNodeAdvice
    ) async throws -> (status: Int, body: [UInt8]) {
        let (key, settings) = try ClientAccess.credentials(for: [base(url)])
        let answer = try await ask(
            method, path, of: url, body: body, seconds: seconds, bytesMax: bytesMax, advice: advice, key: key,
            settings: settings)
        if answer.status == 401 {
            let names = "\(ClientAccess.keyVariable) or \(ClientAccess.keyVariable)_FILE"
            throw Failure(
                try ClientAccess.key() == nil
                    ? "\(url) requires an API key; set \(names)" + MachineNode.advice
                    : "\(url) rejected the key in \(names); use a key that is configured on the node")
        }
        guard method != .get, let lost = try? JSONDecoder().decode(LostWatches.self, from: Data(answer.body)) else {
            return answer
        }
        for line in lost.lines { StandardError.put("\(line)") }
        // A deletion has this body only because of the header `Prefer`, which 0.3 ignores.
        return method == .delete ? (204, []) : answer
    }

    private static func ask(
        _ method: HTTPCall.Method, _ path: String, of url: String, body sent: Body? = nil, seconds: Int64 = secondsMax,
        bytesMax: Int = answerBytesMax, advice: String = noNodeAdvice, key: String?, settings: HTTPClient.Settings
    ) async throws -> (status: Int, body: [UInt8]) {
        var call = HTTPCall(method, base(url) + path, timeout: .seconds(seconds), answerBytesMax: bytesMax)
        if let key { call.headers.append(("authorization", "Bearer \(key)")) }
        if method == .delete { call.headers.append(("prefer", "return=representation")) }
        if let sent {
            call.headers.append(("content-type", sent.type))
            call.body = sent.bytes
        }
        var settings = settings
        settings.redirectsMax = redirectsMax
        let answer: HTTPAnswer
        do { answer = try await HTTPClient.with(settings) { try await $0.send(call) } } catch {
            throw Failure("no answer from \(call.url): \(error). \(advice)")
        }
        if let variable = answer.refusingProxy {
            throw Failure(
                "the proxy in \(variable) answered \(answer.status) for \(base(url)); check its login and its log, or "
                    + "list the host in no_proxy")
        }
        return (answer.status, answer.body)
    }

    private static func base(_ url: String) -> String {
        var base = url.contains("://") ? url : "http://" + url
        while base.hasSuffix("/") { base.removeLast() }
        return base
    }
}

extension HTTPAnswer {
    /// The variable of the proxy that wrote this error in place of a node, whose errors are JSON.
    var refusingProxy: String? { status >= 400 && body.first != UInt8(ascii: "{") ? proxyVariable : nil }
}
