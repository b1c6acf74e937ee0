import Messages
import Telemetry
import Testing

struct ReplyTopicTests {
    private func topic(_ address: String, _ publicURL: String?) throws -> ReplyTopic? {
        ReplyTopic(of: try ReceiverAddress("ntfy+" + address), publicURL: publicURL)
    }

    @Test(arguments: [
        nil, "https://barn-pi:8080", "http://192.168.1.5", "http://100.64.0.9", "https://pi.fritz.box",
        "http://[fd00::1]:80",
    ])
    func aNodeThatPhonesCannotReachGetsReplies(_ publicURL: String?) throws {
        #expect(
            try topic("https://ntfy.sh/farm", publicURL)?.link(with: "T")
                == "https://ntfy.sh/farm-seen?firebase=no&message=T")
    }

    @Test(arguments: [
        ("https://ntfy.sh/farm", "https://starling.farm.example"), ("https://ntfy.sh/farm", "http://[2001:db8::1]"),
        ("https://ntfy.sh/farm?seen=direct", "http://10.0.0.1"), ("http://10.0.0.2/farm", "http://10.0.0.1"),
        ("https://:token@push.example/farm", "http://10.0.0.1"),
    ])
    func otherwiseTheButtonPostsToTheNode(address: String, publicURL: String) throws {
        #expect(try topic(address, publicURL) == nil)
    }

    @Test func onlyTheNodeUsesTheLogin() throws {
        let name = String(repeating: "a", count: 64)
        let found = try #require(try topic("http://10.0.0.2/push/\(name)?auth=abc&seen=reply", "https://farm.example"))
        #expect(found.name.count == 64 && !found.link(with: "T").contains("abc"))
        #expect(
            found.server.request(reading: [found, found]).url
                == "http://10.0.0.2/push/\(found.name),\(found.name)/json?poll=1&since=all&auth=abc")
        #expect(throws: AddressFault.self) { try topic("https://ntfy.sh/farm?seen=yes", nil) }
    }

    @Test func onlyWholeMessagesAreReplies() {
        let lines = [
            #"{"id":"a","time":1800000000,"event":"open"}"#,
            #"{"id":"b","time":1800000001,"event":"message","message":"T"}"#,
            #"{"id":"c","time":1e300,"event":"message","message":"T"}"#, #"{"id":"d","#,
        ]
        #expect(ReplyTopic.replies(in: Array(lines.joined(separator: "\n").utf8)).map(\.id) == ["b"])
    }
}
