import Alerting
import Plant
import Ports
import Telemetry
import Testing

/// A rota gives an alarm to the one on duty, and never to nobody. The bench's clock starts on a Sunday at 15:00 UTC.
@Suite struct RotaTests {
    private static let start = AlertBench().time

    private static func turn(_ who: String..., hours: String = "", minutes: Range<Int64>? = nil) -> Rota.Turn {
        let ends = minutes.map {
            [$0.lowerBound, $0.upperBound].map { start.advanced(byMicroseconds: $0 * 60_000_000) }
        }
        return Rota.Turn(who, hours: LimitHours(hours), span: ends.map { $0[0]..<$0[1] })
    }

    /// The device `d` is in `Shop/Cold room`, and the receiver `cell` is Carl's phone.
    private static func broken(_ turns: [Rota.Turn], rules: [String] = [], place: String = "Shop") throws -> AlertBench
    {
        var draft = PlantDraft(of: PlantState([]), by: nil, at: start)
        draft.set([FactKey(SetupKind.receiver.rawValue, "cell"): FactValue([("name", "cell"), ("person", "Carl")])])
        try draft.setRota(of: place, turns: turns, wait: 300_000_000)
        try draft.setCalendar(of: "Shop", open: LimitHours("8-20"), holidays: [#require(.init("2026-11-22"))])
        let audience = Audience(
            targets: ["anna", "ben", "cell"].map { AlertTarget(id: $0, label: "", name: $0) },
            rules: rules.compactMap { AlertRule($0) })
        var bench = AlertBench.sender {
            ($0.audience, $0.limits.goneAfter) = (audience.following(draft.plant), 86_400_000_000)
        }
        bench.core.names = NameCatalogue().applying([NameEntry(DeviceID(unchecked: "d"), .place, "Shop/Cold room")])
        bench.give(.heard([DeliveryTests.broken(0)]))
        return bench
    }

    private static func told(_ bench: inout AlertBench, within seconds: Int = 30, seen: [Alarm] = []) -> String {
        DeliveryTests.run(&bench, for: seconds, seen: seen).map { $0.prefix { $0 != " " } }.joined(separator: " ")
    }

    private static let others = turn("anna", "ben", "carl", hours: "mon")

    @Test(arguments: [
        ([turn("ben"), turn("anna", hours: "sun 8-16"), others], "anna"),
        ([turn("anna", hours: "sun"), turn("carl", minutes: -5..<60), others], "cell"),
        ([turn("anna", hours: "sun"), turn("carl", minutes: 5..<60), others], "anna"),
        ([turn("anna", hours: "open"), turn("ben", hours: "closed"), others], "ben"),
        ([turn("anna"), turn("ben", hours: "mon")], "anna cell"), ([others], "anna ben cell"),
        ([turn("anna"), turn("ben", minutes: -60..<0), turn("carl", hours: "mon")], "anna ben"),
        ([turn("gone", "ben"), others], "ben"), ([turn("gone"), others], "anna ben cell"),
    ])
    func theOneOnDutyIsTold(turns: [Rota.Turn], who: String) throws {
        var bench = try Self.broken(turns)
        #expect(Self.told(&bench) == who)
    }

    @Test(arguments: [
        ("anna: only low", "ben"), ("anna: only place Yard", "ben"), ("ben: nothing", "anna"),
        ("anna: unseen for 2h", "ben"),
    ])
    func aRotaPassesOverThoseWhoseRulesRefuse(rule: String, who: String) throws {
        var bench = try Self.broken([Self.turn("anna", "ben"), Self.others], rules: [rule])
        #expect(Self.told(&bench) == who)
    }

    @Test func aRotaHoldsOnlyInItsPlace() throws {
        var bench = try Self.broken([Self.turn("anna"), Self.others], place: "Shop/Hall")
        #expect(Self.told(&bench) == "anna ben cell")
    }

    @Test(arguments: [false, true]) func eachNextOneIsToldWhileNobodyHasSeenIt(isSeen: Bool) throws {
        var bench = try Self.broken([Self.turn("anna", "ben", "Carl")])
        #expect(Self.told(&bench, within: 290) == "anna")
        #expect(Self.told(&bench, within: 290) == "ben")
        let seen = isSeen ? DeliveryTests.acknowledged(DeliveryTests.broken(0), bench) : []
        #expect(Self.told(&bench, within: 290, seen: seen) == (isSeen ? "" : "cell"))
    }

    @Test func theNextTurnTakesAnActiveAlarmOverAndAllWhoWereToldGetItsEnd() throws {
        var bench = try Self.broken([Self.turn("anna", hours: "8-15:05"), Self.turn("ben"), Self.others])
        #expect(Self.told(&bench, within: 290) == "anna")
        #expect(Self.told(&bench) == "ben")
        bench.give(.heard([DeliveryTests.broken(0, 320)]))
        #expect(DeliveryTests.run(&bench, for: 120) == ["anna end", "ben end"])
    }

    @Test func aPhoneThatFailsIsPassedOver() throws {
        var (bench, told) = (try Self.broken([Self.turn("anna"), Self.others]), Set<String>())
        for _ in 0..<20 {
            bench.answerLook()
            bench.wait(5)
            bench.recordAll()
            for post in exchange(&bench.posts, with: []) {
                let isDeaf = post.key.target == "anna"
                bench.give(.posted(post.key, .answered(status: isDeaf ? 503 : 200, retryAfter: nil)))
                if !isDeaf, post.key.alert == DeliveryTests.broken(0).id { told.insert(post.key.target) }
            }
        }
        #expect(told == ["ben", "cell"])
    }
}
