package import Telemetry

extension Detector {
    /// A score and, above the alarm threshold, its reason.
    package struct Assessment: Hashable, Sendable {
        /// From 0 to 1, with the alarm threshold at 0.5. Higher is more anomalous.
        package internal(set) var score: Double
        /// nil for normal readings.
        package internal(set) var reason: AnomalyReason?
        /// The ranges that were usual before the alarm; empty for normal readings, and while the series is new.
        package internal(set) var usual: [ClosedRange<Double>] = []
        /// The series is a counter: the reason and the ranges are about its rise per hour.
        package internal(set) var isOfRate = false
        /// Whether an alarm is active and this reading is still far out of range.
        var isStillFar = false
        /// The value is a sensor's error and no measurement.
        package internal(set) var isError = false

        package var finding: Finding? {
            guard var finding = reason?.finding else { return nil }
            finding.mark(isRate: isOfRate, isStillFar: isStillFar)
            finding.add(usual: usual)
            return finding
        }

        package init(score: Double, reason: AnomalyReason?) {
            self.score = score
            self.reason = reason
        }

        /// The assessment of a sensor's error.
        package static func error(score: Double = 0, reason: AnomalyReason? = nil) -> Self {
            var found = Self(score: score, reason: reason)
            found.isError = true
            return found
        }
    }
}
