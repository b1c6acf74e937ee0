import Formats
import Messages
import Telemetry
import Testing

/// What Pushover and a voice call get, and how their answers are read.
struct PushAndCallTests {
    private static let pushover = "pushover:T@U"
    private static let call = "call:AC1:T@+1555?from=+1666"

    private static func fields(_ address: String, _ changes: [String: Any] = [:]) throws -> [String: String] {
        let request = try AlertMessageTests.request(address, AlertMessageTests.tank, changes)
        #expect(request.contentType == "application/x-www-form-urlencoded")
        return AlertMessageTests.fields(request.body)
    }

    @Test func pushoverGetsTheAlarmAndTheLinkThatAcknowledges() throws {
        var fields = try Self.fields(Self.pushover)
        let text = try #require(fields.removeValue(forKey: "message") as String?)
        #expect(text.hasPrefix(AlertMessageTests.sentence) && text.hasSuffix("https://p/#/device/press-7"))
        let expected = [
            "token": "T", "user": "U", "title": "Urgent alarm: Tank 3, Barn/North: 9.2 °C", "priority": "1",
            "url": AlertMessageTests.link, "url_title": "Acknowledge",
        ]
        #expect(fields == expected)
    }

    @Test func pushoverIsSilentForAnEndAndABulletin() throws {
        let changes = [
            ["priority": "low"], ["priority": "medium"], ReceiverTests.end, ["kind": "digest", "title": "D"],
        ]
        #expect(try changes.map { try Self.fields(Self.pushover, $0)["priority"] } == ["0", "0", "-1", "-1"])
    }

    @Test func pushoverGetsNothingTooLongAndNoCutLink() throws {
        let long = [
            "device_name": String(repeating: "🐄", count: 2_000),
            "acknowledge_url": "https://p/" + String(repeating: "s", count: 600),
        ]
        let fields = try Self.fields(Self.pushover, long)
        #expect(try #require(fields["title"]).utf8.count <= 250 && #require(fields["message"]).utf8.count <= 1_024)
        #expect(fields["url"] == "https://p/#/device/press-7" && fields["message"]?.hasSuffix("16:04.") == true)
    }

    @Test func aPushNamesThePlaceAndTheValue() throws {
        let present: [String: Any] = ["timestamp": "2026-11-22T15:34:00.000Z", "value": 8.5]
        let cases: [([String: Any], String)] = [
            ([:], "Urgent alarm: Tank 3, Barn/North: 9.2 °C"),
            (["present": present, "occasion": "reminder"], "Urgent alarm, still not seen: Tank 3, Barn/North: 8.5 °C"),
            (["unit": 0, "place": 0, "type_name": "Door", "state": "open"], "Urgent alarm: Tank 3: Door open"),
            (["kind": "silence"], "Urgent alarm: Tank 3, Barn/North"),
            (ReceiverTests.end, "Ended: Tank 3, Barn/North: Milk"),
        ]
        for (changes, title) in cases {
            let body = try ReceiverTests.body("ntfy+http://h/t", AlertMessageTests.tank.merging(changes) { $1 })
            #expect(body["title"]?.text == title)
        }
    }

    @Test func aCallSaysTheAlarmTwiceAndKeepsNamesPlain() throws {
        let fields = try Self.fields(Self.call, ["device_name": "A&B </Say><Dial>\u{1}\u{FFFF}"])
        let speech =
            "Starling. Urgent alarm. Milk of A&amp;B &lt;/Say&gt;&lt;Dial&gt;   in Barn/North: 9.2 °C, above the limit of 8 °C."
        #expect(fields["Twiml"] == #"<Response><Say language="en-US" loop="2">\#(speech)</Say></Response>"#)
        #expect([fields["To"], fields["From"], fields["MachineDetection"]] == ["+1555", "+1666", "Enable"])
        let long = try Self.fields(Self.call, ["device_name": String(repeating: "&", count: 5_000)])
        #expect(try #require(long["Twiml"]).count <= 4_000)
    }

    @Test func aCallSpeaksThePlantsLanguage() throws {
        let alert = ["id": "d/t/1", "kind": "anomaly", "start": "2026-11-22T15:04:05.000Z", "priority": "high"]
        let messages = AlertMessage.all(in: JSONTree(alert).bytes, clock: .utc, language: .german)
        let body = try #require(try ReceiverAddress(Self.call).form.body(of: messages, at: ReceiverTests.now))
        let twiml = try #require(AlertMessageTests.fields(body)["Twiml"])
        #expect(twiml.contains(#"language="de-DE" loop="2">Starling. Dringender Alarm. "#))
    }

    @Test func onlyACallSkipsEndsAndBulletins() throws {
        let changes = [
            [:], ["occasion": "reminder"], ["kind": "reminder", "title": "2 alarms"], ["kind": "test"],
            ReceiverTests.end, ["kind": "digest", "title": "D"],
        ]
        let messages = try changes.flatMap { try ReceiverTests.messages($0) }
        #expect(messages.map(try ReceiverAddress(Self.call).form.skips) == [false, false, false, false, true, true])
        #expect(!messages.contains(where: try ReceiverAddress(Self.pushover).form.skips))
    }

    @Test(arguments: [
        ("queued", "", "underWay", "lost"), ("ringing", "", "underWay", "lost"), ("", "", "underWay", "lost"),
        ("in-progress", "human", "underWay", "delivered"), ("completed", "human", "delivered", "delivered"),
        ("completed", "unknown", "delivered", "delivered"), ("completed", "machine_start", "lost", "lost"),
        ("completed", "fax", "lost", "lost"), ("busy", "", "lost", "lost"), ("no-answer", "", "lost", "lost"),
        ("failed", "", "lost", "lost"), ("canceled", "", "lost", "lost"),
    ])
    func onlyAnAnsweredCallCounts(status: String, answerer: String, meaning: String, atLast: String) {
        let answer = JSONTree(["status": status, "answered_by": answerer]).bytes
        #expect("\(TwilioReport(call: answer, id: "CA1", isLast: false))".hasPrefix(meaning))
        #expect("\(TwilioReport(call: answer, id: "CA1", isLast: true))".hasPrefix(atLast))
    }

    @Test(arguments: [
        (200, #"{"status":1}"#, PushoverAnswer.taken), (200, #"{"status":0}"#, .refused), (200, "<html>", .unclear),
        (400, #"{"status":0}"#, .refused), (429, #"{"status":0}"#, .overQuota), (404, "", .unclear),
        (500, #"{"status":0}"#, .unclear),
    ])
    func pushoversAnswerIsRead(status: Int, body: String, meaning: PushoverAnswer) {
        #expect(PushoverAnswer(status: status, body: Array(body.utf8)) == meaning)
    }
}
