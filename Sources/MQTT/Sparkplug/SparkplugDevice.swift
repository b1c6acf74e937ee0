import Formats
import Telemetry

/// A device, or an edge node with its own metrics. It sends only changes, so the reader repeats what still holds
/// (docs/develop/decisions/0059).
struct SparkplugDevice: Sendable {
    private struct Held {
        var sample: Sample
        var heardAt: Moment
        /// The time that its sender gave. `sample` has that of the last repetition.
        let changedAt: Instant?
    }

    /// How often values are repeated, in microseconds. With the half for which a fresh one is not, that is less than the
    /// shortest silence.
    static let repeatPeriod: Int64 = 30_000_000
    /// The reading that says that a device lives while none of its values is known.
    static let lifeMetric = Metric(unchecked: "sparkplug_online")

    let id: DeviceID
    private(set) var birth = SparkplugBirth()
    /// Whether no death can have passed unseen since the device's last message.
    var isSure = true
    /// Since when a death may have been lost, unless the device has sent since.
    private(set) var presumedSince: Moment?
    /// Whether data has come that the birth does not explain.
    private(set) var lacksBirth = false
    private var held: [Metric: Held] = [:]
    private var repeatAt: Moment?
    /// How far the sender's clock is ahead, in microseconds. A repetition by another clock could overtake a change.
    private var clockLead: Int64 = 0

    init(_ id: DeviceID, birth: SparkplugBirth = SparkplugBirth()) { (self.id, self.birth) = (id, birth) }

    /// What counts towards the limit of metrics.
    var size: Int { 1 + max(birth.definitions.count, held.count) }

    /// Whether there is anything to watch. Many edge nodes have only the metrics of the protocol.
    var hasMetrics: Bool { !held.isEmpty || birth.definitions.keys.contains { !SparkplugBirth.isControl($0) } }

    /// Without a birth, no session is known whose death would end the repetitions.
    var isRepeated: Bool { isSure && !birth.definitions.isEmpty && hasMetrics }

    mutating func read(_ payload: SparkplugPayload, isBirth: Bool, at receivedAt: Instant, _ now: Moment)
        -> PayloadValues
    {
        func time(_ milliseconds: UInt64?) -> PayloadTime {
            PayloadTime(milliseconds.map { .number(Double($0)) }, receivedAt: receivedAt)
        }
        var values = PayloadValues()
        let sent = time(payload.time)
        if isBirth || payload.items.contains(where: { !$0.isHistorical }) {
            (isSure, presumedSince, clockLead) = (true, nil, sent.instant?.microseconds(since: receivedAt) ?? 0)
        }
        repeatAt = repeatAt ?? now.advanced(byMicroseconds: Self.repeatPeriod)
        for item in payload.items where !item.isTemplate {
            guard let series = series(of: item, &values) else { continue }
            let meaning = birth.meaning(of: item, named: series.metric.text)
            if meaning == .left(.unread, SparkplugBirth.missed) { lacksBirth = true }
            if let left = meaning.rejection(of: series, sample: nil) { values.unstored.add(left) }
            // In a birth, a metric's time is that of its last change, which may be weeks ago.
            let own = item.time == nil || isBirth && !item.isHistorical ? sent : time(item.time)
            guard var sample = meaning.sample(of: series, at: own.instant) else {
                if !item.isHistorical { held[series.metric] = nil }
                continue
            }
            if own == .wrong { values.hasWrongTime = true }
            if item.isHistorical, sample.time == nil {
                values.unstored.add(Rejection(.unread, of: id, field: series.metric.text, reason: Self.timeless))
                continue
            }
            if !item.isHistorical { hold(&sample, now) }
            values.add(sample)
        }
        return values
    }

    private static let timeless = "is historical, but has no valid time: set the edge node's clock"

    /// - Returns: nil for an item that is no reading, or that is now listed as not understood.
    private mutating func series(of item: SparkplugPayload.Item, _ values: inout PayloadValues) -> Series? {
        guard let name = birth.name(of: item) else {
            lacksBirth = true
            // The alias may stand for a value that is being repeated.
            held = [:]
            values.unstored.add(
                Rejection(
                    .unread, of: id, field: "alias", reason: SparkplugBirth.missed, sample: item.alias.map(String.init))
            )
            return nil
        }
        guard !SparkplugBirth.isControl(name) else { return nil }
        guard let metric = Metric(name) else {
            values.unstored.add(
                Rejection(.unread, of: id, field: "name", reason: PayloadValues.badDevice, sample: name))
            return nil
        }
        return Series(device: id, metric: metric)
    }

    private mutating func hold(_ sample: inout Sample, _ now: Moment) {
        if let old = held[sample.series.metric], let time = sample.time, let changedAt = old.changedAt,
            let last = old.sample.time
        {
            // A value that a newer one has overtaken holds no longer. After more time, the sender's clock was set back.
            if time < changedAt, now.microseconds(since: old.heardAt) < SparkplugEdge.reorderTimeout { return }
            // A change may have been on its way while the old value was repeated.
            if time >= changedAt, time <= last, last > changedAt { sample.time = last.advanced(byMicroseconds: 1_000) }
        }
        held[sample.series.metric] = Held(sample: sample, heardAt: now, changedAt: sample.time)
    }

    /// A message may have been lost, so what was heard before `moment` may have changed.
    mutating func forget(before moment: Moment, _ now: Moment) {
        held = held.filter { $0.value.heardAt >= moment }
        if held.isEmpty { presumedSince = presumedSince ?? now }
    }

    mutating func repetitions(at time: Instant, _ now: Moment) -> [Sample] {
        guard repeatAt.map({ $0 <= now }) ?? true else { return [] }
        repeatAt = now.advanced(byMicroseconds: Self.repeatPeriod)
        guard isRepeated else { return [] }
        let time = Instant(microseconds: time.advanced(byMicroseconds: clockLead).microseconds / 1_000 * 1_000)
        var samples = [
            Sample(
                series: Series(device: id, metric: Self.lifeMetric), value: 1, time: time, labels: .init(role: .stored))
        ]
        for (metric, var one) in held
        where metric != Self.lifeMetric && now.microseconds(since: one.heardAt) >= Self.repeatPeriod / 2 {
            one.sample.time = max(time, one.sample.time ?? time)
            held[metric] = one
            samples.append(one.sample)
        }
        return samples
    }
}
