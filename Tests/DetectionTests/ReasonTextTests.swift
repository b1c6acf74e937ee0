import Detection
import Telemetry
import Testing

/// A stored reading has only its reason, which must say the same as the finding that its owner made.
@Suite struct ReasonTextTests {
    static let signs: [(AnomalyReason, AlarmSign)] = [
        (.unseen(value: 9, edge: 2), .far), (.beyond(value: 3, edge: 2), .level), (.rare(value: 1), .contact),
        (.stuck(value: 1, microseconds: 1), .stuck), (.standing, .stuck), (.drifted(by: 1), .drift),
        (.staying(above: true, value: 1, microseconds: 1), .pattern), (.spike(deviations: 9, hour: 3), .level),
        (.staying(above: false, value: 1, microseconds: 1), .pattern), (.stillOutside(microseconds: 1), .level),
    ]

    @Test(arguments: signs) func signAndRangesAreReadBack(reason: AnomalyReason, sign: AlarmSign) throws {
        let usual = [-18.5 ... -17, 1e-7...2e20]
        for isRate in [false, true] {
            var finding = reason.finding
            finding.mark(isRate: isRate, isStillFar: false)
            finding.add(usual: usual)
            #expect(finding.sign == sign && finding.usual == usual)
            for var one in try [
                finding, #require(finding.weighed(against: nil)), #require(finding.weighed(against: 1.234)),
            ] {
                one.add(readings: 3)
                expectSame(one)
                for closing in [Finding.Closing.deletion, .removalOfLimit, .retirement] {
                    expectSame(one.closed(by: closing))
                    #expect(one.closed(by: closing).closed(by: nil) == one)
                }
            }
        }
    }

    private func expectSame(_ finding: Finding, by model: ModelID = .none) {
        #expect(Finding(parsing: finding.reason, by: model) == finding)
        #expect(Finding(fields: finding.fields(by: model), reason: finding.reason, by: model) == finding)
    }

    @Test(arguments: [0, -0.000_4, 0.999_6, 1.234_567, -47.25, 12_345.6, 3e20])
    func everyFindingEqualsItsParsedReason(number: Double) {
        let (a, b) = (Metric(unchecked: "a"), Metric(unchecked: "b"))
        let span = Int64(min(abs(number), 1e6) * 1e6)
        let own: [AnomalyReason] = [
            .spike(deviations: number, hour: nil), .unseen(value: number, edge: 2), .rare(value: number), .notFinite,
            .restless(times: number), .stuck(value: number, microseconds: span), .drifted(by: number),
            .stillOutside(microseconds: span), .isolated(score: 0.7, line: 0.6),
        ]
        let joint: [AnomalyReason] = [
            .offLevel(a, deviations: number), .offTogether(a, b), .disagreement(a, b), .unsteady(a, times: number),
        ]
        let others: [Finding] = [
            .forecast(.below, number, hours: 7), .unlikePeers(number, peers: 3, at: 5, apart: 0), .rare(state: 1 << 50),
            .unlikePeers(5, peers: 3, at: number, apart: 2), .silence(for: span, usualInterval: span), .offline,
            .retired,
            .seriesSilence(usualInterval: span), .expired(isOfSeries: true), .expired(isOfSeries: false),
            .silence(since: .epoch), .unexplained(number, by: .none, score: 0.7, readings: 2),
        ]
        for one in own.map(\.finding) + others { expectSame(one) }
        for one in joint.map(\.finding) + [.context(a, number, expected: 5)] {
            expectSame(one, by: ModelID(name: "device-watch", version: 1))
        }
        let limit = AlarmLimit(id: "l", metric: a, low: -1, high: 8, priority: .high)
        let worst = limit.finding(number)
        var group = Finding.group(of: 9, naming: [DeviceID(unchecked: "d")], more: 8, isSilence: false, worst: worst)
        group.add(left: 1, of: 9)
        for one in [worst, group.ranked(like: worst)] { expectSame(one, by: limit.model) }
    }

    @Test(arguments: ["", ";", "a; usually ", "a; usually 5 to 3", "a; usually nan to inf", "é; usually 1"])
    func otherWordsHoldNoRange(text: String) {
        #expect(Finding(parsing: text).usual == [])
    }
}
