import Formats
import Gate
import HTTPServer
import HTTPTypes
import Logging
import NIOCore
import Plant
import Ports
import Telemetry

/// The endpoint handlers, with one file per route or group of routes. Each handler parses its request, calls the node
/// and writes the response. The only state here is the count of open streams, the last body of `/latest`, and
/// whether a file is being imported.
package struct Handlers: Sendable {
    /// For a person of some places, a `PlaceView` of the node.
    var node: any NodeService
    /// It shows all places. `ChangeRequest` checks what a person of some places edits.
    let plant: any PlantService
    let sink: Sink
    let files: DashboardFiles
    let registry: PrometheusMetrics
    let settings: HTTPSettings
    let permits: StreamPermits
    let authenticator: Authenticator
    let logger: Logger
    let latestBodies = LatestBodies()
    let importing = ImportTurn.Door()

    // MARK: Health checks

    func getHealth(_: Call) -> Answer { status("healthy") }
    func getLiveness(_: Call) -> Answer { status("alive") }

    func getReadiness(_: Call) throws(Problem) -> Answer {
        if let reason = node.status.unreadiness {
            throw .retryLater(.notReady, reason, seconds: HTTPLimits.retryAfterSeconds)
        }
        return status("ready")
    }

    private func status(_ status: String) -> Answer {
        var json = JSONWriter(capacity: 32)
        json.object { json in
            json.key("status")
            json.value(status)
        }
        return Answer(json: json, headers: [.cacheControl: "no-store"])
    }

    func problem(of error: StoreError) -> Problem {
        if error.code == .unusable {
            logger.error("the store cannot be used until an operator fixes it", metadata: ["error": "\(error.message)"])
        }
        return Problem(ofStore: error)
    }

    /// What a place from a kept link is called today.
    func today(_ path: String) -> String { PlaceTree(ifMovedIn: plant.plant)?.today(path) ?? path }

    /// The default end of a query's time range: now plus the allowed skew of device clocks.
    var latestMoment: Instant {
        node.receiptTime().advanced(byMicroseconds: Self.clockAheadMicrosecondsMax)
    }

    static let clockAheadMicrosecondsMax = ReadingParser.futureMicrosecondsMax
}
