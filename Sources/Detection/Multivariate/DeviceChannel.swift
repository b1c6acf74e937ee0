import RealModule

/// The statistics of one metric of a device, used to standardise its values.
struct DeviceChannel: Hashable, Sendable {
    /// How the metric behaves over time.
    enum Kind: UInt8, Hashable, Sendable {
        /// Stationary around a level. Scored by the distance from that level.
        case settled
        /// A random walk. Scored by the step from the previous value.
        case wandering
        /// Nearly constant or absent, so it has no scale. Only per-series detection applies.
        case still
    }

    /// Standardised values are clipped to ±this, so that one gross outlier cannot dominate.
    static let clip = 15.0
    /// The winsorising bound in deviations, and the number of rounds used to estimate the deviation.
    static let winsor = 5.0
    static let winsorRounds = 3
    /// Lag-1 autocorrelation above which a channel is `wandering`.
    static let wanderingFrom = 0.65
    static let persistenceMin = -0.5
    static let persistenceMax = 0.95
    /// Minimum number of non-missing values.
    static let presentMin = 50
    /// A channel is `still` if at least this fraction of its values are equal.
    static let stillPart = 0.9
    /// Keeps a deviation fit to divide by.
    static let deviationMin = 1e-12

    var kind: Kind
    /// The level of a settled channel, otherwise 0.
    var center: Double
    /// Standard deviation of the values (settled) or of the steps (wandering). Always positive.
    let deviation: Double
    /// Lag-1 autocorrelation of the standardised values.
    let persistence: Double

    static let absent = DeviceChannel(kind: .still, center: 0, deviation: 1, persistence: 0)

    /// Converts a value to deviations and clips it.
    ///
    /// - Parameters:
    ///   - last: The channel's previous value.
    ///   - widening: Factor on a step's deviation after a gap, at least 1.
    func standardised(_ value: Double, last: Double, widening: Double) -> Double {
        switch kind {
        case .settled: EWMAResidual.clipped((value - center) / deviation, to: Self.clip)
        case .wandering: EWMAResidual.clipped((value - last) / (deviation * widening), to: Self.clip)
        case .still: 0
        }
    }

    /// Learns a channel.
    ///
    /// - Parameter values: in order of time, bounded; NaN is absent.
    init(fit values: [Double]) {
        let present = values.filter { !$0.isNaN }
        let sorted = present.sorted()
        let edge = (1 - Self.stillPart) / 2
        guard present.count >= Self.presentMin,
            MetricBaseline.quantile(edge, of: sorted) < MetricBaseline.quantile(1 - edge, of: sorted)
        else {
            self = .absent
            return
        }
        let (center, deviation) = Self.winsorised(present)
        let bounded = values.map { EWMAResidual.clipped(($0 - center) / deviation, to: Self.winsor) }
        let ofValues = Self.persistence(bounded)
        guard ofValues > Self.wanderingFrom else {
            self.init(
                kind: .settled, center: center, deviation: deviation,
                persistence: min(max(ofValues, Self.persistenceMin), Self.persistenceMax))
            return
        }
        let steps = zip(present.dropFirst(), present).map { $0 - $1 }
        self.init(kind: .wandering, center: 0, deviation: Self.winsorised(steps).deviation, persistence: 0)
    }

    init(kind: Kind, center: Double, deviation: Double, persistence: Double) {
        (self.kind, self.center, self.deviation, self.persistence) = (kind, center, deviation, persistence)
    }

    /// Winsorised mean and standard deviation (Tukey, "The future of data analysis", 1962).
    private static func winsorised(_ values: [Double]) -> (center: Double, deviation: Double) {
        var (center, deviation) = moments(values)
        for _ in 0..<winsorRounds {
            let bound = winsor * deviation
            let middle = center
            (center, deviation) = moments(values.map { middle + EWMAResidual.clipped($0 - middle, to: bound) })
        }
        return (center, max(deviation, abs(center) * EWMAResidual.relativeMin, DeviceChannel.deviationMin))
    }

    private static func moments(_ values: [Double]) -> (center: Double, deviation: Double) {
        let count = Double(values.count)
        let center = values.reduce(0) { $0 + $1 / count }
        let variance = values.reduce(0) { $0 + ($1 - center) * (($1 - center) / count) }
        return (center, variance.squareRoot())
    }

    /// Lag-1 autocorrelation, or 0 if there are too few values.
    private static func persistence(_ values: [Double]) -> Double {
        let present = values.filter { !$0.isNaN }
        let mean = present.reduce(0, +) / Double(max(1, present.count))
        let variance = present.reduce(0) { $0 + ($1 - mean) * ($1 - mean) }
        var sum = 0.0
        for (value, before) in zip(values.dropFirst(), values) where !value.isNaN && !before.isNaN {
            sum += (value - mean) * (before - mean)
        }
        return variance > 0 ? sum / variance : 0
    }
}
