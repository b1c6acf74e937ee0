import Alerting
import Detection
import Ports
import Telemetry
import Testing

/// A broken limit gives way to another, as when a limit for a kind replaces that of one device.
struct LimitSwapTests {
    private static func limit(_ id: String, high: Double = 8, for seconds: Int64) -> AlarmLimit {
        AlarmLimit(id: id, metric: Metric(unchecked: "t"), low: nil, high: high, patience: seconds * 1_000_000)
    }

    private func seenBreach(for seconds: Int64) -> SiteBench {
        var site = SiteBench(Self.limit("old", for: seconds))
        site.sender.core.valueLimits = site.owner.models.limits
        #expect((0..<3).flatMap { _ in site.hear(9, for: 70) }.count == 1)
        site.see()
        return site
    }

    private func use(_ limits: [AlarmLimit], in site: inout SiteBench) {
        site.owner.models.limits = LimitIndex(limits)
        site.sender.core.valueLimits = site.owner.models.limits
    }

    @Test(arguments: [0, 100] as [Int64], [[["new"]], [["old", "new"], ["new"]], [["new"], ["newer"]]])
    func anEqualLimitIsNoNews(seconds: Int64, steps: [[String]]) {
        for isHeardBetween in [false, true] {
            var site = seenBreach(for: seconds)
            var told: [BodyText] = []
            for ids in steps {
                use(ids.map { Self.limit($0, for: seconds) }, in: &site)
                told += isHeardBetween ? site.hear(9, for: 70) : site.pass(for: 70)
            }
            told += (0..<4).flatMap { _ in site.hear(9, for: 70) }
            #expect(told.map(\.text) == [] && site.state == .acknowledged)
            #expect(site.hear(4, for: 70).map { $0.has("ended_because", #""recovered""#) } == [true])
        }
    }

    @Test func anotherBoundIsNews() {
        var site = seenBreach(for: 0)
        use([Self.limit("new", high: 6, for: 0)], in: &site)
        #expect(site.hear(9, for: 70).count == 1 && site.state == .open)
    }
}
