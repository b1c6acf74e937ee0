import Formats
import Foundation
import HTTPClient
import Messages
package import Ports
import Synchronization
package import Telemetry

/// Sends alerts in the form of each receiver, with one attempt per call. The caller handles retries.
///
/// Redirects are not followed, since they would send the alert and its signature to an unconfigured address.
/// Certificates are verified against the system's trust store. Requests use the environment's proxy.
package final class WebhookPoster: AlertPoster {
    /// This adapter's timeouts and limits.
    package struct Limits: Hashable, Sendable {
        /// The timeout of a whole request.
        package var answer = Duration.seconds(10)
        package var connect = Duration.seconds(5)
        /// The timeout of a question about a quota or a message.
        package var inquiry = Duration.seconds(3)
        /// For how long a quota keeps messages back without a new question, in microseconds.
        package var quotaKnownFor: Int64 = 60_000_000
        /// Limits on reading a response body.
        package var drain = Duration.seconds(1)
        package var drainBytesMax = 64 << 10
        /// Maximum number of connections per receiver.
        package var connectionsMax = 4

        package init() {}
    }

    /// By the target's id.
    private let addresses: Mutex<[String: ReceiverAddress]>
    private let quotas = Mutex<[String: (quota: DailyQuota, at: Instant)]>([:])
    private let spent: QuotaFile
    private let secret: String?
    private let agent: String
    private let limits: Limits
    private let client: HTTPClient
    /// That of the mail server which was used last.
    private let mailer = Mutex<Mailer?>(nil)
    private let clock: LocalClock
    private let live: LiveSettings
    package let targets: [AlertTarget]

    /// - Parameters:
    ///   - secret: the signing secret; nil disables signing.
    ///   - version: the program version, for `User-Agent`.
    ///   - clock: the time zone of the times in messages for people.
    package init(
        _ urls: [WebhookURL], secret: String?, version: String, live: LiveSettings = LiveSettings(),
        clock: LocalClock = .utc,
        spent: QuotaFile = QuotaFile(),
        limits: Limits = Limits(), environment: [String: String] = ProcessInfo.processInfo.environment
    ) {
        (self.clock, self.live, self.spent) = (clock, live, spent)
        var known: Set<String> = []
        targets = urls.map(\.target).filter { known.insert($0.id).inserted }
        addresses = Mutex(Dictionary(urls.map { ($0.target.id, $0.address) }) { first, _ in first })
        self.secret = secret
        agent = "starling/\(version)"
        self.limits = limits
        var settings = HTTPClient.Settings()
        settings.connectTimeout = limits.connect
        // Receivers on one host share a pool, which a slow one must not exhaust.
        settings.connectionsPerServerMax = limits.connectionsMax * max(1, targets.count)
        settings.environment = environment
        client = HTTPClient(settings)
    }

    package func post(_ delivery: AlertDelivery, at time: Instant) async -> PostAnswer {
        guard let address = addresses.withLock({ $0[delivery.key.target] }) else {
            return .unanswered(reason: "unknown webhook target")
        }
        if let report = await report(askedBy: delivery, address, at: time) { return PostAnswer(report) }
        let messages = address.form.messages(in: delivery.body, clock: clock, language: live.values.language, at: time)
        if messages.first.map(address.form.skips) == true { return .answered(status: 204, retryAfter: nil) }
        if let first = messages.first, let reason = await objection(to: first, of: delivery.key, address, at: time) {
            return .withheld(reason: reason)
        }
        if case .mail(let recipient) = address.form, let message = messages.first {
            guard let mailer = presentMailer() else {
                return .unanswered(reason: "mailto: needs the mail server in --smtp")
            }
            let sender = mailer.server.sender(to: recipient)
            let mail = message.mail(from: sender, to: recipient, delivery: delivery.key.deliveryID, at: time)
            return await mailer.send(mail, from: sender, to: recipient)
        }
        let request =
            address.form == .webhook
            ? address.request(posting: delivery.body) : address.request(telling: messages, at: time)
        guard let request else { return .unanswered(reason: "the stored message is damaged") }
        do {
            var answer = try await client.send(call(request, of: delivery.key, to: address, at: time))
            if let moved = address.moved(by: answer.body), let again = moved.request(telling: messages, at: time) {
                addresses.withLock { $0[delivery.key.target] = moved }
                answer = try await client.send(call(again, of: delivery.key, to: moved, at: time))
            }
            if (200..<300).contains(answer.status) { spent.change { $0.countMessage(to: address, at: time) } }
            if (200..<300).contains(answer.status),
                let report = TwilioReport.of(address.form, answer: answer.body, id: nil, isLast: false)
            {
                return PostAnswer(report)
            }
            if let variable = answer.proxyVariable, answer.status == 401 || answer.status == 403 {
                return .unanswered(
                    reason:
                        "the proxy in \(variable) or the receiver answered \(answer.status); check the logins of both")
            }
            let words = words(of: answer.body, from: address, to: messages)
            if case .pushover = address.form {
                return PostAnswer(PushoverAnswer(status: answer.status, body: answer.body), answer.status, words: words)
            }
            let inHeader = answer.retryAfter.flatMap { RetryAfter.microseconds($0, now: time) }
            let inBody = answer.status == 429 ? ReceiverAddress.Form.retryAfter(in: answer.body) : nil
            return .answered(
                status: answer.status, retryAfter: [inHeader, inBody].compactMap(\.self).max(), words: words)
        } catch {
            return .unanswered(reason: error.description)
        }
    }

    private func presentMailer() -> Mailer? {
        let server = live.values.mail
        return mailer.withLock { mailer in
            if mailer?.server != server { mailer = server.map(Mailer.init) }
            return mailer
        }
    }

    /// - Returns: nil unless the delivery is an inquiry about an SMS or a call.
    private func report(askedBy delivery: AlertDelivery, _ address: ReceiverAddress, at time: Instant) async
        -> TwilioReport?
    {
        guard address.form.isRead, let body = JSONTree(parsing: delivery.body[...]), let id = body["receipt"]?.text,
            let request = TwilioReport.request(about: id, to: address)
        else { return nil }
        let answer = await ask(request, of: delivery.key, address, at: time)
        return TwilioReport.of(address.form, answer: answer, id: id, isLast: body["is_last"] == .boolean(true))
    }

    /// Why the service's quota keeps a message back.
    private func objection(
        to message: AlertMessage, of key: AlertDelivery.Key, _ address: ReceiverAddress, at time: Instant
    ) async -> String? {
        guard let request = DailyQuota.request(to: address, before: message) else { return nil }
        if let known = quotas.withLock({ $0[key.target] }), let reason = known.quota.objection(to: message),
            time.microseconds(since: known.at).magnitude < limits.quotaKnownFor
        {
            return reason
        }
        let told = DailyQuota(answer: await ask(request, of: key, address, at: time))
        if let told { spent.change { $0.take(told, of: address, at: time) } }
        guard let quota = told ?? spent.count.quota(of: address, at: time) else { return nil }
        quotas.withLock { $0[key.target] = (quota, time) }
        return quota.objection(to: message)
    }

    /// - Returns: The answer's body; nothing if the request fails.
    private func ask(
        _ request: ReceiverRequest, of key: AlertDelivery.Key, _ address: ReceiverAddress, at time: Instant
    ) async -> [UInt8] {
        let answer = try? await client.send(call(request, of: key, to: address, at: time, timeout: limits.inquiry))
        return answer.flatMap { $0.status == 200 ? $0.body : nil } ?? []
    }

    /// A receiver may echo the message too, and whoever reads its link can acknowledge the alarm.
    private func words(of answer: [UInt8], from address: ReceiverAddress, to messages: [AlertMessage]) -> String {
        guard !answer.isEmpty else { return "" }
        var secrets = address.secrets
        for link in messages.compactMap(\.acknowledgeLink) { secrets.insert(link) }
        return secrets.words(of: answer)
    }

    private func call(
        _ request: ReceiverRequest, of key: AlertDelivery.Key, to url: ReceiverAddress, at time: Instant,
        timeout: Duration? = nil
    ) -> HTTPCall {
        let (timestamp, body) = (time.microseconds / 1_000_000, request.body)
        var call = HTTPCall(
            request.contentType == nil ? .get : .post, request.url, timeout: timeout ?? limits.answer,
            answerBytesMax: limits.drainBytesMax)
        (call.body, call.bodyTimeout) = (body, limits.drain)
        call.headers = [
            ("user-agent", agent), ("starling-alert-id", Self.headerText(key.deliveryID)),
            ("starling-timestamp", "\(timestamp)"),
        ]
        if let type = request.contentType { call.headers.append(("content-type", type)) }
        if let secret {
            call.headers.append(
                ("starling-signature", Signature.header(secret: secret, timestamp: timestamp, body: body)))
        }
        if let authorization = url.authorization { call.headers.append(("authorization", authorization)) }
        return call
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

    package func close() async {
        mailer.withLock { $0 }?.close()
        await client.close()
    }
}

extension PostAnswer {
    /// A refusal counts as undelivered, which gives it the longest pauses between attempts.
    fileprivate init(_ answer: PushoverAnswer, _ status: Int, words: String) {
        switch answer {
        case .overQuota: self = .answered(status: status, retryAfter: PushoverAnswer.quotaPause, words: words)
        case .refused: self = .undelivered(reason: "Pushover refused it; check the token and the user's key: \(words)")
        case .unclear where (200..<300).contains(status):
            self = .unanswered(reason: "answered \(status) without Pushover's confirmation; check the address")
        case .taken, .unclear: self = .answered(status: status, retryAfter: nil, words: words)
        }
    }

    fileprivate init(_ report: TwilioReport) {
        switch report {
        case .delivered: self = .answered(status: 200, retryAfter: nil)
        case .underWay(let id): self = .queued(receipt: id)
        case .lost(let reason): self = .undelivered(reason: reason)
        }
    }
}
