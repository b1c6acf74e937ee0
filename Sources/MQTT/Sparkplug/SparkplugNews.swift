import Formats
import Telemetry

/// What edge nodes leave for the reader to do.
struct SparkplugNews: Sendable {
    enum Warning {
        case gap, lostSession, unconfirmed, clock
    }

    var meaning = Meaning()
    /// The devices whose births must be written again, and the edge nodes whose states must.
    var changed: Set<DeviceID> = []
    var unsaved: Set<String> = []
    /// The devices that are no longer repeated, and since when. Each falls silent unless it sends.
    var missing: [DeviceID: Moment] = [:]
    /// An upper bound of the metrics and devices, which the chores correct.
    var size = 0

    mutating func warn(_ warning: Warning, of devices: some Sequence<DeviceID>, sample: String? = nil) {
        let remedy = "add sparkplug-rebirth to the topics to catch up"
        let (field, reason) =
            switch warning {
            case .gap:
                (
                    "seq",
                    "has skipped messages, so changes are lost, and values repeated after this time may be outdated: \(remedy)"
                )
            case .lostSession: ("alias", "may mean another metric now, because a birth may have been missed: \(remedy)")
            case .unconfirmed:
                (
                    "seq",
                    "has yet to show that no change was missed, so steady values pause until the next message: \(remedy)"
                )
            case .clock:
                (
                    "timestamp",
                    "is off by more than 5 s: set the edge node's clock, or check its connection to the broker"
                )
            }
        for id in devices {
            meaning.values.unstored.add(Rejection(.warning, of: id, field: field, reason: reason, sample: sample))
        }
    }

    mutating func leave(_ outcome: Rejection.Outcome, _ message: SparkplugMessage, _ reason: String) {
        meaning.values.unstored.add(
            Rejection(outcome, message.payload.items.count, of: message.device, field: "message", reason: reason))
    }
}
