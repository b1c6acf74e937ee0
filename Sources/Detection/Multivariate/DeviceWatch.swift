import RealModule
package import Telemetry

/// A streaming multivariate anomaly detector over the metrics of one device.
///
/// Three control charts score each row. A MEWMA of the stationary channels finds small, persistent shifts. T² and Q,
/// which also cover the steps of wandering channels, find unusually distant rows and broken correlations. The raw score
/// is the largest ratio of a distance to its limit (`ControlLimits`). An anomaly that lasts `acceptCount` rows becomes
/// the new normal, and the levels and limits adapt to it.
///
/// It is fitted to the device's first rows and takes O(d²) per row, with a small state and no clock or history.
package struct DeviceWatch: Hashable, Sendable {
    /// λ of the MEWMA: it averages about 80 rows.
    package static let levelGain = 0.025
    /// Default and minimum number of training rows.
    package static let rowsCount = 400
    package static let rowsCountMin = 100
    /// Minimum number of metrics for multivariate detection.
    package static let metricsCountMin = 2
    package static let metricsCountMax = 16
    /// Alarming rows minus quiet rows after which a change is accepted as normal. Longer than a typical fault.
    package static let acceptCount = 1000.0
    /// On acceptance, the limits rise to this multiple of the current T² and Q.
    static let acceptMargin = 1.5
    /// A channel that contributes this fraction of T² is named as the only reason.
    static let alonePart = 2.0 / 3

    package let metrics: [Metric]
    var channels: [DeviceChannel]
    /// Indices of the channels that are not `still`, and indices into `active` of the settled ones.
    let active: [Int]
    let settled: [Int]
    /// Covariance of standardised rows of active channels.
    let covariance: SymmetricMatrix
    var lines: ControlLimits
    /// The MEWMA chart, or nil if no channel is settled.
    var levels: MEWMA?
    var subspace: SubspaceChart
    var episode = AlarmHysteresis()
    var burden = 0.0
    /// The last value of each active channel.
    var last: [Double]
    var lastTimes: [Instant]
    var lastTime: Instant
    /// The usual time between two rows in microseconds; 0 if unknown.
    let interval: Double

    /// The result of scoring one row.
    package struct Finding: Hashable, Sendable {
        /// The raw score: finite, non-negative, and 1 at the alarm threshold.
        package let raw: Double
        /// The main reason, or nil at or below the threshold.
        package let reason: AnomalyReason?
        /// Whether the anomaly has lasted so long that it is normal from the next row on.
        package let isLearned: Bool
    }

    /// Scores a row, such as a late one, without changing the state.
    package func finding(of row: [Double], at time: Instant) -> Finding {
        var copy = self
        return copy.assess(row, at: time)
    }

    /// Scores a row and updates the state.
    ///
    /// - Parameters:
    ///   - row: One value per metric, in its own unit and in the order of `metrics`. Non-finite values are ignored.
    ///   - time: Must be later than the previous row's. Use `finding(of:at:)` for late rows.
    /// - Precondition: `row` has as many values as there are metrics.
    package mutating func assess(_ row: [Double], at time: Instant) -> Finding {
        precondition(row.count == metrics.count, "\(row.count) values of \(metrics.count) metrics")
        let intervals = intervals(from: lastTime, to: time)
        if intervals >= EWMAResidual.gapFrom { levels?.fade(missed: min(intervals, EWMAResidual.gapMax)) }
        let standard = standardised(row, at: time)
        lastTime = max(lastTime, time)
        let level = levels?.take(settled.map { standard[$0] }) ?? 0
        subspace.take(standard)
        let parts = (
            level: Self.part(level, of: lines.level), tSquared: Self.part(subspace.tSquared, of: lines.tSquared),
            q: Self.part(subspace.q, of: lines.q)
        )
        let held = episode.take(parts.level, worst: max(parts.level, parts.tSquared, parts.q))
        let raw = min(max(held, parts.tSquared, parts.q), EWMAResidual.deviationsMax)
        var reason: AnomalyReason?
        if raw > 1 {
            let largest = max(held, parts.tSquared, parts.q)
            reason = largest == held ? levelReason : largest == parts.q ? relationReason : restlessReason
        }
        burden = max(0, burden + (raw > 1 ? 1 : -1))
        let isLearned = burden >= Self.acceptCount
        if isLearned { accept() }
        return Finding(raw: raw, reason: reason, isLearned: isLearned)
    }

    /// The ratio of a distance to its limit, given the squares of both.
    private static func part(_ square: Double, of line: Double) -> Double {
        (max(0, square) / line).squareRoot()
    }

    private func intervals(from: Instant, to time: Instant) -> Double {
        guard interval > 0, time > from else { return 0 }
        return Double(time.microseconds(since: from)) / interval
    }

    /// Standardises a row's active channels, with 0 for missing values, and updates `last`.
    private mutating func standardised(_ row: [Double], at time: Instant) -> [Double] {
        var standard = [Double](repeating: 0, count: active.count)
        for (place, index) in active.enumerated() where row[index].isFinite {
            let value = EWMAResidual.bounded(row[index])
            let intervals = intervals(from: lastTimes[place], to: time)
            let widening = intervals < EWMAResidual.gapFrom ? 1 : min(intervals, EWMAResidual.gapMax).squareRoot()
            standard[place] = channels[index].standardised(value, last: last[place], widening: widening)
            (last[place], lastTimes[place]) = (value, max(time, lastTimes[place]))
        }
        return standard
    }

    /// Accepts a long-lasting anomaly as the new normal.
    private mutating func accept() {
        if let moved = levels?.accept() {
            for (place, distance) in zip(settled, moved) {
                let index = active[place]
                channels[index].center = EWMAResidual.bounded(
                    channels[index].center + distance * channels[index].deviation)
            }
        }
        lines.tSquared = max(lines.tSquared, Self.acceptMargin * min(subspace.tSquared, ControlLimits.lineMax))
        lines.q = max(lines.q, Self.acceptMargin * min(subspace.q, ControlLimits.lineMax))
        episode = AlarmHysteresis()
        burden = 0
    }
}

