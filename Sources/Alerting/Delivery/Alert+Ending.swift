import Ports
import Telemetry

extension Alert {
    /// The message of an end cannot wait for the newer reading that gives a cancelled silence its length (`CancelledSilences`).
    func ended(toldAt time: Instant) -> Alert {
        var alert = self
        if isVoid, episode.kind == .silence { alert.episode.end = max(through, time) }
        return alert
    }
}
