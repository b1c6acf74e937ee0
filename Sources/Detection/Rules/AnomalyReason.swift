package import Telemetry

/// Why a reading is an anomaly. It is indirect, so that the assessment of a normal reading is cheap to copy.
package indirect enum AnomalyReason: Hashable, Sendable, CustomStringConvertible {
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
    /// A series that keeps to a level has been far from it for hours.
    case shifted(value: Double, usual: Double)
    /// A figure of the diary is off.
    case noted(DiaryNote)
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

    package var description: String { finding.reason }

    package var finding: Finding {
        switch self {
        case .spike(let deviations, let hour):
            let usual = hour.map { "its usual \($0 < 10 ? "0" : "")\($0):00 value" } ?? "what was expected"
            return Finding(.unexpected, .level, "\(sigmas(deviations)) \(usual)") {
                ($0.deviations, $0.side, $0.hour) = (rounded(abs(deviations)), side(deviations), hour)
            }
        case .unseen(let value, let edge): return record(.far, "outside everything seen so far", value, edge)
        case .beyond(let value, let edge): return record(.level, "outside its usual range", value, edge)
        case .rare(let value):
            return Finding(.rare, .contact, "a rare value: \(short(value))") { $0.value = rounded(value) }
        case .restless(let times): return Finding(.restless, .level, restless(times)) { $0.times = rounded(times) }
        case .stuck(let value, let microseconds): return stuck(at: value, span(microseconds))
        case .standing: return Finding(.stopped, .stuck, "stuck at 0, the counter stands still")
        case .staying(let isAbove, let value, let microseconds): return stay(isAbove, value, span(microseconds))
        case .drifted(let distance):
            let reason = "its last day was \(short(abs(distance))) \(side(distance).rawValue) the days before"
            return Finding(.drift, .drift, reason) { ($0.distance, $0.side) = (rounded(abs(distance)), side(distance)) }
        case .shifted(let value, let usual): return .ofDiary(.shifted, value, before: usual, since: nil, hour: nil)
        case .noted(let note): return note.finding
        case .stillOutside(let microseconds):
            let (text, seconds) = span(microseconds)
            let reason = "not back where it was before the alarm, \(text) after it began"
            return Finding(.lasting, .level, reason) { $0.seconds = seconds }
        case .isolated(let score, let line):
            let reason = "unlike the values that its model was trained on (\(short(score)), alarm line \(short(line)))"
            return Finding(.unusual, .level, reason)
        case .sensorError(let value):
            let reason = "far outside what the sensor can measure: \(short(value))"
            return Finding(.other, .far, reason) { ($0.phrase, $0.translations) = (reason, [:]) }
        case .notFinite: return Finding(.notANumber, .far, "not a number")
        case .offLevel(let metric, let deviations):
            return Finding(.offLevel, .together, "\(metric) \(sigmas(deviations)) its usual level") {
                ($0.metrics, $0.deviations, $0.side) = ([metric], rounded(abs(deviations)), side(deviations))
            }
        case .offTogether(let first, let second):
            return pair(.offTogether, first, second, "are both off their usual levels")
        case .disagreement(let first, let second): return pair(.disagreement, first, second, "disagree")
        case .unsteady(let metric, let times):
            return Finding(.restless, .together, "\(metric) \(restless(times))") {
                ($0.metrics, $0.times) = ([metric], rounded(times))
            }
        }
    }

    private func record(_ sign: AlarmSign, _ opening: String, _ value: Double, _ edge: Double) -> Finding {
        let side: Finding.Side = value > edge ? .above : .below
        return Finding(.record, sign, "\(opening): \(short(value)), never \(side.rawValue) \(short(edge)) before") {
            ($0.value, $0.side, $0.edge) = (rounded(value), side, rounded(edge))
        }
    }

    private func stuck(at value: Double, _ span: Length) -> Finding {
        Finding(.stuck, .stuck, "stuck at \(short(value)) for \(span.text)") {
            ($0.value, $0.seconds) = (rounded(value), span.seconds)
        }
    }

    private func stay(_ isAbove: Bool, _ value: Double, _ span: Length) -> Finding {
        let reason = "\(isAbove ? "above" : "not above") \(short(value)) for \(span.text), longer than ever before"
        return Finding(.staying, .pattern, reason) {
            ($0.value, $0.side, $0.seconds) = (rounded(value), isAbove ? .above : .below, span.seconds)
        }
    }

    private func pair(_ kind: Finding.Kind, _ first: Metric, _ second: Metric, _ verb: String) -> Finding {
        Finding(kind, .together, "\(first) and \(second) \(verb)") { $0.metrics = [first, second] }
    }

    private func restless(_ times: Double) -> String { "\(short(times)) times as restless as usual" }
    private func sigmas(_ deviations: Double) -> String { "\(short(abs(deviations))) σ \(side(deviations).rawValue)" }
    private func side(_ distance: Double) -> Finding.Side { distance < 0 ? .below : .above }
    private func short(_ value: Double) -> String { ReasonText.short(value) }
    private func rounded(_ value: Double) -> Double? { ReasonText.rounded(value) }

    private typealias Length = (text: String, seconds: Double)

    /// A duration in the largest unit that gives at least 2.
    private func span(_ microseconds: Int64) -> Length {
        let seconds = max(0, microseconds) / 1_000_000
        func whole(_ unit: Int64, _ name: String) -> Length {
            ("\(seconds / unit) \(name)", Double(seconds / unit * unit))
        }
        if seconds < 7_200 { return seconds < 120 ? whole(1, "s") : whole(60, "min") }
        return seconds < 172_800 ? whole(3_600, "h") : whole(86_400, "days")
    }
}
