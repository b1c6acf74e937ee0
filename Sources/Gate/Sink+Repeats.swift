package import Formats
import Ports
package import Telemetry

/// A value that its sender may only be repeating, such as a retained message.
package struct PossibleRepeat: Hashable, Sendable {
    package let sample: Sample
    package let receivedAt: Instant

    /// An equal value this much later than the latest reading is the same one by another clock, in microseconds.
    private static let clocksApartMax: Int64 = 5_000_000

    package init(_ sample: Sample, receivedAt: Instant) {
        self.sample = sample
        self.receivedAt = receivedAt
    }

    /// A value without a time may be of any age, so it is news only if it contradicts the latest one.
    /// - Parameter exists: Whether the series is stored, which that of a retired device is without a latest reading.
    fileprivate func isNews(_ value: Double, beside latest: LatestMetric?, exists: Bool) -> Bool {
        guard let latest else { return sample.time != nil && !exists }
        guard let time = sample.time else { return value != latest.value && receivedAt > latest.time }
        return time.microseconds(since: latest.time) > (value == latest.value ? Self.clocksApartMax : 0)
    }
}

extension Sink {
    /// Compares values with the flock's latest readings. Those that are news become samples, with a time.
    /// - Returns: nil if the latest readings are not all known now.
    package func news(among repeats: [PossibleRepeat]) async -> PayloadValues? {
        var query = LatestQuery()
        query.all = true
        let devices = Set(repeats.flatMap { [$0.sample.series.device, $0.sample.former?.device].compactMap(\.self) })
        if devices.count == 1 { query.device = devices.first }
        let answer = await node.readings.latest(query)
        guard answer.missing.isEmpty else { return nil }
        var latest: [Series: LatestMetric] = [:]
        for row in answer.devices where devices.contains(row.device) {
            for metric in row.metrics { latest[Series(device: row.device, metric: metric.metric)] = metric }
        }
        var values = PayloadValues()
        let names = node.names
        for one in repeats {
            let (placement, _) = book.place(one.sample, names, exists: admission.exists)
            let series = placement.series
            if one.isNews(placement.value, beside: latest[series], exists: admission.exists(series)) {
                var sample = one.sample
                sample.time = sample.time ?? one.receivedAt
                values.samples.append(sample)
            } else {
                values.unstored.add(
                    Rejection(.dropped, of: series.device, field: series.metric.text, reason: PayloadValues.oldState))
            }
        }
        return values
    }
}