/// Attributes an anomaly to the metrics that contribute most.
extension DeviceWatch {
    private var levelReason: AnomalyReason {
        guard let levels else { return restlessReason }
        let shares = levels.contributions
        let (first, second) = Self.largest(shares)
        let name = metrics[active[settled[first]]]
        guard let second, shares[first] < Self.alonePart * levels.precision.quadratic(levels.mean) else {
            return .offLevel(name, deviations: levels.mean[first])
        }
        let other = metrics[active[settled[second]]]
        // Two metrics that deviate in line with their correlation do not disagree.
        let together = covariance[settled[first], settled[second]] * levels.mean[first] * levels.mean[second]
        return together > 0 ? .offTogether(name, other) : .disagreement(name, other)
    }

    private var relationReason: AnomalyReason {
        let (first, second) = Self.largest(subspace.strangeness)
        guard let second else { return restlessReason }
        return .disagreement(metrics[active[first]], metrics[active[second]])
    }

    private var restlessReason: AnomalyReason {
        let usual = active.indices.map { subspace.restlessness[$0] / covariance[$0, $0] }
        let (first, _) = Self.largest(usual)
        return .unsteady(metrics[active[first]], times: usual[first].squareRoot())
    }

    /// Indices of the two largest values. The array must not be empty.
    private static func largest(_ values: [Double]) -> (first: Int, second: Int?) {
        var (first, second): (Int, Int?) = (0, nil)
        for place in values.indices.dropFirst() {
            if values[place] > values[first] {
                (first, second) = (place, first)
            } else if second.map({ values[place] > values[$0] }) ?? true {
                second = place
            }
        }
        return (first, second)
    }
}
