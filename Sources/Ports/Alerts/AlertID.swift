package import Telemetry

/// The permanent id of an episode or incident. Receivers use it to recognise alerts.
///
/// It joins names and a time with slashes, `press-7/temperature/1795359845000000`; different components always give
/// different ids. The device name is verbatim, slashes included. This is unambiguous because the metric is escaped: `/`
/// as `%2F`, and a `%` that could start an escape as `%25`.
package struct AlertID: ByteText, ExpressibleByStringInterpolation {
    package let text: String

    /// Wraps an id that was previously sent or stored.
    package init(_ text: String) {
        self.text = text
    }

    package init(stringLiteral text: String) {
        self.text = text
    }

    /// The id of a series' anomaly episode beginning at `start`. The store and the live feed use the same id.
    package static func anomaly(of series: Series, from start: Instant) -> AlertID {
        AlertID("\(series.device)/\(part(series.metric, after: series.device))/\(start.microseconds)")
    }

    package static func silence(of series: Series, from start: Instant) -> AlertID {
        // Avoid colliding with incident ids such as `fleet/temperature/silence/…`.
        let isLikeIncident = series.device == DeviceID(unchecked: incidents)
        let metric =
            isLikeIncident ? escaped(series.metric, isMarked: true) : part(series.metric, after: series.device)
        return AlertID("\(series.device)/\(metric)/\(AnomalyEpisode.Kind.silence.rawValue)/\(start.microseconds)")
    }

    /// The id of an incident: devices that began episodes of one metric and kind together.
    package static func incident(of metric: Metric, _ cause: AnomalyEpisode.Kind, from start: Instant) -> AlertID {
        AlertID("\(incidents)/\(escaped(metric))/\(cause.rawValue)/\(start.microseconds)")
    }

    /// The id of a system alarm.
    package static func trouble(_ key: Metric, from start: Instant) -> AlertID {
        AlertID("\(AnomalyEpisode.Kind.system.rawValue)/\(escaped(key))/trouble/\(start.microseconds)")
    }

    /// Derives the id of a further alert with the same start.
    package func with(_ suffix: some CustomStringConvertible) -> AlertID { AlertID("\(text)/\(suffix)") }

    private static let incidents = "fleet"

    /// Escapes a metric, marking it if it follows a device name with slashes and could be mistaken for a kind or time.
    private static func part(_ metric: Metric, after device: DeviceID) -> String {
        escaped(metric, isMarked: device.text.utf8.contains(slash) && isLikeEnding(metric))
    }

    private static func isLikeEnding(_ metric: Metric) -> Bool {
        let kinds = [AnomalyEpisode.Kind.anomaly, .silence].map { Metric(unchecked: $0.rawValue) }
        return kinds.contains(metric) || metric.text.utf8.allSatisfy(isDigit)
    }

    // MARK: Escapes

    private static let slash = UInt8(ascii: "/")
    private static let percent = UInt8(ascii: "%")

    /// Prefix for an ambiguous metric. No name escapes to it, since names contain no control characters.
    private static let mark = "%00"

    private static func escaped(_ metric: Metric, isMarked: Bool = false) -> String {
        let name = Array(metric.text.utf8)
        var bytes = Array((isMarked ? mark : "").utf8)
        bytes.reserveCapacity(name.count + 5)
        for (index, byte) in name.enumerated() {
            switch byte {
            case slash: bytes += "%2F".utf8
            case percent where name.dropFirst(index + 1).prefix(2).count(where: isHexDigit) == 2: bytes += "%25".utf8
            default: bytes.append(byte)
            }
        }
        return String(decoding: bytes, as: UTF8.self)
    }

    private static func isDigit(_ byte: UInt8) -> Bool { (UInt8(ascii: "0")...UInt8(ascii: "9")).contains(byte) }

    private static func isHexDigit(_ byte: UInt8) -> Bool {
        isDigit(byte) || (UInt8(ascii: "A")...UInt8(ascii: "F")).contains(byte & 0xDF)
    }
}
