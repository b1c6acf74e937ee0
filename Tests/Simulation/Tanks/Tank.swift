import Core
import Detection
import Ports
import Telemetry

/// A simulated tank at 4 °C with known faults. A real `SlotCore` scores its readings.
struct Tank {
    /// A period at an abnormal temperature. The last one may never end.
    struct Spell {
        let span: Range<Instant>
        let value: Double
    }

    let series: Series
    var spells: [Spell] = []
    private var slot: SlotCore
    private var count: UInt64 = 0

    static let metric = Metric(unchecked: "temperature")
    /// The time between two readings, in microseconds.
    static let interval: Int64 = 20_000_000
    /// The start of the simulation. Tanks have reported for three days by then.
    static let start = Instant(microseconds: 3 * 86_400_000_000)

    /// Four tanks whose normal range is already learned, and their metric's model. All seeds share them.
    static let learned: (tanks: [Tank], models: ModelRegistry) = {
        var (models, random) = (ModelRegistry(), SeededGenerator(seed: 1))
        var tanks = (0..<4).map { Tank("tank-\($0)", &models) }
        for time in stride(from: 0, to: start.microseconds, by: 300_000_000) {
            for index in tanks.indices { _ = tanks[index].report(at: Instant(microseconds: time), &models, &random) }
            for (metric, trainer) in models.metricsToTrain {
                models.activate(.detector(trainer.trainFirst(of: metric)), for: metric)
            }
        }
        return (tanks, models)
    }()

    private init(_ name: String, _ models: inout ModelRegistry) {
        series = Series(device: DeviceID(unchecked: name), metric: Self.metric)
        slot = SlotCore(slot: Slot(of: series.device))
        changeOwner(at: .epoch, &models, keepsState: false)
    }

    func spell(at time: Instant) -> Spell? { spells.first { $0.span.contains(time) } }

    /// What it has learned, as the store keeps it.
    var saved: [LatestRow] {
        var slot = slot
        return slot.takeChanged(atMost: 1)
    }

    /// Moves the device to a new owner, which restores the state from its encoded form in the store.
    mutating func changeOwner(at time: Instant, _ models: inout ModelRegistry, keepsState: Bool) {
        let known = keepsState ? slot.takeChanged(atMost: 1) : []
        slot = SlotCore(slot: slot.slot)
        for event in [SlotCore.Event.owned(from: nil), .warmed(known, [])] {
            _ = slot.handle(event, now: Moment(microseconds: time.microseconds), models: &models)
        }
    }

    mutating func report(at time: Instant, _ models: inout ModelRegistry, _ random: inout SeededGenerator)
        -> LiveReading?
    {
        let value = (spell(at: time)?.value ?? 4) + 0.4 * (random.drawUnit() - 0.5)
        count += 1
        var call = ScoreCall(origin: LogID(high: 0, low: 1), writer: .unclaimed, number: CallNumber(count))
        let place = call.add(series: [series])
        call.append(
            slot: slot.slot, series: place, time: time, value: value, receivedAt: time, position: LogPosition(count))
        guard let part = call.parts.first else { return nil }
        let now = Moment(microseconds: time.microseconds)
        for case .reply(_, _, let verdicts) in slot.handle(.score(.init(count), call, part), now: now, models: &models)
        {
            guard let verdict = verdicts.first else { continue }
            return LiveReading(
                device: series.device,
                metric: LatestMetric(metric: Self.metric, value: value, verdict: verdict, time: time, isSilent: false))
        }
        return nil
    }
}

/// A sensor behind a gateway that fails.
struct GatewaySensor {
    let series: Series
    let lastHeard: Instant
    /// When the sensor reports again, or nil if it never does.
    let back: Instant?

    var noticed: Instant { lastHeard.advanced(byMicroseconds: 3 * Tank.interval) }

    var silence: Silence {
        Silence(series: series, start: lastHeard, noticed: noticed, end: nil, value: 0, usualInterval: Tank.interval)
    }

    /// The sensor's silence episode as known at `time`.
    func silence(at time: Instant) -> AnomalyEpisode? {
        guard noticed <= time else { return nil }
        return AnomalyEpisode(
            id: .silence(of: series, from: lastHeard), kind: .silence, series: series, start: lastHeard, peak: noticed,
            end: back.flatMap { $0 <= time ? $0 : nil }, score: 0.5, value: 0, reason: "nothing heard", model: .none)
    }
}
