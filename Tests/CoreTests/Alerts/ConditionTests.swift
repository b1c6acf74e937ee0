import Alerting
import Ports
import Telemetry
import Testing

struct ConditionTests {
    /// A kind of alarm that the product knows nothing of.
    private struct Calibration: ConditionSource {
        let isOverdue: Bool
        let strand = AnomalyEpisode.Strand.reported("calibration")

        func conditions(in scene: AlarmScene) -> [Condition] {
            let series = AlertBench.episode("probe", 0).series
            var alert = Alert(
                AnomalyEpisode(
                    id: AlertID.anomaly(of: series, from: scene.time).with("calibration"), kind: .anomaly,
                    series: series,
                    start: scene.time, peak: scene.time, end: nil, score: 0.6, value: 0,
                    reason: "its calibration is overdue", model: ModelID(name: "calibration", version: 0)),
                fate: .unwanted)
            alert.priority = .medium
            return isOverdue ? [Condition(alert, wordsEvery: 0)] : []
        }

        func absence(of alarm: Alarm, in scene: AlarmScene) -> Absence? {
            isOverdue ? nil : Absence(.recovered, after: 5_000_000)
        }
    }

    private func pass(_ seconds: Int, isOverdue: Bool, mutes: [Mute] = [], _ bench: inout AlertBench) -> [AlertDelivery]
    {
        (0..<seconds).flatMap { _ in
            bench.wait(1)
            bench.answerLook { $0.mutes = mutes }
            bench.note(bench.core.handle(reportOf: Calibration(isOverdue: isOverdue), now: bench.now, at: bench.time))
            bench.recordAll()
            return bench.answerPosts()
        }
    }

    @Test func aNewKindIsHeldToldEndedAndContinuedLikeAnyOther() {
        var bench = AlertBench.sender()
        let mute = Mute(scope: Mute.Scope(), since: bench.time, until: nil, reason: "")
        #expect(pass(10, isOverdue: true, mutes: [mute], &bench).isEmpty)
        let start = pass(10, isOverdue: true, &bench)
        #expect(start.map(\.priority) == [.medium] && BodyText(start).has("text", #""its calibration is overdue""#))
        #expect(pass(4, isOverdue: false, &bench).isEmpty && pass(4, isOverdue: true, &bench).isEmpty)
        #expect(BodyText(pass(10, isOverdue: false, &bench)).has("ended_because", #""recovered""#))
        #expect(pass(10, isOverdue: true, &bench).map(\.key.alert) == start.map(\.key.alert))
    }
}
