package import Telemetry

/// The series whose formula was removed. They keep their history, so they are still listed, but get no more readings.
package struct EndedFormulas: Hashable, Sendable {
    /// How long after the removal an owner may still compute a result, in microseconds.
    private static let spreadMax: Int64 = 10_000_000
    /// How far the time of the last result can be after the removal, in microseconds. A sender's clock may be ahead.
    private static let lagMax: Int64 = Alert.aheadMax + 60_000_000

    private var ends: [Series: Instant] = [:]

    package var isEmpty: Bool { ends.isEmpty }

    package mutating func take(_ entry: NameEntry, of metric: Metric, version: Int64) {
        let end = Instant(microseconds: PlantChange.tick(of: version))
        ends[Series(device: entry.device, metric: metric)] = entry.value.isEmpty ? end : nil
    }

    package mutating func keep(where isKept: (Series) -> Bool) { ends = ends.filter { isKept($0.key) } }

    package func devices(changedSince former: Self) -> [DeviceID] {
        self == former ? [] : ends.filter { former.ends[$0.key] != $0.value }.keys.map(\.device)
    }

    /// False once a later reading shows that the device sends this metric itself.
    package func contains(_ series: Series, newest time: Instant?) -> Bool {
        ends[series].map { (time ?? $0).microseconds(since: $0) <= Self.lagMax } ?? false
    }

    fileprivate func contains(_ series: Series, heardAt time: Instant) -> Bool {
        ends[series].map { time.microseconds(since: $0) <= Self.spreadMax } ?? false
    }
}

extension NameCatalogue {
    /// A derived series gets no readings either if one of its own device's operands is dropped. Without that of another, it falls silent.
    package func isDropped(_ series: Series) -> Bool {
        roles.role(of: series) == .dropped
            || formulas[series.device]?[series.metric]?.ownOperands.contains {
                roles.role(of: Series(device: series.device, metric: $0)) == .dropped
            } == true
    }

    /// Whether a person has seen to it that no reading follows the one that was received at this time.
    package func hasEnded(_ series: Series, heardAt time: Instant) -> Bool {
        isDropped(series) || endedFormulas.contains(series, heardAt: time)
    }
}
