import Testing

@testable import MQTT

struct OverlapAdviceTests {
    private var interpreter: Interpreter
    private var presumed = PresumedCopies()

    init() throws { interpreter = Interpreter(rules: try TopicRules(["presets", "{device}/{type}"])) }

    private mutating func advice(after copies: [String: Int]) -> String? {
        presumed.add(copies, where: interpreter.mayGiveReadings)
        return presumed.advice
    }

    @Test mutating func topicsWithoutReadingsNeitherGiveNorHideIt() {
        let others = ["homeassistant/status"] + (1...200).map { "shellies/pump\($0)/online" }
        for topic in others { #expect(advice(after: [topic: 1]) == nil) }
        #expect(advice(after: ["zigbee2mqtt/barn": 1])?.contains("zigbee2mqtt/barn") == true)
    }

    @Test mutating func itLastsUntilTheCopiesOfAllTopicsAreGivenBack() {
        let topics = (1...200).map { "zigbee2mqtt/barn\($0)" }
        let first = advice(after: [topics[0]: 1])
        for topic in topics.dropFirst() { #expect(advice(after: [topic: 1]) == first) }
        for topic in topics.dropLast() { #expect(advice(after: [topic: -1]) != nil) }
        #expect(advice(after: [topics[199]: -1]) == nil)
    }

    @Test mutating func aTopicThatOnlyDiscoveryNamesGivesIt() {
        #expect(advice(after: ["heat/b1/flow/now": 1]) == nil)
        interpreter.read("homeassistant/sensor/b1/flow/config", #"{"stat_t":"heat/b1/flow/now","dev":{"ids":["b1"]}}"#)
        #expect(advice(after: ["heat/b1/flow/now": 1]) != nil)
    }
}
