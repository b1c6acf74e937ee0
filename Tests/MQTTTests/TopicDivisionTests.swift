import MQTTCore
import Testing

@testable import MQTT

@Suite struct TopicDivisionTests {
    private func filters(_ entries: [String], readers: Int, discovered: [String] = []) throws -> [[String]] {
        let rules = try TopicRules(entries)
        let division = try TopicDivision(rules.entries, readers: readers)
        return (0..<readers).map {
            rules.subscriptions(discovered: discovered, share: .topics(division, reader: $0)).map(\.text)
        }
    }

    @Test func theReadersGetTheEntriesInTurn() throws {
        let given = try filters(["a/{device}", "b/{device}", "c/{device}", "starling"], readers: 2)
        #expect(given == [["a/+", "c/+"], ["b/+", "starling/+/data", "starling/+/availability"]])
    }

    @Test func entriesThatCanMatchOneTopicStayTogether() throws {
        let given = try filters(["a/{device}/x", "b/{device}", "c/{device}/y", "{device}/1/+"], readers: 2)
        #expect(given == [["a/+/x", "c/+/y", "+/1/+"], ["b/+"]])
    }

    @Test func whatDiscoveryNamesIsReadOnce() throws {
        let given = try filters(["a/{device}", "b/{device}"], readers: 2, discovered: ["b/1", "b/1/#", "c"])
        #expect(given == [["a/+", "c"], ["b/+", "b/1/#"]])
    }

    @Test func anIdleReaderIsAMistake() {
        let error = #expect(throws: MQTTSettingsError.self) {
            try filters(["a/{device}/{type}", "b/{device}/{type}", "shelly"], readers: 2)
        }
        #expect(error?.reason.contains("only 1 of 2 readers, because a topic can match several of a/") == true)
    }

    @Test func filtersOverlapIfATopicMatchesBoth() {
        func paths(_ levels: [String]) -> [String] {
            let longer = { (paths: [String]) in paths.flatMap { path in levels.map { path + "/" + $0 } } }
            return levels + longer(levels) + longer(longer(levels))
        }
        let filters = paths(["a", "b", "+", "#"]).filter(TopicPattern.isFilter).map(TopicFilter.init)
        let topics = paths(["a", "b"]).map(TopicFilter.levels)
        for one in filters {
            for other in filters {
                let isShared = topics.contains { one.covers($0) && other.covers($0) }
                #expect(one.overlaps(other) == isShared, "\(one.text) and \(other.text)")
            }
        }
    }
}
