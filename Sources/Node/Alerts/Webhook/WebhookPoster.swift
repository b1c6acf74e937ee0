import AsyncHTTPClient
package import Core
package import Formats
import Foundation
import NIOCore
import NIOHTTP1
import NIOPosix
import NIOSSL
package import Telemetry

/// Sends alerts in the form of each receiver, with one attempt per call. The caller handles retries.
///
/// Redirects are not followed, since they would send the alert and its signature to an unconfigured address.
/// Certificates are verified against the system's trust store.
package final class WebhookPoster: AlertPoster {
    /// This adapter's timeouts and limits.
    package struct Limits: Hashable, Sendable {
        /// The timeout from the start of a request to the response head.
        package var answer = Duration.seconds(10)
        package var connect = Duration.seconds(5)
        /// Limits on reading a response body. The status alone decides the outcome.
        package var drain = Duration.seconds(1)
        package var drainBytesMax = 64 << 10
        /// Maximum number of connections per receiver.
        package var connectionsMax = 4

        package init() {}
    }

    private let urls: [String: WebhookURL]
    private let secret: String?
    private let agent: String
    private let limits: Limits
    private let client: HTTPClient
    private let mailer: Mailer?
    private let clock: LocalClock
    package let targets: [AlertTarget]

    /// - Parameters:
    ///   - secret: the signing secret; nil disables signing.
    ///   - version: the program version, for `User-Agent`.
    ///   - clock: the time zone of the times in messages for people.
    package init(
        _ urls: [WebhookURL], secret: String?, version: String, mail: MailServer? = nil, clock: LocalClock = .utc,
        limits: Limits = Limits()
    ) {
        mailer = mail.map(Mailer.init)
        self.clock = clock
        var known: Set<String> = []
        targets = urls.map(\.target).filter { known.insert($0.id).inserted }
        self.urls = Dictionary(urls.map { ($0.target.id, $0) }) { first, _ in first }
        self.secret = secret
        agent = "starling/\(version)"
        self.limits = limits
        var configuration = HTTPClient.Configuration()
        configuration.redirectConfiguration = .disallow
        // Set no read timeout, which would race with each request's deadline.
        configuration.timeout = .init(connect: TimeAmount(limits.connect))
        // Receivers on one host share a pool, which a slow one must not exhaust.
        configuration.connectionPool.concurrentHTTP1ConnectionsPerHostSoftLimit =
            limits.connectionsMax * max(1, targets.count)
        configuration.connectionPool.retryConnectionEstablishment = false
        configuration.httpVersion = .http1Only
        client = HTTPClient(configuration: configuration)
    }

    package func post(_ delivery: AlertDelivery, at time: Instant) async -> PostAnswer {
        await send(delivery, at: time).answer
    }

    package func send(_ delivery: AlertDelivery, at time: Instant) async -> ReceiverReply {
        guard let address = urls[delivery.key.target]?.address else {
            return ReceiverReply(.unanswered(reason: "unknown webhook target"))
        }
        if address.form == .webhook { return await post(delivery.body, of: delivery.key, to: address, at: time) }
        let messages = AlertMessage.all(in: delivery.body, clock: clock)
        if case .mail(let recipient) = address.form, let mailer, let message = messages.first {
            let sender = mailer.server.sender(to: recipient)
            let mail = message.mail(from: sender, to: recipient, delivery: delivery.key.deliveryID, at: time)
            return await mailer.send(mail, from: sender, to: recipient)
        }
        guard let body = address.form.body(of: messages, at: time) else {
            return ReceiverReply(.refused(reason: "the stored message is damaged"))
        }
        return await post(body, of: delivery.key, to: address, at: time)
    }

    private func post(
        _ body: [UInt8], of key: AlertDelivery.Key, to address: ReceiverAddress, at time: Instant
    ) async -> ReceiverReply {
        do {
            let response = try await client.execute(
                request(body, of: key, to: address, at: time), timeout: TimeAmount(limits.answer))
            let said = await drain(response.body)
            let inHeader = response.headers.first(name: "retry-after").flatMap {
                RetryAfter.microseconds($0, now: time)
            }
            let inBody = response.status == .tooManyRequests ? ReceiverAddress.Form.retryAfter(in: said) : nil
            return ReceiverReply(
                .answered(status: Int(response.status.code), retryAfter: [inHeader, inBody].compactMap(\.self).max()),
                text: String(decoding: said.prefix(ReceiverReply.textBytesMax), as: UTF8.self))
        } catch {
            return ReceiverReply(.unanswered(reason: Self.reason(of: error)))
        }
    }

    private func request(
        _ body: [UInt8], of key: AlertDelivery.Key, to url: ReceiverAddress, at time: Instant
    ) -> HTTPClientRequest {
        let timestamp = time.microseconds / 1_000_000
        var request = HTTPClientRequest(url: url.url)
        request.method = .POST
        request.headers.add(name: "content-type", value: "application/json")
        request.headers.add(name: "user-agent", value: agent)
        request.headers.add(name: "starling-alert-id", value: Self.headerText(key.deliveryID))
        request.headers.add(name: "starling-timestamp", value: "\(timestamp)")
        if let secret {
            request.headers.add(
                name: "starling-signature",
                value: Signature.header(secret: secret, timestamp: timestamp, body: body))
        }
        if let authorization = url.authorization { request.headers.add(name: "authorization", value: authorization) }
        request.body = .bytes(ByteBuffer(bytes: body))
        return request
    }

    /// Makes text safe for a header value by percent-encoding `%` and everything but visible ASCII.
    package static func headerText(_ text: String) -> String {
        var bytes: [UInt8] = []
        for byte in text.utf8 {
            if (0x21...0x7E).contains(byte), byte != UInt8(ascii: "%") {
                bytes.append(byte)
            } else {
                let digits = String(byte, radix: 16, uppercase: true)
                bytes += "%\(digits.utf8.count == 1 ? "0" : "")\(digits)".utf8
            }
        }
        return String(decoding: bytes, as: UTF8.self)
    }

    /// - Returns: the body; nothing if it is too long or too slow.
    private func drain(_ body: HTTPClientResponse.Body) async -> [UInt8] {
        await withTaskGroup(of: ByteBuffer?.self) { [limits] group in
            group.addTask { try? await body.collect(upTo: limits.drainBytesMax) }
            group.addTask {
                try? await Task.sleep(for: limits.drain)
                return nil
            }
            defer { group.cancelAll() }
            return await group.next().flatMap(\.self).map { Array($0.readableBytesView) } ?? []
        }
    }

    package func close() async {
        mailer?.close()
        try? await client.shutdown()
    }

    /// A human-readable description that omits the URL.
    private static func reason(of error: any Error) -> String {
        switch error {
        case let error as HTTPClientError where error == .deadlineExceeded: "no answer in time"
        case let error as HTTPClientError where error == .connectTimeout: "no connection in time"
        case let error as HTTPClientError: error.shortDescription
        case is NIOSSLError, is NIOSSLExtraError:
            "TLS failed; check that the port speaks https, and that this machine trusts a certificate for that name"
        case is ChannelError: "cannot connect"
        case let error as IOError: String(cString: strerror(error.errnoCode))
        case let error as NIOConnectionError:
            error.connectionErrors.first.map { reason(of: $0.error) } ?? "\(error.host) has no address"
        default: String(describing: type(of: error))
        }
    }
}
