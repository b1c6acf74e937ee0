package import Telemetry

/// Why a reading is an anomaly: its main reason, as a short sentence.
package enum AnomalyReason: Hashable, Sendable, CustomStringConvertible {
    /// One reading is off its forecast, in signed deviations. `hour` is set if that hour's usual value was used.
    case spike(deviations: Double, hour: Int?)
    /// The value is outside the observed range, whose nearest bound is `edge`.
    case unseen(value: Double, edge: Double)
    /// Like `unseen`, but by less than the width of the usual range.
    case beyond(value: Double, edge: Double)
    /// A value that a contact, or a count that stood still, hardly ever shows.
    case rare(value: Double)
    /// Forecast errors are this many times larger than usual.
    case restless(times: Double)
    /// The value has not changed for this many microseconds.
    case stuck(value: Double, microseconds: Int64)
    /// A counter that should rise does not.
    case standing
    /// The series has stayed on one side of a value for far longer than ever before.
    case staying(above: Bool, value: Double, microseconds: Int64)
    /// The last day's mean differs from earlier days by this amount.
    case drifted(by: Double)
    /// An alarm is still active this many microseconds after it began.
    case stillOutside(microseconds: Int64)
    /// An isolation forest found an outlier. Holds the forest's own score and threshold.
    case isolated(score: Double, line: Double)
    /// The sensor keeps sending a number that is no measurement.
    case sensorError(value: Double)
    /// The value is NaN or infinite.
    case notFinite
    /// A metric of a device is persistently off its level, on average by this many single-reading deviations.
    case offLevel(Metric, deviations: Double)
    /// Two metrics of a device are off their levels, in line with their correlation.
    case offTogether(Metric, Metric)
    /// Two metrics of a device no longer follow their usual correlation.
    case disagreement(Metric, Metric)
    /// A metric of a device varies this many times more than usual.
    case unsteady(Metric, times: Double)

    package var description: String {
        switch self {
        case .spike(let deviations, let hour?):
            "\(Self.sigmas(deviations)) its usual \(Self.clock(hour)) value"
        case .spike(let deviations, nil): "\(Self.sigmas(deviations)) what was expected"
        case .unseen(let value, let edge): "outside everything seen so far: \(Self.past(edge, value))"
        case .beyond(let value, let edge): "outside its usual range: \(Self.past(edge, value))"
        case .rare(let value): "a rare value: \(Self.short(value))"
        case .restless(let times): "\(Self.short(times)) times as restless as usual"
        case .stuck(let value, let microseconds): "stuck at \(Self.short(value)) for \(Self.span(microseconds))"
        case .standing: "stuck at 0, the counter stands still"
        case .staying(let isAbove, let value, let microseconds):
            "\(isAbove ? "above" : "not above") \(Self.short(value)) for \(Self.span(microseconds)), longer than ever before"
        case .drifted(let distance):
            "its last day was \(Self.short(abs(distance))) \(Self.side(distance)) the days before"
        case .stillOutside(let microseconds):
            "\(ReasonText.lastingPrefix), \(Self.span(microseconds)) after it began"
        case .isolated(let score, let line):
            "unlike the values that its model was trained on (\(Self.short(score)), alarm line \(Self.short(line)))"
        case .sensorError(let value): "far outside what the sensor can measure: \(Self.short(value))"
        case .notFinite: "not a number"
        case .offLevel(let metric, let deviations): "\(metric) \(Self.sigmas(deviations)) its usual level"
        case .offTogether(let first, let second): "\(first) and \(second) are both off their usual levels"
        case .disagreement(let first, let second): "\(first) and \(second) disagree"
        case .unsteady(let metric, let times): "\(metric) \(Self.short(times)) times as restless as usual"
        }
    }

    private static func past(_ edge: Double, _ value: Double) -> String {
        "\(short(value)), never \(value > edge ? "above" : "below") \(short(edge)) before"
    }

    private static func sigmas(_ deviations: Double) -> String {
        "\(short(abs(deviations))) σ \(side(deviations))"
    }

    private static func side(_ deviations: Double) -> String {
        deviations < 0 ? "below" : "above"
    }

    private static func clock(_ hour: Int) -> String {
        hour < 10 ? "0\(hour):00" : "\(hour):00"
    }

    /// Formats with up to three decimals below 1, two below 10, one below 1000, and none above.
    package static func short(_ value: Double) -> String {
        guard value.isFinite, abs(value) < 1e15 else { return "\(value)" }
        let size = abs(value)
        if size > 0, size < 0.001 { return "\(value)" }
        let scale: Double = size < 1 ? 1000 : size < 10 ? 100 : size < 1000 ? 10 : 1
        let rounded = (value * scale).rounded() / scale
        return rounded == rounded.rounded() ? "\(Int64(rounded))" : "\(rounded)"
    }

    /// Formats a duration in the largest unit that gives at least 2.
    static func span(_ microseconds: Int64) -> String {
        let seconds = max(0, microseconds) / 1_000_000
        if seconds < 120 { return "\(seconds) s" }
        if seconds < 7_200 { return "\(seconds / 60) min" }
        return seconds < 172_800 ? "\(seconds / 3_600) h" : "\(seconds / 86_400) days"
    }
}
