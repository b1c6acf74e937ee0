import Alerting
import Core
import Logging
import Ports
import Telemetry

/// Logs and counts what the sender notes.
struct AlertLog {
    let logger: Logger
    let poster: any AlertPoster
    var isStoreStuck = false
    /// Targets whose last request failed, so that the warning is logged once.
    var failing: Set<String> = []

    mutating func tell(ofStore failure: StoreError?) {
        // Without targets, a store outage affects no delivery.
        guard (failure != nil) != isStoreStuck, !poster.targets.isEmpty else { return }
        isStoreStuck = failure != nil
        guard let failure else { return logger.notice("alerts are being stored again") }
        logger.warning(
            "the store does not answer: alerts are sent without being stored first", metadata: ["reason": "\(failure)"])
    }

    mutating func tell(_ note: AlertCore.Note) {
        AlertMetrics.count(note)
        switch note {
        case .told(let alert, let event):
            logger.info(
                "alert", metadata: ["id": "\(alert.id)", "event": "\(event.name)", "reason": "\(alert.episode.reason)"])
        case .muted(let alert): logger.info("muted alert", metadata: ["id": "\(alert.id)"])
        case .grouped, .joined: break
        case .delivered(let key):
            if failing.remove(key.target) != nil {
                logger.notice("alerts are delivered again", metadata: ["to": "\(label(of: key))"])
            }
        case .failed(let key, let reason):
            let metadata: Logger.Metadata = [
                "to": "\(label(of: key))", "id": "\(key.deliveryID)", "reason": "\(reason)",
            ]
            if failing.insert(key.target).inserted {
                logger.warning("an alert could not be delivered; retrying", metadata: metadata)
            } else {
                logger.debug("an alert could not be delivered; retrying", metadata: metadata)
            }
        case .gaveUp(let key, let reason):
            logger.warning(
                "gave up delivering an alert",
                metadata: ["to": "\(label(of: key))", "id": "\(key.deliveryID)", "reason": "\(reason)"])
        }
    }

    private func label(of key: AlertDelivery.Key) -> String {
        poster.targets.first { $0.id == key.target }?.label ?? key.target
    }
}
