import Alerting
import Core
import Detection
import Pipeline
import Plant
import Platform
import Ports
import Telemetry

/// What `Alerts` needs of its node.
struct AlertSurroundings: Sendable {
    var store: any Store
    var clock: SystemClock
    /// Whether the ring makes this node the sender.
    var isSender: @Sendable () -> Bool
    /// The flock's id; empty while no store has ever answered.
    var flock: @Sendable () -> String
    var health: @Sendable () async -> FlockHealth
    var forecasts: @Sendable () async -> (all: [Forecast], isWhole: Bool)
    var peerNews: @Sendable (PeerAlarms) async -> [PeerAlarm]
    var conditions: @Sendable ([Series]) async -> SeriesConditions
    /// Gives nil while the store does not answer.
    var compose: @Sendable (Bulletin, AlertSettings) async -> [AlertDelivery]?
    /// Hears after each look at the flock whether it works and can reach a person.
    var note: @Sendable (_ isWorking: Bool) -> Void
    var activeDevices: @Sendable () async -> Int
    var subscribe: @Sendable (any LiveSink) -> Void
    var plant: any PlantService
    /// The address that acknowledges the alarm of a message, if the node can make one.
    var link: @Sendable (AlertDelivery) -> String?
    var audience: @Sendable () -> Audience
    var desk: AlarmDesk
    var situation: @Sendable () -> Situation = { Situation() }
    var live = LiveSettings()
}
