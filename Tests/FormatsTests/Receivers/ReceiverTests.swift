import Formats
import Foundation
import Messages
import Telemetry
import Testing

@Suite struct ReceiverTests {
    static let now = Instant(rfc3339: "2026-11-22T15:30:00Z") ?? .epoch
    static var end: [String: Any] { ["event": "end", "end": "2026-11-22T15:16:05.000Z"] }

    static func messages(_ changes: [String: Any] = [:]) throws -> [AlertMessage] {
        let body: [String: Any] = [
            "id": "press-7/t/1", "kind": "anomaly", "device_id": "press-7", "type": "t", "value": 91.50000000001,
            "start": "2026-11-22T15:04:05.000Z", "reason": "7.2 σ above its usual 14:00 value", "model": "t@1",
            "priority": "high", "url": "https://p/#/device/press-7",
        ]
        let bytes = try JSONSerialization.data(withJSONObject: body.merging(changes) { $1 })
        return AlertMessage.all(in: Array(bytes), clock: LocalClock(first: 3_600_000_000))
    }

    static func body(_ address: String, _ changes: [String: Any] = [:]) throws -> JSONTree {
        let bytes = try #require(try ReceiverAddress(address).form.body(of: messages(changes), at: now))
        return try #require(JSONTree(parsing: bytes[...]))
    }

    @Test(arguments: [
        ("https://h/x?a=b", "webhook", "https://h/x?a=b"), ("ops=HTTP://u:p@h:8/", "ops", "http://h:8/"),
        ("alertmanager+http://h:9093", "alertmanager", "http://h:9093/api/v2/alerts"),
        ("alertmanager+http://h/am/?team=a", "alertmanager", "http://h/am/api/v2/alerts"),
        ("phone=ntfy+https://:tk@h/sub/farm", "phone", "https://h/sub/"),
        ("slack+https://h/services/T/B/X", "slack", "https://h/services/T/B/X"),
        ("discord+https://h/1/X?thread_id=2", "discord", "https://h/1/X?thread_id=2&wait=true"),
        ("telegram:1:A-b@-100", "telegram", "https://api.telegram.org/bot1:A-b/sendMessage"),
        ("pagerduty:R0?url=https://eu.example", "pagerduty", "https://eu.example/v2/enqueue"),
        ("pagerduty:R0?url=https://eu.example/v2/enqueue", "pagerduty", "https://eu.example/v2/enqueue"),
        ("discord+https://h/api/webhooks/1/X", "discord", "https://h/api/v10/webhooks/1/X?wait=true"),
        ("discord+https://h/api/v7/webhooks/1/X", "discord", "https://h/api/v10/webhooks/1/X?wait=true"),
        ("discord+https://h/api/v9/webhooks/1/X", "discord", "https://h/api/v9/webhooks/1/X?wait=true"),
        ("teams+https://a.logic.azure.com/w?sp=%2Fa&sig=b", "teams", "https://a.logic.azure.com/w?sp=%2Fa&sig=b"),
        ("webhook+https://a.logic.azure.com/w", "webhook", "https://a.logic.azure.com/w"),
        ("https://biologic.azure.com/workflows/1", "webhook", "https://biologic.azure.com/workflows/1"),
        ("twilio:AC1:T@+1555?from=+1666", "twilio", "https://api.twilio.com/2010-04-01/Accounts/AC1/Messages.json"),
        ("twilio:AC1:T@+1555?from=MG1&url=http://h:8", "twilio", "http://h:8/2010-04-01/Accounts/AC1/Messages.json"),
        ("call:AC1:T@+1555?from=+1666", "call", "https://api.twilio.com/2010-04-01/Accounts/AC1/Calls.json"),
        ("pushover:T@U", "pushover", "https://api.pushover.net/1/messages.json"),
        ("mailto:anna+farm@example.org", "mail", ""),
    ])
    func thePrefixChoosesTheRequest(text: String, name: String, url: String) throws {
        let address = try ReceiverAddress(text)
        #expect(address.name == name && address.url == url)
    }

