package import Core
package import Detection
package import Ports

/// What a driver tells the core, and what it does for it.
extension AlertCore {
    package enum Event: Hashable, Sendable {
        case tick
        case sending(Bool)
        /// An administrator has changed the receivers or their rules.
        case receivers(Audience)
        /// The live feed reported episodes that began, changed or ended.
        case heard([AnomalyEpisode])
        /// Owners have recorded how alarms go on. Send it before the episodes of the same readings.
        case turned([AnomalyEpisode])
        /// How the nodes are. Send it every few seconds.
        case examined(FlockHealth)
        /// The forecasts of all owners that answered. Send it every few seconds.
        case foreseen([Forecast], isWhole: Bool)
        /// The nodes' answers to `peerAlarms`. Send it every few seconds.
        case compared([PeerAlarm], PeerGroup.Kind)
        /// What a `Bulletin` has made.
        case composed([AlertDelivery])
        case looked(AlertPoll)
        /// What the node's copy of the alarms has, while a poll fails or hangs. It has no episodes, and ends no poll.
        case recalled(AlertPoll)
        /// - Parameter activeDevices: the count according to the nodes.
        case lookFailed(activeDevices: Int)
        /// - Parameter fresh: the newly inserted deliveries.
        case recorded(UInt64, fresh: Set<AlertDelivery.Key>)
        /// The write failed, but may still have been committed.
        case recordFailed(UInt64)
        case posted(AlertDelivery.Key, PostAnswer)

        var isAnswer: Bool { if case .posted = self { true } else { false } }
    }

    package enum Effect: Hashable, Sendable {
        case look(AlertPoll.Request)
        case record(UInt64, AlertChange)
        case post(AlertDelivery)
        case note(Note)
    }

    /// An event for logs and metrics.
    package enum Note: Hashable, Sendable {
        case told(Alert, AlertDelivery.Event)
        case muted(Alert)
        case grouped
        /// The alarm is not sent, because another of its device speaks for it.
        case joined(Alert)
        case delivered(AlertDelivery.Key)
        /// The attempt failed and will be retried.
        case failed(AlertDelivery.Key, reason: String)
        case gaveUp(AlertDelivery.Key, reason: String)
    }
}
