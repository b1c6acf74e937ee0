import Alerting
import Core
import CoreMetrics
import Ports

/// The alerting role's metrics.
package enum AlertMetrics {
    static let told = Counter(label: "starling_alerts_told_total")
    static let muted = Counter(label: "starling_alerts_muted_total")
    static let grouped = Counter(label: "starling_alerts_grouped_total")
    static let delivered = Counter(label: "starling_alerts_delivered_total")
    static let failed = Counter(label: "starling_alerts_failed_attempts_total")
    static let givenUp = Counter(label: "starling_alerts_given_up_total")
    static let pending = Meter(label: "starling_alerts_pending")
    static let sends = Meter(label: "starling_alerts_sender")

    /// See `NodeMetrics.begin`.
    package static func begin() {
        _ = [told, muted, grouped, delivered, failed, givenUp]
        _ = [pending, sends]
    }

    /// Help texts for the metrics exporter, by metric name.
    package static let help = [
        "starling_alerts_told_total": "Alert starts and ends that this node detected and reported.",
        "starling_alerts_muted_total": "Alerts that began while they were muted.",
        "starling_alerts_grouped_total": "Episodes reported as part of a fleet incident.",
        "starling_alerts_delivered_total": "Webhook messages that this node delivered.",
        "starling_alerts_failed_attempts_total": "Webhook deliveries that failed and will be retried.",
        "starling_alerts_given_up_total":
            "Messages dropped undelivered, because they were too old or the queue was full.",
        "starling_alerts_pending": "Webhook messages queued on this node.",
        "starling_alerts_sender": "1 while this node is the one that sends alerts.",
    ]

    static func count(_ note: AlertCore.Note) {
        switch note {
        case .told: told.increment()
        case .muted: muted.increment()
        case .grouped, .joined: grouped.increment()
        case .delivered: delivered.increment()
        case .failed: failed.increment()
        case .gaveUp: givenUp.increment()
        }
    }
}
