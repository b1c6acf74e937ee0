package import Telemetry

extension DeviceWatch {
    /// Shrinkage of correlations towards zero, which keeps the matrix invertible with redundant channels (Ledoit, Wolf,
    /// "A well-conditioned estimator for large-dimensional covariance matrices", 2004). The intensity is fixed, and
    /// higher than theirs for hundreds of rows, to tolerate drifting relations.
    static let shrinkage = 0.1
    static let ridge = 1e-6

    /// Fits the watch to a device's first rows. A few anomalies have little effect, but mostly anomalous rows are
    /// learned as normal.
    ///
    /// - Parameters:
    ///   - rows: Row-major, n × metrics, in the metrics' units. Non-finite values are missing.
    ///   - times: The n timestamps, in order.
    ///   - budget: The allowed false alarm rate, strictly between 0 and 1.
    /// - Returns: nil for fewer than `rowsCountMin` rows, no metrics or more than `metricsCountMax`, or only constant
    ///   metrics.
    package init?(
        fit rows: [Double], metrics: [Metric], times: [Instant], budget: Double = Detector.falseAlarmBudget
    ) {
        let width = metrics.count
        guard (1...Self.metricsCountMax).contains(width), rows.count == times.count * width,
            times.count >= Self.rowsCountMin
        else { return nil }
        let columns = (0..<width).map { column in
            stride(from: column, to: rows.count, by: width).map { place in
                rows[place].isFinite ? EWMAResidual.bounded(rows[place]) : .nan
            }
        }
        let channels = columns.map(DeviceChannel.init(fit:))
        let active = channels.indices.filter { channels[$0].kind != .still }
        guard !active.isEmpty else { return nil }
        let settled = active.indices.filter { channels[active[$0]].kind == .settled }
        let standard = active.map { Self.standardised(columns[$0], by: channels[$0]) }
        let present = active.map { index in Double(columns[index].count { !$0.isNaN }) / Double(times.count) }
        let covariance = Self.covariance(standard, present: present)
        let steps = zip(times.dropFirst(), times).map { Double(max(0, $0.microseconds(since: $1))) }.sorted()
        self.init(
            metrics: metrics, channels: channels, covariance: covariance,
            interval: MetricBaseline.quantile(0.5, of: steps)
        )
        learn(standard, settled: settled, budget: budget)
        let lastPresent = active.map { index in columns[index].lastIndex { !$0.isNaN } ?? 0 }
        last = zip(active, lastPresent).map { columns[$0][$1] }
        lastTimes = lastPresent.map { times[$0] }
        lastTime = times[times.count - 1]
    }

    /// Creates a watch with empty charts. The covariance covers the channels that are not `still`.
    init?(
        metrics: [Metric], channels: [DeviceChannel], covariance: SymmetricMatrix, interval: Double,
        wander: [Double]? = nil
    ) {
        let active = channels.indices.filter { channels[$0].kind != .still }
        let settled = active.indices.filter { channels[active[$0]].kind == .settled }
        guard !active.isEmpty, covariance.inverse() != nil else { return nil }
        if !settled.isEmpty {
            let persistence = settled.map { channels[active[$0]].persistence }
            guard
                let levels = MEWMA(
                    covariance: covariance.part(settled), persistence: persistence, gain: Self.levelGain,
                    wander: wander)
            else { return nil }
            self.levels = levels
        }
        (self.metrics, self.channels, self.covariance, self.interval) = (metrics, channels, covariance, interval)
        (self.active, self.settled) = (active, settled)
        subspace = SubspaceChart(covariance: covariance)
        lines = ControlLimits(
            level: ControlLimits.lineMax, tSquared: ControlLimits.lineMax, q: ControlLimits.lineMax)
        last = .init(repeating: 0, count: active.count)
        lastTimes = .init(repeating: .distantPast, count: active.count)
        lastTime = .distantPast
    }

    /// Standardises a column. Missing values become 0.
    private static func standardised(_ column: [Double], by channel: DeviceChannel) -> [Double] {
        var last: Double?
        return column.map { value in
            guard !value.isNaN else { return 0 }
            defer { last = value }
            return channel.standardised(value, last: last ?? value, widening: 1)
        }
    }

    /// The shrunk covariance around 0. Missing values count as 0, corrected by each channel's share of present ones.
    private static func covariance(_ columns: [[Double]], present: [Double]) -> SymmetricMatrix {
        var covariance = SymmetricMatrix(diagonal: columns.map { _ in 0 })
        for row in columns.indices {
            for column in 0...row {
                let sum = zip(columns[row], columns[column]).reduce(0) { $0 + $1.0 * $1.1 }
                let count = Double(columns[row].count) * (present[row] * present[column]).squareRoot()
                covariance[row, column] = sum / count * (row == column ? 1 : 1 - shrinkage)
            }
            covariance[row, row] += ridge
        }
        return covariance
    }

    /// Sets the control limits from held-out rows, and leaves the charts updated with all rows.
    private mutating func learn(_ columns: [[Double]], settled: [Int], budget: Double) {
        let count = columns[0].count
        var (tSquareds, qs): ([Double], [Double]) = ([], [])
        for row in 0..<count {
            subspace.take(columns.map { $0[row] })
            tSquareds.append(subspace.tSquared)
            qs.append(subspace.q)
        }
        let theory = subspace.lines(budget: budget)
        lines.tSquared = ControlLimits.line(theory: theory.tSquared, squares: tSquareds, budget: budget)
        lines.q = ControlLimits.line(theory: theory.q, squares: qs, budget: budget)
        guard let fresh = levels else { return }
        let kept = settled.map { columns[$0] }
        var distances: [Double] = []
        for fold in 0..<ControlLimits.foldsCount {
            let held = (fold * count / ControlLimits.foldsCount)..<((fold + 1) * count / ControlLimits.foldsCount)
            // Centre on the mean of the rows outside this fold.
            let centers = kept.map { column in
                (column.reduce(0, +) - column[held].reduce(0, +)) / Double(count - held.count)
            }
            var chart = fresh
            for row in held { distances.append(chart.take(zip(kept, centers).map { $0[row] - $1 })) }
        }
        let degrees = Double(settled.count)
        lines.level = ControlLimits.line(
            theory: ChiSquared.quantile(beyond: budget, degrees: degrees), squares: distances, budget: budget)
        for row in 0..<count { _ = levels?.take(kept.map { $0[row] }) }
    }
}
