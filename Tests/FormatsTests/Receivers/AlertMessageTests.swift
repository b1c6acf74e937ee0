import Formats
import Foundation
import Messages
import Telemetry
import Testing

/// What people read, and how each form carries it.
@Suite struct AlertMessageTests {
    static let link = "https://p/seen/a%2Fb?s=x_y"
    static let sentence = "Milk of Tank 3 in Barn/North: 9.2 °C, above the limit of 8 °C."

    static var tank: [String: Any] {
        [
            "device_name": "Tank 3", "place": "Barn/North", "type_name": "Milk", "unit": "°C", "value": 9.2,
            "finding": ["text": "9.2 °C, above the limit of 8 °C"], "acknowledge_url": link, "occasion": "first",
        ]
    }

    private static func merged(_ changes: [[String: Any]]) -> [String: Any] {
        changes.reduce([:]) { $0.merging($1) { $1 } }
    }

    private static func message(_ changes: [String: Any]...) throws -> AlertMessage {
        try #require(try ReceiverTests.messages(merged(changes)).first)
    }

    static func request(_ address: String, _ changes: [String: Any]...) throws -> ReceiverRequest {
        let messages = try ReceiverTests.messages(merged(changes))
        return try #require(try ReceiverAddress(address).request(telling: messages, at: ReceiverTests.now))
    }

    static func fields(_ form: some Collection<UInt8>) -> [String: String] {
        let pairs = String(decoding: form, as: UTF8.self).split(separator: "&").map { item in
            item.split(separator: "=").map { PercentCoding.decode($0, plusIsSpace: true) ?? "" }
        }
        return Dictionary(pairs.map { ($0[0], $0[1]) }) { $1 }
    }

    @Test func aStartSaysWhatIsWrong() throws {
        let series: [String: Any] = ["kind": "silence", "finding": ["text": "no readings", "of_series": true]]
        let fleet: [String: Any] = [
            "kind": "fleet", "model": "none", "finding": ["text": "9 devices fell silent: a, b"], "places": ["A"],
        ]
        #expect(try Self.message(Self.tank).sentence == Self.sentence)
        #expect(try Self.message(Self.tank, series).sentence == "Milk of Tank 3 in Barn/North is silent: no readings.")
        #expect(try Self.message(Self.tank, series).title == "Urgent alarm: Tank 3, Milk")
        #expect(try Self.message(fleet).sentence == "9 devices fell silent: a, b. They are in A.")
        #expect(try Self.message(fleet).title == "Urgent alarm: 9 devices fell silent")
        #expect(try Self.message(["model": "device-watch@1", "finding": ["text": "r"]]).sentence == "press-7: r.")
    }

