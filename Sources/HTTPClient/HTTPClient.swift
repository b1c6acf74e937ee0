import Foundation
import Synchronization

/// Sends HTTP/1.1 requests through libcurl, on connections that stay open.
package final class HTTPClient: Sendable {
    package struct Settings: Sendable {
        package var connectTimeout = Duration.seconds(10)
        /// Further calls to a server wait for a free connection.
        package var connectionsPerServerMax = 8
        package var redirectsMax = 0
        /// A PEM file of authorities to trust besides the system's. `SSL_CERT_FILE` is the default.
        package var authoritiesPath: String?
        package var checksCertificates = true
        /// The source of the proxy variables and of `SSL_CERT_FILE`.
        package var environment = ProcessInfo.processInfo.environment

        package init() {}
    }

    private let settings: Settings
    /// By scheme, host and port; nil after `close`. The callers name only the servers that they were configured with,
    /// and a few to which those redirect.
    private let pools = Mutex<[String: ConnectionPool]?>([:])

    package init(_ settings: Settings) {
        self.settings = settings
    }

    deinit {
        for pool in pools.withLock({ $0 ?? [:] }).values { pool.stop() }
    }

    /// Runs `body` with a client, and always closes the client afterwards.
    package static func with<Value>(
        _ settings: Settings, _ body: (HTTPClient) async throws -> Value
    ) async throws -> Value {
        let client = HTTPClient(settings)
        do {
            let value = try await body(client)
            await client.close()
            return value
        } catch {
            await client.close()
            throw error
        }
    }

    /// Makes one attempt. The caller decides whether to try again.
    package func send(_ call: HTTPCall) async throws(HTTPFailure) -> HTTPAnswer {
        var (call, server) = (call, try Server(call.url))
        for _ in 0..<settings.redirectsMax {
            let answer = try await pool(for: server).perform(call, at: server.url).get()
            guard let location = answer.location, [301, 302, 303, 307, 308].contains(answer.status) else {
                return answer
            }
            let next = try Server(location)
            if next.name != server.name { call.headers.removeAll { $0.name.lowercased() == "authorization" } }
            if answer.status == 303 { call.method = .get }
            server = next
        }
        return try await pool(for: server).perform(call, at: server.url).get()
    }

    /// Fails the calls in progress, and returns when libcurl has let go of all connections.
    package func close() async {
        let pools = pools.withLock { $0.take() } ?? [:]
        for pool in pools.values { await pool.close() }
    }

    private func pool(for server: Server) throws(HTTPFailure) -> ConnectionPool {
        try pools.withLock { (pools) throws(HTTPFailure) in
            guard pools != nil else { throw .cancelled }
            if let pool = pools?[server.name] { return pool }
            let proxy = ProxyChoice(
                scheme: server.scheme, host: server.host, port: server.port, environment: settings.environment)
            let pool = try ConnectionPool(settings, proxy: proxy)
            pools?[server.name] = pool
            return pool
        }
    }

    private struct Server {
        let url: String
        let scheme: String
        let host: String
        let port: Int

        init(_ text: String) throws(HTTPFailure) {
            // Foundation encodes the spaces and other characters that libcurl refuses in a URL.
            guard let url = URL(string: text), let scheme = url.scheme?.lowercased(),
                let usualPort = ["http": 80, "https": 443][scheme], let host = url.host(), !host.isEmpty
            else { throw .badAddress }
            (self.url, self.scheme, self.host, port) = (url.absoluteString, scheme, host, url.port ?? usualPort)
        }

        var name: String { "\(scheme) \(host) \(port)" }
    }
}
