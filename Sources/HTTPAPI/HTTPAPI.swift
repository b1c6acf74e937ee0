package import Gate
package import HTTPServer
package import Logging
import NIOCore
package import Plant
package import Ports

/// A node's HTTP API, implemented on top of a `NodeService`.
package struct HTTPAPI: Sendable {
    private let settings: HTTPSettings
    private let frontDoor: FrontDoor
    private let fleet: any FleetService
    /// The door of this node. Another protocol that accepts readings must share it, and someone must run it.
    package let sink: Sink

    /// - Parameter metrics: The process's metrics registry, rendered at `/metrics`.
    package init(
        node: any NodeService, plant: any PlantService, settings: HTTPSettings, metrics: PrometheusMetrics,
        logger: Logger
    ) throws(HTTPAPIError) {
        let files = try DashboardFiles(chartFolder: settings.chartFolder, logger: logger)
        self.init(node: node, plant: plant, settings: settings, files: files, metrics: metrics, logger: logger)
    }

    package init(
        node: any NodeService, plant: any PlantService, settings: HTTPSettings, files: DashboardFiles,
        metrics: PrometheusMetrics,
        logger: Logger
    ) {
        self.settings = settings
        fleet = node.fleet
        let admission = AdmissionControl(
            deviceRate: settings.deviceRate, keyRate: settings.keyRate, seriesMax: settings.seriesMax)
        sink = Sink(node: node, admission: admission)
        let authenticator = Authenticator(
            gatekeeper: Gatekeeper(keys: settings.keys, grants: settings.setup), isTLS: settings.certificates != nil,
            proxy: settings.signOnProxy, routesForPlaces: RouteTable.forPlaces)
        let handlers = Handlers(
            node: node, plant: plant, sink: sink, files: files, registry: metrics, settings: settings,
            permits: StreamPermits(limit: settings.streamsMax, factory: metrics),
            authenticator: authenticator, logger: logger)
        frontDoor = FrontDoor(
            router: RouteTable.router, endpoints: RoutedHandlers(handlers: handlers), authenticator: authenticator,
            intake: Intake(node: node.intake, sink: sink, tagRules: settings.tagRules),
            origins: Origins(settings.origins, refusesForeignHosts: settings.refusesForeignHosts),
            connections: ConnectionCount(max: settings.connectionsMax, idle: settings.idle),
            metrics: HTTPMetrics(of: RouteTable.router, factory: metrics), logger: logger)
    }

    /// The help texts of this module's metrics, for `PrometheusMetrics`.
    package static let metricsHelp = HTTPMetrics.help.merging(StreamPermits.help) { first, _ in first }

    /// Wraps the application in a service. On graceful shutdown it stops accepting connections, closes idle ones, and
    /// returns once in-flight requests are complete.
    package func makeService(
        onListening: @escaping @Sendable (Int) async -> Void = { _ in }
    ) -> HTTPServerService {
        HTTPServerService(
            host: settings.host, port: settings.port, certificates: settings.certificates, frontDoor: frontDoor,
            onListening: onListening)
    }

    /// Creates the background service that reloads the known series from the store.
    package func makeSeriesRosterSync() -> SeriesRosterSync { SeriesRosterSync(control: sink.admission, fleet: fleet) }
}