    @Test(arguments: [
        "", "fax+https://h/SECRET", "ntfy+https://h/", "ntfy+https://h/SECRET!", "slack+ftp://h/SECRET",
        "telegram:SECRET",
        "telegram:SECRET/../x@1", "pagerduty:", "pagerduty:SECRET?x=1", "mailto:a@b\r\nBcc: c@d", "mailto:a",
        "night=https://h/SECRET", "alertmanager+http://h?device=SECRET", "alertmanager+http://h?a-b=SECRET",
        "teams+h/SECRET", "webhook+SECRET", "twilio:", "twilio:AC1:SECRET@+1555", "twilio:AC1:SECRET@1555?from=+1",
        "twilio:SECRET@+1555?from=+1", "twilio:AC1/..:SECRET@+1555?from=+1", "twilio:AC1:SECRET@+1555?from=+1&x=1",
        "pushover:SECRET", "pushover:SECRET@", "pushover:SECRET@@U", "pushover:SECRET@U?x=1", "call:",
        "call:AC1:SECRET@+1555?from=Farm",
        "sms+https://h/?key=SECRET", "sms+https://h/#key=SECRET", #"sms+https://h/#{"SECRET":{text}}"#,
        "sms+https://SECRET:{text}@h/", "sms+https://{text}/SECRET?t={text}",
    ])
    func aBadAddressIsRefusedWithoutBeingQuoted(text: String) throws {
        let fault = try #require(throws: AddressFault.self) { try ReceiverAddress(text) }
        #expect(!fault.expected.contains("SECRET"))
    }

    @Test(arguments: [
        "https://prod-1.westus.logic.azure.com:443/SECRET", "https://a.b.environment.api.powerplatform.com/SECRET",
        "https://Farm.Webhook.Office.com./SECRET", "https://flow.microsoft.com/SECRET",
        "http://h/workflows/1/triggers/manual/paths/invoke?sig=SECRET",
    ])
    func anAddressOfTeamsIsNoPlainWebhook(text: String) throws {
        let fault = try #require(throws: AddressFault.self) { try ReceiverAddress(text) }
        #expect(fault.expected.contains("teams+https://") && !fault.expected.contains("SECRET"))
        let plain = try ReceiverAddress("webhook+" + text)
        #expect(plain.text == text && plain.form == .webhook)
    }

    @Test func aListIsNotSplitWithinATemplate() {
        let entries = [
            "https://a/#b", #"sms+https://h#{"a":{"b":1,"c":"}\","},"t":"{text}"}"#, "", "sms+http://h#{text}",
        ]
        #expect(ReceiverAddress.entries(in: entries.joined(separator: " , ")) == entries)
    }

    @Test(arguments: [
        ("pi", "a@farm.example", "pi.farm.example"), ("pi.lan.", "a@farm.example", "pi.lan"),
        ("_Anna's Pi\r\n", "a@my_farm.example", "Anna-s-Pi.my-farm.example"), ("", "a@b", "starling.b"),
        ("pi", "a@_", "starling.invalid"),
    ])
    func theGreetingHasAFullName(host: String, sender: String, name: String) throws {
        #expect(MailServer.greetingName(host: host, sender: try #require(Mailbox(sender))) == name)
    }

