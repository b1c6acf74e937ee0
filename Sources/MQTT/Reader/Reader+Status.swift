import Gate
import Logging
import MQTTCore
import Platform
import Ports
import Telemetry

/// What `GET /mqtt`, the log and the metrics say of the reader.
extension Reader {
    func showStatus() {
        let subscriptions = session.subscriptions
        if status.state != state { (status.state, status.since) = (state, clock.instant) }
        status.version = session.version?.description
        status.filters = subscriptions.listed(atMost: MQTTReaderStatus.listedMax).map { filter in
            switch subscriptions.standing(of: filter) {
            case .pending: .init(filter, isGranted: false, refusal: nil)
            case .granted: .init(filter, isGranted: true, refusal: nil)
            case .refused(let reason): .init(filter, isGranted: false, refusal: reason)
            }
        }
        status.troubles = status.state == .standby ? [] : troubles
        status.counts = tally.counts
        status.counts[.repeated] = UInt64(session.repeatedCount)
        status.unmapped = tally.unmapped
        for trouble in status.troubles where log.isNews(trouble, at: clock.moment) {
            logger.warning("MQTT: \(trouble)")
        }
        metrics.export(status)
        host.node.sources.show(status)
        host.report(all: status.outage.map { [$0] } ?? (status.state == .standby ? [] : sparkplugTroubles))
    }

    private var state: MQTTReaderStatus.State {
        switch session.phase {
        case .standby, .leaving, .closing: ownerSince == nil ? .standby : .connecting
        case .waiting, .connecting: session.trouble == nil ? .connecting : .disconnected
        case .connected: session.pauseReason == nil ? .connected : .paused
        }
    }

    private var troubles: [String] {
        let others = [
            session.trouble, session.pauseReason.map { "messages wait at the broker: \($0)" },
            primaryHost?.trouble.map { "Sparkplug's edge nodes do not hear that their host is there: \($0)" },
            session.publishingRefusal.map {
                """
                Home Assistant gets no alarms, because \($0): allow publishing to homeassistant/binary_sensor/# and \
                starling/#, or set --mqtt-alarms off
                """
            },
            tally.presumedCopies.advice,
        ]
        return others.compactMap(\.self) + RefusalAdvice.troubles(of: status.filters)
    }
}

/// Lets a trouble into the log once, however often it comes and goes.
struct TroubleLog: Sendable {
    /// A trouble that was absent for this long is logged again, in microseconds.
    private static let quietFor: Int64 = 300_000_000
    private static let troublesMax = 100

    private var seenAt: [String: Moment] = [:]

    mutating func isNews(_ trouble: String, at now: Moment) -> Bool {
        if seenAt.count > Self.troublesMax { seenAt = [:] }
        return seenAt.updateValue(now, forKey: trouble).map { $0.advanced(byMicroseconds: Self.quietFor) < now } ?? true
    }
}
