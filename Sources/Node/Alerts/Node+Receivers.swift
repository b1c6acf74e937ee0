import Alerting
import Plant
import Platform
package import Ports
import Synchronization
import Telemetry

/// Shows where alarms stand with the receivers, and signs the links in messages. Any node does so.
extension Node {
    /// Maximum number of system alarms that are searched for the causes of silences.
    private static let causesMax = 100

    package func receivers() async throws(StoreError) -> [ReceiverStatus] {
        let alerting = alertSettings
        let oldest = clock.instant.advanced(byMicroseconds: -alerting.limits.givenUpAfter)
        let standIns = await errands.standIns(of: ringOwner(of: Self.alertSlot))
        var found: [ReceiverStatus] = []
        for target in alerting.targets {
            let queue = try await store.queue(of: target.id, after: oldest)
            var status = alerting.status(of: target, queue: queue, names: names)
            status.via = standIns[target.id]
            found.append(status)
        }
        return found
    }

    func withDeliveries(_ alarms: [Alarm]) async throws(StoreError) -> [Alarm] {
        let alerting = alertSettings
        guard !alerting.targets.isEmpty, !alarms.isEmpty else { return alarms }
        let ids = alarms.flatMap { [$0.id] + $0.twins }
        let told = Dictionary(grouping: try await desk.read { try await $0.deliveries(of: ids) }, by: \.key.alert)
        let (names, now, listed) = (names, clock.instant, alarms.compactMap(\.shelvings))
        let shelvings = listed.count == alarms.count ? Array(Set(listed.joined())) : try await shelvings(at: now)
        let pauses = Pauses(mutes: plantKeeper.plant.mutes(at: .distantPast), shelvings: shelvings)
        let forgotten = now.advanced(byMicroseconds: -AlertRetention.deliveriesKept)
        let held = alarms.filter { $0.alert.fate == .unwanted && $0.alert.cause == .silence }
        var causes: [Alert] = []
        if let from = held.map(\.alert.episode.start).min() {
            causes = try await desk.alarms(AlarmQuery(from: from, kind: .system, limit: Self.causesMax)).map(\.alert)
        }
        let leaders = try await leaders(of: alarms, at: now)
        return alarms.map { alarm in
            var alarm = alarm
            let messages = ([alarm.id] + alarm.twins).flatMap { told[$0] ?? [] }
            guard !messages.isEmpty || alarm.alert.episode.end ?? now > forgotten else { return alarm }
            let conversations = Dictionary(grouping: messages, by: \.key.target).mapValues {
                Conversation(ofTwins: $0, at: now)
            }
            var plan = DeliveryPlan(
                alarm, conversations: conversations, settings: alerting, names: names, pauses: pauses, at: now)
            (plan.causes, plan.leader) = (causes, leaders[alarm.id])
            (alarm.deliveries, alarm.isUntaken) = (plan.statuses, plan.isUntaken)
            return alarm
        }
    }

    // MARK: Links

    func link(for delivery: AlertDelivery) -> String? {
        guard !delivery.key.event.isEnd, let base = telling.publicURL, let priority = delivery.priority,
            let key = linkKey.withLock({ $0 })
        else { return nil }
        return base + "/seen/" + LinkToken(delivery.key, priority).text(signedWith: key)
    }

    package func link(_ token: String) async throws(StoreError) -> SeenLink? {
        guard let key = linkKey.withLock({ $0 }) else {
            throw StoreError(.unavailable, "the key for links is not read yet")
        }
        guard let token = LinkToken(token, signedWith: key),
            let target = telling.poster.targets.first(where: { $0.id.hasPrefix(token.target) })
        else { return nil }
        var link = SeenLink(alarm: token.alarm, priority: token.priority, receiver: target.name)
        if let alert = try await desk.alarms(AlarmQuery(id: token.alarm, limit: 1)).first?.alert {
            let own = alertSettings.part(of: alert, for: target, names: names)
            link.concernsOthers = !Set(own).isSuperset(of: alert.concerned(by: names))
        }
        return link
    }
}
