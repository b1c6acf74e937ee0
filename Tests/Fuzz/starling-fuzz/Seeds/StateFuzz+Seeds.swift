import Core
import Ports
import Telemetry

extension StateFuzz: Seeded {
    /// The state that an owner hands over after scoring `rows` rows, two minutes apart.
    private static func state(rows: Int, metrics count: Int) -> SlotState {
        let slot = Slot(of: device)
        var core = SlotCore(slot: slot)
        var models = models
        let now = Moment(microseconds: 0)
        var random = SeededGenerator(seed: 1)
        _ = core.handle(.owned(from: nil), now: now, models: &models)
        let gone = Tombstone(device: DeviceID(unchecked: "gone"), time: .epoch)
        _ = core.handle(.warmed([], [gone]), now: now, models: &models)
        for index in 0..<rows {
            var call = ScoreCall(
                origin: LogID(high: 1, low: 2), writer: WriterID(1), number: CallNumber(UInt64(index + 1)))
            for (metric, value) in zip(metrics, row(&random)).prefix(count) {
                let time = Instant(microseconds: Int64(index + 1) * 120_000_000)
                let series = call.add(series: [Series(device: device, metric: metric)])
                call.append(
                    slot: slot, series: series, time: time, value: value, receivedAt: time,
                    position: LogPosition(UInt64(index * metrics.count + call.count)))
            }
            let ticket = SlotCore.Ticket(UInt64(index + 1))
            _ = core.handle(.score(ticket, call, call.parts[0]), now: now, models: &models)
        }
        let pull = SlotCore.Event.pullRequested(SlotCore.PullTicket(1), by: giver)
        for case .give(_, let gift) in core.handle(pull, now: now, models: &models) {
            if let state = gift.state { return state }
        }
        return SlotState()
    }

    static func seeds() throws -> [Seed] {
        let states = [
            ("nothing", SlotState()), ("awaits-rows", SlotState(awaitsRows: true)),
            ("one-reading", state(rows: 1, metrics: 1)), ("young", state(rows: 3, metrics: 2)),
            ("warm", state(rows: 80, metrics: 1)),
            // Keep only the series that holds the panel. The other seeds cover the rest.
            ("with-panel", SlotState(series: state(rows: 2_000, metrics: 3).series.filter { $1.panel != nil })),
        ]
        return states.compactMap { name, state in encoded(state).map { Seed(name, $0) } }
    }
}
