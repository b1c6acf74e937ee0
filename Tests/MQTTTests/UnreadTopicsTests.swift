import MQTTCore
import Ports
import Telemetry
import Testing

@testable import MQTT

struct UnreadTopicsTests {
    private func survey(_ topics: [String], _ payload: String) throws -> TopicSurvey {
        var unread = UnreadTopics(Interpreter(rules: try TopicRules(["presets"])))
        for topic in topics { unread.note(MQTTMessage(topic, Array(payload.utf8))) }
        return unread.result
    }

    @Test(arguments: [
        (["plant/tank/level", "plant/tank/t", "plant/vat/t"], "3", "plant/{device}/{type}"),
        (["farm/barn/north/t"], #"{"value":3}"#, "farm/barn/{device}/{type}"),
        (["site/a/1/t/state", "site/b/2/t/state"], "on", "site/{device}/{device}/{type}/state"),
        (["v1/x/telemetry", "v1/y/telemetry"], #"{"t":3}"#, "v1/{device}/telemetry"),
        (["/a,b/fridge"], #"{"t":3}"#, "/+/{device}"), (["fridge/t", "oven/t"], "3", "{device}/{type}"),
        (["fridge"], "3", "{device}"),
    ])
    func aProposedPatternReadsEachTopicIntoItsOwnSeries(topics: [String], payload: String, pattern: String) throws {
        let proposals = try survey(topics + ["tele/a/SENSOR", "zigbee2mqtt/bridge/info"], payload).proposals
        #expect(proposals.map(\.pattern) == [pattern] && proposals.map(\.topicsCount) == [topics.count])
        var interpreter = try Interpreter(pattern)
        #expect(Set(topics.flatMap { interpreter.read($0, payload).samples.map(\.series) }).count == topics.count)
    }

    @Test func whatNoPatternCanReadIsListedToo() throws {
        #expect(try survey(["camera/1/picture"], "{ broken").proposals.map(\.pattern) == [nil])
    }

    @Test func tooManyTopicsAreTold() throws {
        let survey = try survey((0...UnreadTopics.topicsMax).map { "plant/\($0)/t" }, "1")
        #expect(survey.proposals.map(\.topicsCount) == [UnreadTopics.topicsMax] && survey.trouble != nil)
    }

    @Test(arguments: [
        ([0x20, 2, 0, 5], "password"), ([0x20, 2, 0, 0, 0x90, 3, 0, 1, 0x80], "#"), ([0x48, 0], "MQTT"),
    ])
    func aRefusalEndsTheListening(bytes: [UInt8], word: String) {
        var session = ListeningSession(login: MQTTLogin(clientID: "a"))
        _ = session.handle(.received(link: 0, bytes))
        _ = session.handle(.closed(link: 0, trouble: nil))
        #expect(session.trouble?.contains(word) == true && !session.isReady)
    }
}
