import Ports
import Telemetry

/// Tracks which devices are offline or have expired, until their owners know.
struct Presence: Sendable {
    /// Maximum number of devices tracked, and of reports waiting.
    private static let devicesMax = 200_000
    /// An owner that has not taken a report after this long will notice the silence by itself, in microseconds.
    private static let reportLife: Int64 = 30_000_000

    /// The receive time of each device's last reading.
    private var heard: [DeviceID: Instant] = [:]
    /// The sensor of each device with the shortest expiry, and when that passes.
    private var expiries: [DeviceID: (metric: Metric, span: Int64, at: Moment)] = [:]
    private var reports: [DeviceID: (report: OfflineReport, until: Moment?)] = [:]

    mutating func hear(_ series: Series, expiry: Int64?, receivedAt: Instant, _ now: Moment) {
        let device = series.device
        if heard.count >= Self.devicesMax { (heard, expiries) = ([:], [:]) }
        heard[device] = receivedAt
        if !reports.isEmpty { reports[device] = nil }
        guard expiry != nil || !expiries.isEmpty else { return }
        var shortest = expiry.map { (metric: series.metric, span: $0) }
        if let known = expiries[device], known.metric != series.metric, known.span <= expiry ?? .max {
            shortest = (known.metric, known.span)
        }
        expiries[device] = shortest.map { ($0.metric, $0.span, now.advanced(byMicroseconds: $0.span)) }
    }

    mutating func note(_ device: DeviceID, isOnline: Bool, at time: Instant) {
        if isOnline { reports[device] = nil } else { add(device, .offline, time) }
    }

    private mutating func add(_ device: DeviceID, _ cause: Silence.Cause, _ time: Instant) {
        guard reports.count < Self.devicesMax else { return }
        reports[device] = (OfflineReport(device: device, cause: cause, time: time, after: heard[device]), nil)
    }

    /// Call this while the reader cannot hear devices, so that its own outage is not their silence.
    mutating func restartExpiries(_ now: Moment) {
        expiries = expiries.mapValues { ($0.metric, $0.span, now.advanced(byMicroseconds: $0.span)) }
    }

    /// The reports that owners have yet to take.
    mutating func due(at time: Instant, _ now: Moment) -> [OfflineReport] {
        for (device, expiry) in expiries where expiry.at <= now {
            expiries[device] = nil
            if reports[device] == nil { add(device, .expired, time) }
        }
        let end = now.advanced(byMicroseconds: Self.reportLife)
        reports = reports.filter { ($0.value.until ?? end) > now }.mapValues { ($0.report, $0.until ?? end) }
        return reports.values.map(\.report)
    }

    mutating func settle(_ taken: Set<OfflineReport>) {
        for report in taken where reports[report.device]?.report == report { reports[report.device] = nil }
    }
}
