import Core
import Detection
import Ports
import Telemetry
import Testing

/// The owner of a pump, and another node that takes its word.
struct CueWatchTests {
    private static let flow = Series(device: DeviceID(unchecked: "pump"), metric: Metric(unchecked: "flow"))
    private static let milk = Series(device: DeviceID(unchecked: "heater"), metric: Metric(unchecked: "t"))

    private struct Side {
        var watch = CueWatch()
        var models = ModelRegistry()
        let slot = SlotCore(slot: Slot(0))

        init() {
            let clauses = LimitClauses(circumstance: Circumstance(of: flow.device, flow.metric, .init(low: 5)))
            let limit = AlarmLimit(id: "hot", metric: milk.metric, low: 72, high: nil, clauses: clauses)
            watch.use(LimitIndex([limit]), in: &models, at: .epoch)
        }

        mutating func hear(_ readings: [(second: Int, value: Double)]) {
            for (second, value) in readings {
                var call = ScoreCall(origin: LogID(high: 0, low: 1), writer: .unclaimed, number: CallNumber(0))
                call.append(
                    slot: Slot(0), series: call.add(series: [flow]), time: time(second), value: value,
                    receivedAt: .epoch,
                    position: .start)
                watch.take(call, &models, now: Moment(microseconds: 0)) { [slot] _ in slot }
            }
        }

        mutating func follow(_ owner: Side) {
            let reports = owner.watch.reports(since: 0, countMax: 10).reports
            watch.take(reports, &models, now: Moment(microseconds: 0)) { [slot] _ in slot }
        }

        func applies(at second: Int) -> Bool { !models.limits.limits(of: milk, at: time(second)).isEmpty }
    }

    private static func time(_ second: Int) -> Instant { Instant(microseconds: Int64(second) * 1_000_000) }

    private static let shift = (0..<60).map { (second: $0 * 10, value: $0 / 10 % 2 == 0 ? 0.0 : 12) }

    @Test(arguments: [
        shift.map(\.second), shift.reversed().map(\.second), [590] + shift.map(\.second), (shift + shift).map(\.second),
    ])
    func anUploadGivesTheSameRestsInAnyOrder(_ order: [Int]) {
        var owner = Side()
        owner.hear(order.map { Self.shift[$0 / 10] })
        #expect(Self.shift.map { owner.applies(at: $0.second + 5) } == Self.shift.map { $0.value > 5 })
        #expect(owner.applies(at: -1))
    }

    @Test func aPauseEndsIfNoOwnerRepeatsIt() {
        var (owner, other) = (Side(), Side())
        owner.hear([(0, 12), (10, 0)])
        other.follow(owner)
        other.watch.expire(&other.models, now: Moment(microseconds: 60_000_000), at: Self.time(60))
        #expect(other.applies(at: 5) && !other.applies(at: 1_000))
        other.watch.expire(&other.models, now: Moment(microseconds: 100_000_000), at: Self.time(100))
        #expect(!other.applies(at: 99) && other.applies(at: 100))
    }

    @Test func aNodeKeepsThePastThatARestartedOwnerLacks() {
        var (owner, restarted, other) = (Side(), Side(), Side())
        owner.hear([(0, 0), (10, 12)])
        other.follow(owner)
        restarted.hear([(20, 0)])
        other.follow(restarted)
        #expect([5, 15, 25].map(other.applies) == [false, true, false])
    }

    @Test func aCueThatKeepsChangingIsBounded() {
        var owner = Side()
        owner.hear((0..<700).map { ($0, Double($0 % 2) * 12) })
        #expect(owner.watch.reports(since: 0, countMax: 1).reports.map(\.track.runs.count) == [CueTrack.runsMax])
        #expect(owner.applies(at: 0) && !owner.applies(at: 698))
    }
}
