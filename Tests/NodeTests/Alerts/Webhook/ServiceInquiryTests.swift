import Alerting
import Harness
import NIOCore
import Node
import Ports
import Synchronization
import Telemetry
import Testing

/// Replaces each answer of an `AlertReceiver`, which has no body, by the next of these.
private final class Answers: ChannelOutboundHandler, Sendable {
    typealias OutboundIn = IOData
    typealias OutboundOut = ByteBuffer

    private let bodies: Mutex<ArraySlice<String>>

    init(_ bodies: [String]) { self.bodies = Mutex(bodies[...]) }

    func write(context: ChannelHandlerContext, data: NIOAny, promise: EventLoopPromise<Void>?) {
        guard unwrapOutboundIn(data).readableBytes > 0, let body = bodies.withLock({ $0.popFirst() }) else {
            return context.write(data, promise: promise)
        }
        let text = "HTTP/1.1 200 OK\r\ncontent-length: \(body.utf8.count)\r\n\r\n\(body)"
        context.write(wrapOutboundOut(ByteBuffer(string: text)), promise: promise)
    }
}

/// What the poster asks a service before and after a message.
@Suite(.timeLimit(.minutes(2))) struct ServiceInquiryTests {
    private static func alarm(on occasion: String) -> [UInt8] {
        let text = """
            {"id":"d/t/1","event":"start","kind":"anomaly","device_id":"d","type":"t","priority":"high",
            "start":"2026-11-22T15:04:05.000Z","finding":{"text":"9, above the limit of 8"},"occasion":"\(occasion)"}
            """
        return Array(text.utf8)
    }

    private static func post(_ bodies: [[UInt8]], answering texts: [String], to address: (String) -> String)
        async throws -> (answers: [PostAnswer], requests: [String])
    {
        let (script, time) = (Answers(texts), Instant(microseconds: 1_795_359_846_000_000))
        let service = try await AlertReceiver([]) { try $0.pipeline.syncOperations.addHandler(script) }
        let text = address("http://127.0.0.1:\(service.port)")
        let url = try #require(WebhookURL(text))
        let poster = WebhookPoster([url], secret: nil, version: "9", environment: [:])
        let key = AlertDelivery.Key(alert: "d/t/1", event: .start, target: url.target.id)
        var answers: [PostAnswer] = []
        for body in bodies {
            answers.append(await poster.post(AlertDelivery(key: key, body: body, created: time, next: time), at: time))
        }
        await poster.close()
        await service.close()
        return (answers, service.requests.map { "\($0.method) \($0.path)" })
    }

    @Test func aReminderLeavesTheLastMessagesOfTheDayToANewAlarm() async throws {
        let (answers, requests) = try await Self.post(
            [Self.alarm(on: "reminder"), Self.alarm(on: "first")],
            answering: [#"{"limits":{"messages":250},"stats":{"messages_remaining":3}}"#]
        ) { "ntfy+\($0)/topic" }
        #expect(requests == ["GET /v1/account", "POST /"])
        #expect("\(answers[0])".hasPrefix("withheld"))
        #expect(PostVerdict(answers[1]) == .delivered)
    }

    @Test func anSMSThatTheCarrierBlocksIsNotCalledSent() async throws {
        let (answers, requests) = try await Self.post(
            [Self.alarm(on: "first"), AlertBody.inquiry(about: "SM1", isLast: false)],
            answering: [#"{"sid":"SM1","status":"queued"}"#, #"{"status":"undelivered","error_code":30007}"#]
        ) { "twilio:AC1:token@+15550100?from=+15550199&url=\($0)" }
        let path = "/2010-04-01/Accounts/AC1/Messages"
        #expect(requests == ["POST \(path).json", "GET \(path)/SM1.json"])
        #expect(answers[0] == .queued(receipt: "SM1"))
        #expect("\(answers[1])".hasPrefix("undelivered") && "\(answers[1])".contains("a filter took it for spam"))
    }

    @Test func aCallThatNobodyAnswersIsNotCalledSentAndAnEndRingsNobody() async throws {
        let end = Self.alarm(on: "first").dropLast() + #","end":"2026-11-22T15:09:05.000Z"}"#.utf8
        let inquiry = AlertBody.inquiry(about: "CA1", isLast: false)
        let (answers, requests) = try await Self.post(
            [Self.alarm(on: "first"), inquiry, inquiry, Array(end)],
            answering: [#"{"sid":"CA1","status":"queued"}"#, #"{"status":"ringing"}"#, #"{"status":"no-answer"}"#]
        ) { "call:AC1:token@+15550100?from=+15550199&url=\($0)" }
        let path = "/2010-04-01/Accounts/AC1/Calls"
        #expect(requests == ["POST \(path).json", "GET \(path)/CA1.json", "GET \(path)/CA1.json"])
        #expect(answers.prefix(2) == [.queued(receipt: "CA1"), .queued(receipt: "CA1")])
        #expect(answers[2] == .undelivered(reason: "nobody answered the call") && PostVerdict(answers[3]) == .delivered)
    }

    @Test func onlyPushoversOwnConfirmationCountsAsSent() async throws {
        let (answers, requests) = try await Self.post(
            Array(repeating: Self.alarm(on: "first"), count: 3),
            answering: [#"{"status":1}"#, #"{"status":0,"errors":["SECRET is invalid"]}"#, "<p>Log in</p>"]
        ) { "pushover:token@SECRET?url=\($0)" }
        #expect(Set(requests) == ["POST /1/messages.json"])
        #expect(answers.map { PostVerdict($0) == .delivered } == [true, false, false])
        #expect("\(answers[1])".hasPrefix("undelivered") && "\(answers[1])".contains("… is invalid"))
    }
}
