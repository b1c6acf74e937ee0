package import Telemetry

/// Judges each reading of one series by a few lines of arithmetic.
package protocol SimpleRule: Sendable {
    /// Judges a reading and learns from it.
    mutating func isAnomaly(_ value: Double, at time: Instant) -> Bool
}

/// Turns the verdicts of a simple rule into alarms, with a node's day of learning, off-delay and joining of repeats.
/// The rule thus differs from a node in its verdicts alone.
package struct RuleReplay<Rule: SimpleRule>: AlarmReplay {
    package private(set) var alarms: [ReplayedAlarm] = []
    private let metrics: [Metric]
    private let judgesFrom: Instant
    private var rules: [Rule]

    /// In microseconds: how long a rule only learns, how long an ended alarm stays listed, and the time within which a
    /// fault that returns is the same alarm.
    private static var learning: Int64 { 86_400_000_000 }
    private static var offDelay: Int64 { 600_000_000 }
    private static var sameWithin: Int64 { 3_600_000_000 }

    package init(_ rule: Rule, of device: RecordedDevice) {
        metrics = device.metrics
        judgesFrom = device.times[0].advanced(byMicroseconds: Self.learning)
        rules = metrics.map { _ in rule }
    }

    package mutating func hear(_ values: [Double], at time: Instant) {
        for (index, value) in values.enumerated() where value.isFinite {
            let isAnomaly = rules[index].isAnomaly(value, at: time) && time >= judgesFrom
            let last = alarms.lastIndex { $0.metric == metrics[index] }
            if let last, alarms[last].end.map({ time.microseconds(since: $0) < Self.sameWithin }) ?? true {
                alarms[last].end = isAnomaly ? nil : alarms[last].end ?? time
            } else if isAnomaly {
                var alarm = ReplayedAlarm(
                    kind: .unusual, metric: metrics[index], start: time, told: time, end: nil, reason: "\(value)")
                alarm.offDelay = Self.offDelay
                alarms.append(alarm)
            }
        }
    }

    package mutating func wait(until time: Instant) {}

    package mutating func beginTrial() {
        alarms = metrics.compactMap { metric in alarms.last { $0.metric == metric } }
    }
}
