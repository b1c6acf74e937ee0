import Alerting
import Core
import Logging
import PlantKit
import Platform
import Ports
import Synchronization
import Telemetry
import Testing

@testable import Node

@Suite(.timeLimit(.minutes(5))) struct DeviceCountTests {
    @Test func theRulesGetACountOfDevicesWithoutAnotherPoll() async throws {
        var settings = AlertSettings(targets: [], node: "n0")
        let day: Int64 = 86_400_000_000
        (settings.limits.lookEvery, settings.limits.lookEveryAlone) = (day, day)
        (settings.limits.lookAgain, settings.limits.mutesEvery) = (day, day)
        // The only poll fails at once, so it cannot carry the count.
        let store = MemoryStore()
        store.content.withLock { $0.isAway = true }
        let (examined, examine) = AsyncStream.makeStream(of: Void.self)
        let logger = Logger(label: "test") { _ in SwiftLogNoOpLogHandler() }
        let node = AlertSurroundings(
            store: store, clock: SystemClock(), isSender: { true }, flock: { "f" }, health: { FlockHealth([]) },
            forecasts: { ([], true) }, peerNews: { _ in [] }, conditions: { _ in .init() }, compose: { _, _ in nil },
            note: { _ in examine.finish() },
            activeDevices: {
                for await _ in examined {}
                return 700
            }, subscribe: { _ in }, plant: BareNode(store.plant), link: { _ in nil },
            audience: { Audience() }, desk: AlarmDesk(store: store, logger: logger))
        let alerts = Alerts(settings: settings, poster: NodeTests.Receiver(), node: node, seed: 1, logger: logger)
        try await withThrowingDiscardingTaskGroup { group in
            group.addTask { await alerts.run() }
            try await until { await alerts.core.activeDevices == 700 }
            group.cancelAll()
        }
    }
}
