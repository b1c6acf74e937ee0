import Formats
import Telemetry

/// What edge nodes leave for the reader to do.
struct SparkplugNews: Sendable {
    enum Warning {
        case gap, uncounted, lostSession, unconfirmed, sessionEnd, late, clock, shifted, quiet
    }

    var meaning = Meaning()
    /// The devices whose births must be written again, and the edge nodes whose states must.
    var changed: Set<DeviceID> = []
    var unsaved: Set<String> = []
    /// The devices that are no longer repeated, and since when. Each falls silent unless it sends.
    var missing: [DeviceID: Moment] = [:]
    /// An upper bound of the metrics and devices, which the chores correct.
    var size = 0

    mutating func warn(
        _ warning: Warning, of devices: some Sequence<DeviceID>, after time: Instant? = nil, until end: Instant? = nil
    ) {
        let remedy = "add sparkplug-rebirth to the topics to catch up"
        let doubt = "after this time, changes may be missing and repeated values outdated"
        let (field, reason) =
            switch warning {
            case .gap: ("seq", "has skipped messages, so \(doubt): \(remedy)")
            case .uncounted:
                ("seq", "does not count, so a lost change would go unnoticed: let the edge node number its messages")
            case .lostSession: ("alias", "may have changed with a missed birth, so \(doubt): \(remedy)")
            case .unconfirmed:
                ("connection", "was interrupted, so \(doubt). Steady values pause until the next message: \(remedy)")
            case .sessionEnd:
                ("session", "has ended, so \(doubt): if that was not planned, check the edge node's connection")
            case .quiet:
                (
                    "heartbeat",
                    "has not come for 5 minutes, so \(doubt): let the edge node send a counter every few seconds"
                )
            case .late:
                (
                    "message",
                    "seems to have come late, so values repeated after this time may be outdated: check the edge node's connection"
                )
            case .shifted:
                (
                    "clock",
                    "seems to have changed while no node read, so readings in this span may have wrong times: check the edge node's clock"
                )
            case .clock:
                (
                    "timestamp",
                    "is off by more than 5 s: set the edge node's clock, or check its connection to the broker"
                )
            }
        let sample = time.map { start in end.map { "\(start)/\($0)" } ?? "\(start)" }
        for id in devices {
            meaning.values.unstored.add(Rejection(.warning, of: id, field: field, reason: reason, sample: sample))
        }
    }

    mutating func leave(_ outcome: Rejection.Outcome, _ message: SparkplugMessage, _ reason: String) {
        meaning.values.unstored.add(
            Rejection(outcome, message.payload.items.count, of: message.device, field: "message", reason: reason))
    }
}
