import Formats
import Messages
import Telemetry
import Testing

/// Joint reminders, and what services tell of quotas, messages and chats.
struct ServiceAnswerTests {
    private static let twilio = "twilio:AC1:token@+15550100?from=+15550199"

    @Test(
        arguments: [
            twilio, "ntfy+https://h/t", "discord+https://h/x", "slack+https://h/x", "telegram:1:a@-5", "pushover:T@U",
        ],
        [3, 500])
    func theLinkOfAJointReminderCoversTheAlarmsThatItShows(text: String, count: Int) throws {
        let reminders = (0..<min(count, 20)).map { number -> JSONTree in
            let texts = [
                "id": "d/t/\(number)", "kind": "anomaly", "device_id": "tank\(number)", "type": "t", "priority": "high",
                "start": "2026-11-22T15:04:05.000Z", "occasion": "reminder",
                "acknowledge_url": "https://p/seen/token\(number)." + String(repeating: "f", count: 90),
            ]
            return JSONTree(texts).setting("finding", to: ["text": .text("9.2, above the limit of 8")])
        }
        let body: JSONTree = ["reminders": .array(reminders), "count": .number(Double(count))]
        let (address, now) = (try ReceiverAddress(text), ReceiverTests.now)
        let messages = address.form.messages(in: body.bytes, clock: .utc, language: .english, at: now)
        let raw = try #require(address.request(telling: messages, at: now)).body
        let sent = try #require(PercentCoding.decode(String(decoding: raw, as: UTF8.self)[...], plusIsSpace: false))
        let shown = (0..<20).filter { sent.contains("t of tank\($0): 9.2, above the limit of 8.") }
        #expect(shown.count >= 3 && shown == (0..<20).filter { sent.contains("token\($0).") })
        #expect(sent.contains("\(count) alarms, still not seen") && !sent.contains(#""priority":2"#))
        #expect(sent.contains("and \(count - shown.count) more") == (count > 3))
    }

    @Test(arguments: [(101, 0), (100, 1), (51, 1), (50, 3), (0, 3)])
    func remindersWaitFirstAndNewHighAlarmsNever(left: Int, waiting: Int) throws {
        let answer = #"{"limits":{"messages":250},"stats":{"messages_remaining":\#(left)}}"#
        let quota = try #require(DailyQuota(answer: Array(answer.utf8)))
        let kinds = [["occasion": "reminder"], ["priority": "medium"], ["end": "2026-11-22T15:09:05.000Z"], [:]]
        let waits = try kinds.flatMap { try ReceiverTests.messages($0) }.map { quota.objection(to: $0) != nil }
        #expect(waits == kinds.indices.map { $0 < waiting })
    }

    @Test(arguments: [
        ("queued", false, "underWay"), ("queued", true, "lost"), ("sent", false, "underWay"),
        ("sent", true, "delivered"), ("delivered", false, "delivered"), ("undelivered", false, "lost"),
        ("failed", false, "lost"),
    ])
    func twiliosStatusIsRead(status: String, isLast: Bool, meaning: String) throws {
        let answer = #"{"sid":"SM1","status":"\#(status)","error_code":1e300}"#
        let report = try #require(TwilioReport(answer: Array(answer.utf8), isLast: isLast))
        #expect("\(report)".hasPrefix(meaning))
    }

    @Test(
        arguments: [("ntfy.sh", nil, 150), ("ntfy.sh", 410, 10), ("h", 410, 10), ("h", nil, 300)]
            as [(String, Int?, Int)])
    func theNodeCountsForAServerThatDoesNotTell(host: String, left: Int?, sent: Int) throws {
        let topics = try ["a", "b"].map { try ReceiverAddress("ntfy+https://\(host)/\($0)") }
        let (reminder, now) = (try ReceiverTests.messages(["occasion": "reminder"])[0], ReceiverTests.now)
        var (count, number) = (QuotaCount(), 0)
        if let left {
            let answer = #"{"limits":{"messages":2500},"stats":{"messages_remaining":\#(left)}}"#
            count.take(try #require(DailyQuota(answer: Array(answer.utf8))), of: topics[0], at: now)
        }
        while number < 300, count.quota(of: topics[0], at: now)?.objection(to: reminder) == nil {
            count.countMessage(to: topics[number % 2], at: now)
            number += 1
        }
        #expect(number == sent)
        #expect(
            count.quota(of: topics[0], at: now.advanced(byMicroseconds: 86_400_000_000))?.objection(to: reminder) == nil
        )
    }

    @Test func aGroupOfTelegramIsFollowedToItsNewID() throws {
        let address = try ReceiverAddress("telegram:1:a@-5")
        let moved = address.moved(by: Array(#"{"parameters":{"migrate_to_chat_id":-1001557912345}}"#.utf8))
        #expect(moved?.form == .telegram(chat: "-1001557912345") && moved?.url == address.url)
        #expect(address.moved(by: Array(#"{"parameters":{"migrate_to_chat_id":1e300}}"#.utf8)) == nil)
    }
}