    @Test(arguments: [
        ("https://h/hook/k3y", "<html><style>p{}</style>\n<pre>Cannot POST /hook/k3y</pre>", "Cannot POST /…/…"),
        ("https://h/a?to=b&SECRET", "a bad\u{1B}\r\nway to b: %3FSECRET", "… bad way to …: %3F…"),
        ("https://me:p%40ss@h", "me, p@ss, p%40ss, Basic bWU6cEBzcw==", "…, …, …, Basic …"),
        ("telegram:12:SECRET@7", "no /bot12:SECRET/", "no /bot…/"), ("pagerduty:K1", "bad key K1", "bad key …"),
        ("twilio:AC1:T0@+1555?from=+1666", "AC1:T0 to +1555", "…:… to …"),
        ("call:AC1:T0@+1555?from=+1666", "AC1:T0 to +1555", "…:… to …"), ("pushover:T0@U0", "T0 or U0", "… or …"),
        ("https://h", "550 <a@b> no", "550 <a@b> no"),
        (#"sms+https://h#{"k":["k3y",4711],"t":"{text}"}"#, "k3y or 4711", "… or …"),
        ("sms+https://h#k=k3y&t={text}", "k3y", "…"), ("https://h/x", "", ""),
        (
            "https://h/SECRET", String(repeating: "x", count: 194) + "SECRET!!!!",
            String(repeating: "x", count: 194) + "……"
        ),
    ])
    func anAnswerIsShownWithoutSecrets(address: String, answer: String, words: String) throws {
        #expect(try ReceiverAddress(address).secrets.words(of: Array(answer.utf8)) == words)
    }

    @Test func aMailServerNeedsTLSForALogin() throws {
        let server = try MailServer("smtp://a%40b.example:SECRET@h")
        let recipient = try #require(Mailbox("c@d"))
        #expect(server.url == "smtp://h:587" && server.needsTLS && server.sender(to: recipient).text == "a@b.example")
        #expect(!"\(server) \(String(reflecting: server))".contains("SECRET"))
        for text in ["smtp://a:b@h?tls=off", "smtps://h?tls=off", "smtp://h?from=x", "http://h"] {
            #expect(throws: AddressFault.self) { try MailServer(text) }
        }
    }

    @Test func alertmanagerGetsTheSameLabelsWhateverChanges() throws {
        let address = "alertmanager+http://h?team=dairy"
        let start = try Self.body(address, ["priority": "low"]).elements[0]
        let end = try Self.body(address, Self.end.merging(["place": "Yard", "value": 3]) { $1 }).elements[0]
        #expect(start["labels"] == end["labels"] && start[path: ["labels", "team"]] == .text("dairy"))
        #expect(
            start["endsAt"] == .text("2026-11-25T15:30:00.000Z") && end["endsAt"] == .text("2026-11-22T15:16:05.000Z"))
        let ahead = try Self.body(address, ["start": "2026-11-22T15:33:00Z", "end": "2026-11-22T15:34:00Z"]).elements[0]
        #expect(ahead["startsAt"] == .text("2026-11-22T15:30:00.000Z") && ahead["endsAt"] == ahead["startsAt"])
    }

    @Test func longTextsAreCutToEachServicesLimit() throws {
        let long = [
            "device_name": String(repeating: "@🐄*", count: 2_000), "id": String(repeating: "d", count: 300),
            "acknowledge_url": "https://p/" + String(repeating: "s", count: 900),
        ]
        for (address, path, bytesMax) in [
            ("ntfy+http://h/t", ["message"], 4_096), ("discord+http://h", ["content"], 2_000),
            ("telegram:T@1", ["text"], 4_096), ("pagerduty:K", ["payload", "summary"], 1_024),
            ("pagerduty:K", ["dedup_key"], 255), ("slack+http://h", ["text"], 4_000),
        ] {
            #expect(
                (16...bytesMax).contains(try Self.body(address, long)[path: path]?.text?.utf8.count ?? 0), "\(address)")
        }
    }

    @Test func aLineBreakInANameAddsNoLineAndNoHeader() throws {
        let name = ["device_name": "x\r\nBcc: e@evil.example\r\n.\u{2028}\u{202E}=?utf-8?Q?y?="]
        let text = try #require(try Self.body("slack+http://h", name)["text"]?.text)
        #expect(text.unicodeScalars.count(where: ShownText.isHarmful) == 2)
        #expect(text.hasSuffix("high priority, since 2026-11-22 16:04.\nhttps://p/#/device/press-7"))
        let mailbox = try #require(Mailbox("a@b"))
        let mail = try #require(try Self.messages(name).first).mail(
            from: mailbox, to: mailbox, delivery: "d", at: Self.now)
        let lines = String(decoding: mail, as: UTF8.self).components(separatedBy: "\r\n")
        #expect(lines.allSatisfy { $0.utf8.count <= 76 && $0.allSatisfy(\.isASCII) && !$0.contains("Bcc") })
        #expect(lines.contains("Date: 22 Nov 2026 15:30:00 +0000"))
    }

    @Test(
        arguments: [
            (#"{"retry_after":0.25}"#, 250_000), (#"{"parameters":{"retry_after":7}}"#, 7_000_000),
            (#"{"retry_after":1e300}"#, 3_600_000_000), (#"{"retry_after":-1}"#, nil), ("slow down", nil),
        ] as [(String, Int64?)])
    func aDelayIsReadFromTheBody(body: String, microseconds: Int64?) {
        #expect(ReceiverAddress.Form.retryAfter(in: Array(body.utf8)) == microseconds)
    }
}
