import Alerting
import Core
import Ports
import Telemetry
import Testing

/// Weekdays in rules, and rules that contradict each other. The bench's clock starts on a Sunday at 15:00 UTC.
@Suite struct RuleTests {
    @Test(arguments: [
        ("sat-sun: nothing", 0, false), ("sat-sun: nothing", 9, true), ("mon-fri 08:00-17:00: nothing", 0, true),
        ("mon-fri 08:00-17:00: nothing", 17, false), ("sun night: nothing", 14, false),
        ("mon night: nothing", 14, true),
        ("phone: Fri-Mon: nothing", 0, false), ("wed|sun: nothing", 0, false), ("sun: nothing", 0, false),
    ])
    func aRuleHoldsOnItsDays(text: String, offsetHours: Int64, isSent: Bool) throws {
        let rule = try #require(AlertRule(text))
        var bench = AlertBench.sender {
            ($0.targets, $0.rules) = ([AlertTarget(id: "p", label: "", name: "phone")], [rule])
            $0.clock = LocalClock(first: offsetHours * 3_600_000_000)
        }
        bench.give(.heard([AlertBench.episode("d", 0)]))
        bench.wait(3)
        #expect(bench.deliverAll().isEmpty != isSent)
    }

    @Test func aReceiverMayBeCalledLikeADay() {
        #expect(AlertRule("sun: sat: nothing", receivers: ["sun"])?.receiver == "sun")
    }

    @Test(arguments: ["repeat", "repeat 0s", "repeat soon", "unseen 15m", "mon-xyz 8-9: nothing", "8-9 mon: nothing"])
    func otherTextsAreNoRules(text: String) { #expect(AlertRule(text) == nil) }

    @Test(arguments: [
        ("a: only high", "a: only low", true), ("only high", "a: only low|medium", true),
        ("a: night: only high", "a: 23-2: only low", true), ("a: only place Barn", "a: only place Yard", true),
        ("only device a*", "only device b*", true), ("a: repeat 5m", "a: repeat 1h", true),
        ("a: unseen for 5m", "a: unseen for 1h", true), ("a: nothing", "a: repeat 5m", true),
        ("a: only high", "b: only low", false), ("a: night: only high", "a: day: only low", false),
        ("night: only high", "a: only low", false), ("a: only place Barn", "a: only place barn/north", false),
        ("only type a*", "only type *b", false), ("repeat 5m", "a: repeat never", false),
        ("a: only high", "a: sat-sun: nothing", false), ("a: repeat 5m", "a: night: repeat 1h", false),
    ])
    func contradictionsAreFound(one: String, other: String, isFound: Bool) throws {
        let rules = try [one, other].map { try #require(AlertRule($0)) }
        #expect((AlertRule.contradiction(in: rules) != nil) == isFound)
        #expect((AlertRule.contradiction(in: rules.reversed()) != nil) == isFound)
    }
}
