import Testing

@testable import MQTT

struct OverlapAdviceTests {
    @Test func onlyATopicWithReadingsIsNamed() throws {
        let rules = try TopicRules(["presets", "{device}/{type}"])
        let others = ["homeassistant/status", "shellies/pump/online"]
        #expect(rules.advice(onPresumedCopiesOf: others) == nil)
        #expect(rules.advice(onPresumedCopiesOf: others + ["zigbee2mqtt/barn"])?.contains("zigbee2mqtt/barn") == true)
    }
}
