import Alerting
import Core
import Plant
import Ports
import Telemetry
import Testing

/// What `RuleHearing` foretells, beside what the sender does. The bench's clock starts on a Sunday at 15:00 UTC.
@Suite struct HearingTests {
    private static let device = DeviceID(unchecked: "new")
    private static let names: NameCatalogue = {
        var names = NameCatalogue().applying([
            NameEntry(device, .name, "Milk tank"), NameEntry(device, .place, "Barn/North"),
        ])
        var fitting = Fitting(DeviceID(unchecked: "old"), by: device, entered: .epoch)
        fitting.hasBegun = true
        fitting.matches = MetricMatches([.init(Metric(unchecked: "former"), Metric(unchecked: "t"))])
        names.fittings.add(fitting)
        return names
    }()

    private static let cases: [([String], [String])] = [
        (["only device Milk tank"], []), (["only device old"], []), (["only type t"], []), (["only place barn"], []),
        (["only type former"], []),
        (["only device other"], ["00:00-24:00"]), (["only type u"], ["00:00-24:00"]),
        (["a: only place Yard"], []), (["a: only place Yard", "b: only high"], ["00:00-24:00"]),
        (["night: only high"], ["00:00-06:00", "22:00-24:00"]),
        (["a: day: nothing", "b: night: nothing"], []),
        (["a: sat-sun: nothing", "b: 12-18:30: nothing"], ["sat|sun 12:00-18:30"]),
        (["sun night: nothing"], ["mon 00:00-06:00", "sun 22:00-24:00"]),
    ]

    @Test(arguments: [(false, false), (true, false), (false, true)])
    func onlyAnEndlessMuteOfEverythingStopsTheHeartbeat(hasEnd: Bool, hasDevice: Bool) {
        var bench = AlertBench.sender()
        let scope = Mute.Scope(device: hasDevice ? Self.device : nil)
        bench.wait(1.5)
        bench.answerLook {
            $0.mutes = [Mute(scope: scope, since: .epoch, until: hasEnd ? .distantFuture : nil, reason: "")]
        }
        #expect(bench.core.reachesNobody(now: bench.now) == (!hasEnd && !hasDevice))
    }

    @Test(arguments: cases)
    func theSenderIsSilentInTheForetoldHoursOnly(rules: [String], expected: [String]) throws {
        let episode = AlertBench.episode("new", 0, metric: "t.state")
        func bench(_ texts: [String], hour: Int64) throws -> AlertBench {
            let rules = try texts.map { try #require(AlertRule($0)) }
            var bench = AlertBench.sender {
                $0.targets = ["a", "b"].map { AlertTarget(id: $0, label: "", name: $0) }
                ($0.rules, $0.clock) = (rules, LocalClock(first: hour * 3_600_000_000))
            }
            bench.core.names = Self.names
            bench.give(.heard([episode]))
            bench.wait(3)
            return bench
        }
        var hearing = RuleHearing(try bench(rules, hour: 0).core.settings.audience)
        let heard = hearing.hearers(of: episode.series, .medium, names: Self.names)[.anybody]
        #expect(Week.always.subtracting(heard ?? .never).texts == expected)
        for hour: Int64 in [0, 4, 8, 12, 24] {
            var (real, foretold) = try (bench(rules, hour: hour), bench(expected.map { "\($0): nothing" }, hour: hour))
            #expect(real.deliverAll().isEmpty == foretold.deliverAll().isEmpty, "after \(hour) h")
        }
    }
}
