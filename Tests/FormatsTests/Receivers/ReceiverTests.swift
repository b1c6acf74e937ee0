import Formats
import Foundation
import Telemetry
import Testing

@Suite struct ReceiverTests {
    private static let now = Instant(rfc3339: "2026-11-22T15:30:00Z") ?? .epoch
    private static var end: [String: Any] { ["event": "end", "end": "2026-11-22T15:16:05.000Z"] }

    private static func messages(_ changes: [String: Any] = [:]) throws -> [AlertMessage] {
        let body: [String: Any] = [
            "id": "press-7/t/1", "kind": "anomaly", "device_id": "press-7", "type": "t", "value": 91.50000000001,
            "start": "2026-11-22T15:04:05.000Z", "reason": "7.2 σ above its usual 14:00 value", "model": "t@1",
            "priority": "high", "url": "https://p/#/device/press-7",
        ]
        let bytes = try JSONSerialization.data(withJSONObject: body.merging(changes) { $1 })
        return AlertMessage.all(in: Array(bytes), clock: LocalClock(first: 3_600_000_000))
    }

    private static func body(_ address: String, _ changes: [String: Any] = [:]) throws -> JSONTree {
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
        ("mailto:anna+farm@example.org", "mail", ""),
    ])
    func thePrefixChoosesTheRequest(text: String, name: String, url: String) throws {
        let address = try ReceiverAddress(text)
        #expect(address.name == name && address.url == url)
    }

    @Test(arguments: [
        "", "teams+https://h/SECRET", "ntfy+https://h/", "ntfy+https://h/SECRET!", "slack+ftp://h/SECRET",
        "telegram:SECRET",
        "telegram:SECRET/../x@1", "pagerduty:", "pagerduty:SECRET?x=1", "mailto:a@b\r\nBcc: c@d", "mailto:a",
        "night=https://h/SECRET", "alertmanager+http://h?device=SECRET", "alertmanager+http://h?a-b=SECRET",
    ])
    func aBadAddressIsRefusedWithoutBeingQuoted(text: String) throws {
        let fault = try #require(throws: AddressFault.self) { try ReceiverAddress(text) }
        #expect(!fault.expected.contains("SECRET"))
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

    @Test func aMessageIsASentence() throws {
        func sentence(_ changes: [String: Any]...) throws -> String? {
            try Self.messages(changes.reduce([:]) { $0.merging($1) { $1 } }).first?.sentence
        }
        let names = ["device_name": "Press 7", "place": "Hall 1", "type_name": "Oil", "unit": "°C"]
        let silence = ["kind": "silence", "reason": "reported offline"]
        let fleet: [String: Any] = [
            "kind": "fleet", "model": "none", "reason": "9 devices fell silent", "places": ["A"],
        ]
        #expect(try sentence() == "t of press-7 is 91.5: 7.2 σ above its usual 14:00 value.")
        #expect(try sentence(names, ["reason": "91.5 is above 9"]) == "Oil of Press 7 in Hall 1 is 91.5 °C: above 9.")
        #expect(
            try sentence(names, Self.end)
                == "Oil of Press 7 in Hall 1 is back to normal after 12 min. At its worst it was 91.5 °C.")
        #expect(try sentence(names, silence) == "Press 7 in Hall 1 is silent: reported offline.")
        #expect(try sentence(silence, Self.end) == "press-7 reports again after 12 min.")
        #expect(try sentence(fleet) == "9 devices fell silent. They are in A.")
        #expect(try sentence(["model": "device-watch@1", "reason": "r"]) == "press-7 behaves unusually: r.")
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
        let long = ["device_name": String(repeating: "@🐄*", count: 2_000), "id": String(repeating: "d", count: 300)]
        for (address, path, bytesMax) in [
            ("ntfy+http://h/t", ["message"], 4_096), ("discord+http://h", ["content"], 2_000),
            ("telegram:T@1", ["text"], 4_096), ("pagerduty:K", ["payload", "summary"], 1_024),
            ("pagerduty:K", ["dedup_key"], 255),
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
