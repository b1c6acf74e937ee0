import Core
import Telemetry

/// Tracks which devices are offline or have expired, until their owners know.
struct Presence: Sendable {
    /// Maximum number of devices tracked, and of reports waiting.
    private static let devicesMax = 200_000
    /// An owner that has not taken a report after this long will notice the silence by itself, in microseconds.
    private static let reportLife: Int64 = 30_000_000

    /// The receive time of each device's last reading.
    private var heard: [DeviceID: Instant] = [:]
    /// The shortest expiry among a device's sensors, and when it passes.
    private var expiries: [DeviceID: (span: Int64, at: Moment)] = [:]
    private var reports: [DeviceID: (report: OfflineReport, until: Moment?)] = [:]

    mutating func hear(_ device: DeviceID, expiry: Int64?, receivedAt: Instant, _ now: Moment) {
        if heard.count >= Self.devicesMax { (heard, expiries) = ([:], [:]) }
        heard[device] = receivedAt
        if !reports.isEmpty { reports[device] = nil }
        guard expiry != nil || !expiries.isEmpty,
            let span = [expiry, expiries[device]?.span].compactMap(\.self).min()
        else { return }
        expiries[device] = (span, now.advanced(byMicroseconds: span))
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
        expiries = expiries.mapValues { ($0.span, now.advanced(byMicroseconds: $0.span)) }
    }

    /// Call this when configs have changed. The next reading of each device brings its expiry again.
    mutating func forgetExpiries() { expiries = [:] }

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
