import Foundation
import Harness
import Node
import Platform
import Ports
import Telemetry
import Testing

@Suite(.timeLimit(.minutes(2))) struct WebhookTests {
    private static let time = Instant(microseconds: 1_795_359_845_999_999)
    private static let body = Array(#"{"id":"d/t/1","event":"start"}"#.utf8)

    private static func delivery(_ target: AlertTarget, alert: AlertID = "press 7/ü/1") -> AlertDelivery {
        AlertDelivery(
            key: AlertDelivery.Key(alert: alert, event: .start, target: target.id), body: body, created: time,
            next: time)
    }

    /// Posts `times` times to a receiver that follows the script.
    private static func post(
        _ script: [AlertReceiver.Behaviour], secret: String? = nil, limits: WebhookPoster.Limits = .init(),
        times: Int = 1
    ) async throws -> (answers: [PostAnswer], requests: [AlertReceiver.Request]) {
        let receiver = try await AlertReceiver(script)
        let url = try #require(WebhookURL(receiver.url + "?x=1"))
        let poster = WebhookPoster([url], secret: secret, version: "9", limits: limits)
        var answers: [PostAnswer] = []
        for _ in 0..<times { answers.append(await poster.post(delivery(url.target), at: time)) }
        await poster.close()
        await receiver.close()
        return (answers, receiver.requests)
    }

    @Test func anAlertArrivesAsItIs() async throws {
        let (answers, requests) = try await Self.post([], secret: "s3cret", times: 2)
        #expect(answers == [.answered(status: 204, retryAfter: nil), .answered(status: 204, retryAfter: nil)])
        let request = try #require(requests.first)
        #expect(request.method == "POST" && request.path == "/hook?x=1")
        #expect(request.body == Self.body)
        #expect(request.headers["content-type"] == "application/json")
        #expect(request.headers["user-agent"] == "starling/9")
        #expect(request.headers["starling-timestamp"] == "1795359845")
        #expect(request.id == "press%207/%C3%BC/1/start")
        #expect(request.id.removingPercentEncoding == "press 7/ü/1/start")
        // Verify the signature as a receiver would.
        let code = SHA256.hmac(Array("1795359845.".utf8) + Array(Self.body), key: Array("s3cret".utf8))
        let hex = code.map { String(format: "%02x", $0) }.joined()
        #expect(request.headers["starling-signature"] == "sha256=" + hex)
    }

    @Test func withoutASecretNothingIsSigned() async throws {
        let (_, requests) = try await Self.post([])
        #expect(requests.first?.headers["starling-signature"] == nil)
        #expect(requests.first?.headers["authorization"] == nil)
    }

    @Test(
        arguments: [
            (500, [:], nil), (410, [:], nil), (429, ["Retry-After": "7"], 7_000_000), (503, ["retry-after": "0"], 0),
            (429, ["Retry-After": "soon"], nil), (429, ["Retry-After": "999999999999999999999"], 3_600_000_000),
            (302, ["Location": "http://127.0.0.1:1/elsewhere"], nil), (307, ["Location": "/hook2"], nil),
        ] as [(Int, [String: String], Int64?)])
    func answersAreTold(status: Int, headers: [String: String], after: Int64?) async throws {
        let script: [AlertReceiver.Behaviour] = [.status(status, headers: headers.map { ($0.key, $0.value) })]
        let (answers, requests) = try await Self.post(script)
        #expect(answers == [.answered(status: status, retryAfter: after)])
        // Redirects are not followed.
        #expect(requests.count == 1)
    }

    @Test func aHungReceiverTimesOut() async throws {
        var limits = WebhookPoster.Limits()
        limits.answer = .milliseconds(300)
        let receiver = try await AlertReceiver([.hang])
        let url = try #require(WebhookURL(receiver.url))
        let poster = WebhookPoster([url], secret: nil, version: "9", limits: limits)
        // On a busy machine, more posts than the first may time out.
        var answers: [PostAnswer] = []
        try await until {
            answers.append(await poster.post(Self.delivery(url.target), at: Self.time))
            return answers.last == .answered(status: 204, retryAfter: nil)
        }
        #expect(answers.contains(.unanswered(reason: "no answer in time")))
        #expect(receiver.requests.count >= 2 && receiver.requests.count <= answers.count)
        await poster.close()
        await receiver.close()
    }

    @Test func anAnswerWithoutEndIsAnAnswer() async throws {
        var limits = WebhookPoster.Limits()
        limits.drain = .milliseconds(200)
        let (answers, _) = try await Self.post([.drip], limits: limits, times: 2)
        #expect(answers == [.answered(status: 200, retryAfter: nil), .answered(status: 204, retryAfter: nil)])
    }

    @Test func aDisconnectIsNoAnswer() async throws {
        let (answers, requests) = try await Self.post([.takeAndHangUp], times: 2)
        guard case .unanswered(let reason) = answers[0] else {
            Issue.record("\(answers)")
            return
        }
        #expect(!reason.isEmpty)
        #expect(answers[1] == .answered(status: 204, retryAfter: nil))
        // Each post sends the same body, and the poster does not retry on its own.
        #expect(requests.map(\.body) == [Self.body, Self.body])
    }

    @Test func aClosedPortIsNoAnswer() async throws {
        let port = try LoopbackPort.free()
        let url = try #require(WebhookURL("http://127.0.0.1:\(port)/secret-path"))
        let poster = WebhookPoster([url], secret: nil, version: "9")
        let answer = await poster.post(Self.delivery(url.target), at: Self.time)
        guard case .unanswered(let reason) = answer else {
            Issue.record("\(answer)")
            return
        }
        #expect(!reason.contains("secret-path"))
        let stranger = await poster.post(Self.delivery(AlertTarget(id: "?", label: "?")), at: Self.time)
        #expect(stranger == .unanswered(reason: "unknown webhook target"))
        await poster.close()
    }

    @Test func userAndPasswordAreSentAndNeverPrinted() async throws {
        let receiver = try await AlertReceiver()
        let url = try #require(WebhookURL("http://me:xq%3Ass@127.0.0.1:\(receiver.port)/zebra"))
        let poster = WebhookPoster([url, url], secret: nil, version: "9")
        #expect(poster.targets.count == 1)
        _ = await poster.post(Self.delivery(url.target), at: Self.time)
        let expected = Data("me:xq:ss".utf8).base64EncodedString()
        #expect(receiver.requests.first?.headers["authorization"] == "Basic " + expected)
        var dumped = ""
        dump(url, to: &dumped)
        for text in ["\(url)", String(reflecting: url), dumped, "\(url.target)"] {
            #expect(!text.contains("xq") && !text.contains("zebra"), "\(text)")
        }
        await poster.close()
        await receiver.close()
    }

    @Test func aGatewayWithoutABodyGetsAGet() async throws {
        let receiver = try await AlertReceiver()
        let url = try #require(WebhookURL("sms+\(receiver.url)?to=+1555&text={text}"))
        let poster = WebhookPoster([url], secret: nil, version: "9")
        var delivery = Self.delivery(url.target)
        #expect(await poster.post(delivery, at: Self.time) == .unanswered(reason: "the stored message is damaged"))
        delivery.body = Array(#"{"id":"1","kind":"test","start":"2026-11-22T15:04:05Z","finding":{"text":"a&b"}}"#.utf8)
        #expect(await poster.post(delivery, at: Self.time) == .answered(status: 204, retryAfter: nil))
        let request = try #require(receiver.requests.first)
        #expect(request.method == "GET" && request.path == "/hook?to=%2B1555&text=a%26b")
        #expect(request.body.isEmpty && request.headers["content-type"] == nil)
        await poster.close()
        await receiver.close()
    }

    @Test(arguments: [
        ("https://h", "webhook", false), ("alertmanager+http://h", "alertmanager", false),
        ("pagerduty:K", "pagerduty", false), ("phone=ntfy+https://h/t", "ntfy", true), ("mailto:a@b", "mail", true),
        ("teams+https://h", "teams", true), ("twilio:AC1:T@+1?from=+2", "twilio", true),
        ("sms+https://h/{text}", "sms", true),
    ])
    func aTargetSaysWhetherPeopleReadIt(text: String, form: String, isRead: Bool) throws {
        let target = try #require(WebhookURL(text)).target
        #expect(target.form == form && target.isRead == isRead)
    }

    /// Waiting messages are stored under the id, so it must outlast an upgrade.
    @Test func theIdIsThatOfTheGivenAddress() {
        #expect(WebhookURL("webhook+https://h/a")?.target == WebhookURL("https://h/a")?.target)
        let discord = "discord+https://h/api/webhooks/1/X"
        let digest = SHA256.hash(Array(discord.utf8)).prefix(8).map { String(format: "%02x", $0) }.joined()
        #expect(WebhookURL(discord)?.target.id == digest)
    }

    @Test func addressesAreToldApart() throws {
        let texts = [
            "http://h/a", "http://h/b", "https://h/a", "http://h:81/a", "http://u:p@h/a", "HTTP://h/a?x",
        ]
        let urls = texts.compactMap { WebhookURL($0) }
        #expect(urls.count == texts.count && Set(urls.map(\.target.id)).count == texts.count)
        #expect(
            urls.map(\.target.label) == [
                "http://h", "http://h", "https://h", "http://h:81", "http://h", "http://h",
            ])
        for bad in ["", "h", "ftp://h", "http://", "http:///a", "http://h:0/", "http://h:99999/"] {
            #expect(WebhookURL(bad) == nil, "\(bad)")
        }
    }
}
