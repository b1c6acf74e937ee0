package import AsyncHTTPClient
import Formats
import Foundation
package import NIOCore
import NIOHTTP1
import NIOPosix
package import NIOSSL
import Platform
import Telemetry

/// Posts readings over HTTP/1.1 with kept-alive connections.
package struct HTTPReadingSender: ReadingSender {
    /// The request timeout. A node responds after one disk sync, so ten seconds without a response means it is down.
    package static let answerTimeout = TimeAmount.seconds(10)
    package static let connectTimeout = TimeAmount.seconds(3)
    /// The connection pool size per server. Further devices wait for a free connection.
    package static let connectionsPerServerMax = 64
    /// The maximum size of a response body.
    package static let answerBytesMax = 1 << 20

    private let client: HTTPClient
    private let timeout: TimeAmount
    private let key: String?

    /// - Parameter key: The API key, sent as a bearer token.
    package init(client: HTTPClient, key: String? = nil, timeout: TimeAmount = answerTimeout) {
        self.client = client
        self.key = key
        self.timeout = timeout
    }

    /// Runs `body` with a configured client, and always shuts the client down afterwards.
    /// - Parameter tls: nil uses the system's CAs.
    package static func withClient<Result>(
        tls: TLSConfiguration? = nil, _ body: (HTTPClient) async throws -> Result
    ) async throws -> Result {
        var configuration = HTTPClient.Configuration()
        configuration.tlsConfiguration = tls
        configuration.redirectConfiguration = .disallow
        configuration.timeout = .init(connect: connectTimeout)
        configuration.connectionPool.concurrentHTTP1ConnectionsPerHostSoftLimit = connectionsPerServerMax
        // The rotation decides when and where to retry, so the client must fail immediately.
        configuration.connectionPool.retryConnectionEstablishment = false
        configuration.httpVersion = .http1Only
        let client = HTTPClient(configuration: configuration)
        do {
            let result = try await body(client)
            try await client.shutdown()
            return result
        } catch {
            try? await client.shutdown()
            throw error
        }
    }

    package func post(
        _ body: [UInt8], contentType: String, to server: ServerAddress, readings: Int
    ) async -> PostOutcome {
        await exchange(body, contentType: contentType, url: server.data, readings: readings).outcome
    }

    func exchange(_ body: [UInt8], contentType: String, url: String, readings: Int) async -> PostReply {
        var request = HTTPClientRequest(url: url)
        request.method = .POST
        request.headers.add(name: "content-type", value: contentType)
        if let key { request.headers.add(name: "authorization", value: "Bearer \(key)") }
        request.headers.add(name: "user-agent", value: "starling-simulate")
        request.body = .bytes(ByteBuffer(bytes: body))
        do {
            let response = try await client.execute(request, timeout: timeout)
            let bytes = try await response.body.collect(upTo: Self.answerBytesMax)
            let answer = Answer(Data(bytes.readableBytesView))
            let now = SystemClock().instant
            let outcome = PostOutcome(
                status: Int(response.status.code), accepted: answer.accepted, rejected: answer.rejected,
                reason: answer.reason,
                retryAfterMicroseconds: response.headers.first(name: "retry-after").flatMap {
                    RetryAfter.microseconds($0, now: now)
                },
                readings: readings)
            return PostReply(outcome, status: Int(response.status.code), retry: answer.retry)
        } catch {
            return PostReply(.again(reason: Self.reason(of: error), retryAfterMicroseconds: nil), status: nil)
        }
    }

    /// A short, user-facing description of an error.
    package static func reason(of error: any Error) -> String {
        switch error {
        case let error as HTTPClientError where error == .deadlineExceeded: "no answer in time"
        case let error as HTTPClientError: error.shortDescription
        case is ChannelError: "cannot connect"
        case let error as IOError: String(cString: strerror(error.errnoCode))
        case let error as NIOConnectionError:
            error.connectionErrors.first.map { reason(of: $0.error) } ?? "\(error.host) has no address"
        default: String(describing: error)
        }
    }
}

/// The parts of a node's answer that matter here; all of them may be missing.
private struct Answer {
    var accepted: Int?
    var rejected: Int?
    var reason: String?
    var retry: RetryPoint?

    init(_ body: Data) {
        guard let object = try? JSONSerialization.jsonObject(with: body) as? [String: Any] else { return }
        accepted = object["accepted"] as? Int
        rejected = object["rejected"] as? Int
        let errors = object["errors"] as? [[String: Any]] ?? []
        if let point = object["retry"] as? [String: Any], let index = point["index"] as? Int,
            let before = point["rejected_before"] as? Int, let seconds = point["after_seconds"] as? Int
        {
            retry = RetryPoint(index: index, rejectedBefore: before, afterSeconds: seconds)
        }
        let first = errors.first
        if let reason = first?["reason"] as? String {
            let field = first?["field"] as? String
            self.reason = field.map { "\($0): \(reason)" } ?? reason
        } else {
            reason = object["detail"] as? String ?? object["title"] as? String
        }
    }
}
