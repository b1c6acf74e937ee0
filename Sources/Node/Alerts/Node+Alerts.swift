import Alerting
import Core
import Distributed
import Pipeline
import Platform
package import Ports
import Synchronization
import Telemetry

/// This node's part in alerts.
extension Node {
    /// The owner of this slot sends alerts. While nodes disagree on the ring, two may send the same alerts with the
    /// same ids.
    static let alertSlot = Slot(of: DeviceID(unchecked: "starling/alerts"))
    /// How often the store is polled for fleet incidents to publish on the live feed.
    static let incidentsPeriod = Duration.seconds(2)
    /// How long after its end an incident is still published, in microseconds. Ends are recorded late: the incident
    /// waits a minute for new members, and the sender may change.
    static let incidentsKept: Int64 = 900_000_000
    static let incidentsMax = 1_000

    var alertSettings: AlertSettings {
        var alerting = AlertSettings(targets: [], node: settings.name)
        (alerting.limits, alerting.audience, alerting.publicURL) = (telling.limits, audience.present, telling.publicURL)
        (alerting.clock, alerting.language) = (settings.wallClock, telling.language)
        return alerting
    }

    /// Runs the alerting role once the node is ready, even if its store has never answered.
    func runAlerts() async {
        while (try? await Task.sleep(for: Self.readyLook)) != nil {
            guard case .ready = state.withLock({ $0 }) else { continue }
            let flock: @Sendable () -> String = { self.knownFlock.map { "\($0)" } ?? "" }
            var random = SystemRandomNumberGenerator()
            var settings = alertSettings
            settings.flock = flock()
            let alerts = Alerts(
                settings: settings, poster: errands,
                node: Alerts.Surroundings(
                    store: store, clock: clock, isSender: { self.owns(Self.alertSlot) }, flock: flock,
                    health: { await self.health() }, forecasts: { await self.forecasts() },
                    peerNews: { await self.peerNews($0) },
                    compose: { try? await BulletinWriter(node: self).compose($0, $1) },
                    note: { works in self.care.state.withLock { $0.workedAt = works ? self.clock.moment : nil } },
                    activeDevices: { await self.devicesOfFlock() }, subscribe: { self.subscribe($0) },
                    plant: plantKeeper, link: { self.link(for: $0) },
                    audience: { self.audience.present }, desk: desk),
                seed: random.next(), logger: logger)
            await alerts.run()
            return
        }
    }

    /// Whether this node is ready and owns the slot. Roles that one node plays for all go with a fixed slot.
    package func owns(_ slot: Slot) -> Bool { ringOwner(of: slot) == owner }

    /// Nil while this node is not ready.
    func ringOwner(of slot: Slot) -> Owner? {
        guard case .ready = state.withLock({ $0 }) else { return nil }
        return ring.withLock { $0.owner(of: slot) }
    }

    /// The cluster's device count, as far as peers have reported it.
    private func devicesOfFlock() async -> Int {
        await askStatuses()
        let owners = Set(peers.owners)
        let others = statuses.withLock { statuses in
            statuses.reduce(0) { $0 + (owners.contains($1.key) ? $1.value.devices : 0) }
        }
        return others + (await scoring.whenLocal { $0.devicesCount } ?? 0)
    }

    // MARK: Fleet incidents in the live feed

    /// Polls for incident changes while the live feed has subscribers.
    func watchIncidents() async {
        var known: [AlertID: Alert]?
        while (try? await Task.sleep(for: Self.incidentsPeriod)) != nil {
            guard live.hasListeners else {
                known = nil
                continue
            }
            let query = AnomalyQuery(
                from: clock.instant.advanced(byMicroseconds: -Self.incidentsKept), to: .distantFuture,
                limit: Self.incidentsMax)
            guard let found = try? await store.incidents(query) else { continue }
            let now = Dictionary(found.map { ($0.id, $0) }) { first, _ in first }
            // Incidents that predate the first subscriber are not published as changes.
            if let old = known {
                let news = found.filter { old[$0.id] != $0 }.map(\.episode)
                incidentNews.withLock { $0 = Array((news + $0).prefix(Self.incidentsMax)) }
            }
            known = now
        }
    }
}
