import Telemetry

/// The unit of the timestamps in a body of lines.
package enum LinePrecision: CaseIterable, Sendable {
    /// The size of each timestamp decides, as in InfluxDB 3.
    case auto
    case nanosecond, microsecond, millisecond, second, minute, hour

    /// - Parameter name: The parameter `precision` of any version of InfluxDB.
    package init?(name: String) {
        switch name {
        case "", "auto": self = .auto
        case "n", "ns", "nanosecond": self = .nanosecond
        case "u", "us", "microsecond": self = .microsecond
        case "ms", "millisecond": self = .millisecond
        case "s", "second": self = .second
        case "m": self = .minute
        case "h": self = .hour
        default: return nil
        }
    }

    private init(sizeOf timestamp: Int64) {
        switch timestamp {
        case ..<5_000_000_000: self = .second
        case ..<5_000_000_000_000: self = .millisecond
        case ..<5_000_000_000_000_000: self = .microsecond
        default: self = .nanosecond
        }
    }

    /// Rounds to microseconds, and saturates instead of overflowing.
    func instant(_ timestamp: Int64) -> Instant {
        let factor: Int64
        switch self {
        case .auto: return LinePrecision(sizeOf: timestamp).instant(timestamp)
        case .nanosecond: return Instant(microseconds: timestamp / 1_000 + timestamp % 1_000 / 500)
        case .microsecond: factor = 1
        case .millisecond: factor = 1_000
        case .second: factor = 1_000_000
        case .minute: factor = 60_000_000
        case .hour: factor = 3_600_000_000
        }
        let (product, overflow) = timestamp.multipliedReportingOverflow(by: factor)
        return overflow ? (timestamp < 0 ? .distantPast : .distantFuture) : Instant(microseconds: product)
    }
}