    @Test func anEndDoesNotClaimThatAllIsWell() throws {
        let (end, subject) = (ReceiverTests.end, "Milk of Tank 3 in Barn/North")
        let series: [String: Any] = ["kind": "silence", "finding": ["text": "", "of_series": true]]
        #expect(
            try Self.message(Self.tank, end).sentence
                == "\(subject): the alarm is over after 12 min. At its worst it was 9.2 °C.")
        #expect(
            try Self.message(Self.tank, end, ["accepted": true]).sentence
                == "\(subject): this was accepted as normal after 12 min, which ends the alarm.")
        #expect(try Self.message(Self.tank, end, series).sentence == "\(subject): the alarm is over after 12 min.")
        #expect(try Self.message(end, ["kind": "silence"]).sentence == "press-7 reports again after 12 min.")
        #expect(try Self.message(Self.tank, end).acknowledgeLink == nil)
    }

    @Test(arguments: Ending.allCases, ["anomaly", "fleet", "system"])
    func onlyARecoveryGetsTheGreenTick(why: Ending, kind: String) throws {
        let changes = Self.merged([ReceiverTests.end, ["kind": kind, "ended_because": why.name]])
        let text = try #require(try ReceiverTests.body("slack+https://h/x", changes)["text"]?.text)
        #expect([text.hasPrefix("✅"), text.contains("is over")] == [why == .recovered, why == .recovered])
    }

    @Test func aReminderGivesTheLastReading() throws {
        let present: [String: Any] = ["timestamp": "2026-11-22T15:34:00.000Z", "value": 8.5]
        let sentence = try Self.message(Self.tank, ["present": present]).sentence
        #expect(sentence == Self.sentence + " Last reading: 8.5 °C (2026-11-22 16:34).")
    }

    @Test func aMessageOfAnOlderReleaseGetsThePlainWords() throws {
        let limit: [String: Any] = ["reason": "91.5 is above the limit oil-1ukhb5b of 9", "unit": "°C"]
        let deleted = ["reason": "reported offline; its readings are deleted", "kind": "silence"]
        #expect(try Self.message().sentence == "t of press-7: higher than usual at this hour: 91.5.")
        #expect(try Self.message(limit).sentence == "t of press-7: 91.5 °C, above the limit of 9 °C.")
        #expect(
            try Self.message(deleted, ReceiverTests.end).sentence
                == "The readings of press-7 were deleted, which ends its alarm.")
    }

    @Test(arguments: [("returned", "again"), ("graver", "worse"), ("worse", "worse"), ("reminder", "still not seen")])
    func aRepeatedStartSaysWhy(occasion: String, words: String) throws {
        let changes = Self.merged([Self.tank, ["occasion": occasion, "limit_since": "2026-11-22T15:14:00Z"]])
        #expect(try Self.message(changes).title == "Urgent alarm, \(words): Tank 3, Milk")
        let text = try #require(try ReceiverTests.body("slack+http://h", changes)["text"]?.text)
        #expect(text.lowercased().hasPrefix("🚨 \(words): milk") && text.contains("since 2026-11-22 16:14."))
    }

    @Test(arguments: [
        ("ntfy+http://h/t", ["actions", "0", "url"]), ("slack+http://h", ["text"]), ("discord+http://h", ["content"]),
        ("telegram:T@1", ["text"]), ("pagerduty:K", ["links", "1", "href"]),
        ("alertmanager+http://h", ["0", "annotations", "acknowledge_url"]),
        ("teams+http://h", ["attachments", "0", "content", "actions", "1", "url"]),
    ])
    func theLinkThatAcknowledgesSurvivesALongName(address: String, path: [String]) throws {
        let changes = Self.merged([Self.tank, ["device_name": String(repeating: "🐄*", count: 2_000)]])
        #expect(try ReceiverTests.body(address, changes)[path: path]?.text?.hasSuffix(Self.link) == true)
    }

    @Test func ntfyGetsAButtonThatPosts() throws {
        let button: JSONTree = [
            "action": .text("http"), "label": .text("Seen"), "url": .text(Self.link), "method": .text("POST"),
            "clear": .boolean(true),
        ]
        #expect(try ReceiverTests.body("ntfy+http://h/t", Self.tank)["actions"] == .array([button]))
        #expect(try ReceiverTests.body("ntfy+http://h/t")["actions"] == nil)
    }

    @Test func aCardKeepsNamesPlain() throws {
        let body = try ReceiverTests.body("teams+http://h", ["device_name": "*a* {{{DATE(2026-11-22T15:14:00Z)}}"])
        let blocks = try #require(body[path: ["attachments", "0", "content", "body"]]).elements
        let texts = blocks.compactMap { $0[path: ["inlines", "0", "text"]]?.text }
        #expect(blocks.allSatisfy { $0["type"] == .text("RichTextBlock") } && texts.count == 3)
        #expect(texts[1].contains("*a*") && !texts.joined().contains("{{"))
    }

    @Test(arguments: [("+1666", "From"), ("MGFarm", "From"), ("MG0123abcd", "MessagingServiceSid")])
    func twilioGetsAFormInTheGSMAlphabet(from: String, field: String) throws {
        let address = "twilio:AC1:T@+1555?from=\(from)"
        let request = try Self.request(address, Self.tank)
        let text = "Urgent alarm: Milk of Tank 3 in Barn/North: 9.2 C, above the limit of 8 C.\nSeen: \(Self.link)"
        #expect(Self.fields(request.body) == ["To": "+1555", field: from, "Body": text])
        #expect(request.contentType == "application/x-www-form-urlencoded")
        #expect(try ReceiverAddress(address).authorization == "Basic QUMxOlQ=")
    }

    @Test func aPlaceholderIsEscapedForWhereItStands() throws {
        let changes: [String: Any] = ["kind": "test", "finding": ["text": #"a&b="c"+\/ü#{text}"#]]
        let text = try Self.message(changes).sentence
        let get = try Self.request("sms+https://h/s?k=a%2Fb&to=+1555&t={text}", changes)
        #expect(get.contentType == nil && get.body.isEmpty)
        #expect(Self.fields(get.url.utf8.drop { $0 != 0x3F }.dropFirst()) == ["k": "a/b", "to": "+1555", "t": text])
        let form = try Self.request("sms+https://h/s#to=+1555&t={text}", changes)
        #expect(form.url == "https://h/s" && Self.fields(form.body) == ["to": "+1555", "t": text])
        for comma in [",", "%2C"] {
            let json = try Self.request(#"sms+https://h/s#{"to":"+1555"\#(comma)"t":"Farm: {text}"}"#, changes)
            #expect(json.contentType == "application/json")
            #expect(JSONTree(parsing: json.body[...]) == ["to": .text("+1555"), "t": .text("Farm: " + text)])
        }
    }

    @Test func anSMSStaysShort() throws {
        let request = try Self.request(
            "sms+https://h#t={text}", Self.tank, ["device_name": String(repeating: "x", count: 2_000)])
        let text = try #require(Self.fields(request.body)["t"])
        #expect(text.allSatisfy(\.isASCII) && text.count <= 306 && text.hasSuffix(Self.link))
    }
}
