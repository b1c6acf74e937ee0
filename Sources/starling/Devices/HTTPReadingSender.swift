import Formats
import Foundation
package import HTTPClient
import Platform
import Telemetry

/// Posts readings over HTTP/1.1 with kept-alive connections.
package struct HTTPReadingSender: ReadingSender {
    /// The request timeout. A node responds after one disk sync, so ten seconds without a response means it is down.
    package static let answerTimeout = Duration.seconds(10)
    package static let connectTimeout = Duration.seconds(3)
    /// The connection pool size per server. Further devices wait for a free connection.
    package static let connectionsPerServerMax = 64
    /// The maximum size of a response body.
    package static let answerBytesMax = 1 << 20

    private let client: HTTPClient
    private let timeout: Duration
    private let key: String?

    /// - Parameter key: The API key, sent as a bearer token.
    package init(client: HTTPClient, key: String? = nil, timeout: Duration = answerTimeout) {
        self.client = client
        self.key = key
        self.timeout = timeout
    }

    /// Runs `body` with a configured client, and always shuts the client down afterwards.
    package static func withClient<Result>(
        _ settings: HTTPClient.Settings = .init(), _ body: (HTTPClient) async throws -> Result
    ) async throws -> Result {
        var settings = settings
        (settings.connectTimeout, settings.connectionsPerServerMax) = (connectTimeout, connectionsPerServerMax)
        return try await HTTPClient.with(settings, body)
    }

    package func post(
        _ body: [UInt8], contentType: String, to server: ServerAddress, readings: Int
    ) async -> PostOutcome {
        await exchange(body, contentType: contentType, url: server.data, readings: readings).outcome
    }

    func exchange(_ body: [UInt8], contentType: String, url: String, readings: Int) async -> PostReply {
        var call = HTTPCall(.post, url, timeout: timeout, answerBytesMax: Self.answerBytesMax)
        call.headers = [("content-type", contentType), ("user-agent", "starling-simulate")]
        if let key { call.headers.append(("authorization", "Bearer \(key)")) }
        call.body = body
        do {
            let response = try await client.send(call)
            let answer = Answer(Data(response.body))
            let now = SystemClock().instant
            let ofProxy = response.refusingProxy.map { "the proxy in \($0) answered; check its login and its log" }
            let outcome = PostOutcome(
                status: response.status, accepted: answer.accepted, rejected: answer.rejected,
                reason: ofProxy ?? answer.reason,
                retryAfterMicroseconds: response.retryAfter.flatMap { RetryAfter.microseconds($0, now: now) },
                readings: readings)
            return PostReply(outcome, status: response.status, retry: answer.retry)
        } catch {
            return PostReply(.again(reason: error.description, retryAfterMicroseconds: nil), status: nil)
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
        // A reading that a role drops has arrived, and must not be sent again.
        accepted = (object["accepted"] as? Int).map { $0 &+ (object["dropped"] as? Int ?? 0) }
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
