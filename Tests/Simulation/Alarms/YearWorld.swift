package import Alerting
import Core
import Detection
package import Plant
package import Ports
package import Telemetry

/// The owner and the sender of a plant that somebody else edits: the year of a plant.
package final class YearWorld: ScoringWorld {
    package struct Message {
        package let phone: String
        package let alert: Alert
        /// Nil for a start.
        package let ending: Ending?
    }

    package struct Habits: CaseIterable, Sendable {
        package static let allCases = (0..<4).map { Habits(reportChanges: $0 % 2 == 1, formIncidents: $0 >= 2) }

        /// Whether sensors report only when their value changes, and not every minute.
        package var reportChanges = false
        /// Whether two freezers of a shop are enough for an incident.
        package var formIncidents = false
    }

    private static let (pace, interval) = (10, 60)
    /// A node retires a replaced sensor once it has been silent for this many seconds.
    private static let retiredAfter = 180

    /// What each sensor sends.
    package var values: [Series: Double] = [:]
    /// What the phones have got, in its order.
    package var messages: [Message] = []
    private let habits: Habits
    private var sent: [Series: Double] = [:]
    private var audience = Audience()
    private var plant = PlantState()
    private var told: [AlertDelivery.Key: Alert] = [:]
    private var heardAt: [DeviceID: Instant] = [:]
    private var leaving: Set<DeviceID> = []
    /// A sender reads these once it has an alarm, and again after each change.
    private var hasNewRemovals = false
    private var removals: (deleted: [Tombstone], retired: [DeviceID: Instant]) = ([], [:])

    package init(at time: Instant, _ habits: Habits, fault: OracleFault? = nil, isTelling: Bool = false) {
        self.habits = habits
        super.init(random: SeededGenerator(seed: 1), origin: time, sendersCount: 1, isTelling: isTelling)
        self.fault = fault
        restart()
    }

    /// Mirrors `NodeHome` and `Receivers`.
    package func follow(_ plant: PlantState, _ foretold: Audience, hasStore: Bool) {
        var new = foretold
        new.targets = new.targets.map { AlertTarget(id: $0.name, label: $0.name, name: $0.name, isRead: true) }
        new.removed = (audience.removed + audience.targets).filter { !new.targets.contains($0) }
        (self.plant, isStoreAway) = (plant, !hasStore)
        if plant.isKnown {
            (names, limits, models.roles) = (plant.names, plant.limitIndex, plant.names.roles)
            use(limits)
        }
        if exchange(&audience, with: new) != new { give(.receivers(new), to: 0) }
    }

    package func restart() {
        tell("restart")
        hasNewRemovals = true
        crashSender(0)
        startOwner()
        startSender(0)
    }

    /// The devices whose newest reading is an anomaly.
    package var unusual: Set<DeviceID> {
        Set(values.keys.filter { owner?.slot.series?[$0]?.verdict.result == .anomaly }.map(\.device))
    }

    package func note(_ line: String) { tell(line) }

    package func delete(_ device: DeviceID) {
        tell("\(device) is deleted")
        store.delete(device)
        handle(.forget(device, at: wall))
        removals.deleted.append(Tombstone(device: device, time: wall))
        hasNewRemovals = true
    }

    /// - Parameter devices: All that have left the plant.
    package func retire(_ devices: Set<DeviceID>) { leaving = devices }

    package func relearn(_ device: DeviceID) {
        let wall = wall
        _ = owner?.slot.take(.relearn, of: device, nil, at: wall)
    }

    /// The nodes are off during a wait of over a day.
    package func run(until time: Instant) {
        if time.microseconds(since: wall) > ReadingBatch.bufferedAgeMax {
            pass(time.microseconds(since: wall))
            restart()
        }
        while wall < time {
            pass(Self.micro(Self.pace))
            if age.isMultiple(of: Self.interval) { report() }
            storeReadings()
            tickOwner()
            tickSenders()
        }
    }

    private func report() {
        let before = exchange(&sent, with: values.filter { !names.isDropped($0.key) })
        for (series, value) in sent.sorted(by: { $0.key < $1.key })
        where !habits.reportChanges || before[series] != value {
            (heardAt[series.device], removals.retired[series.device]) = (wall, nil)
            receive(ReadingBatch(receivedAt: wall, readings: [Reading(series: series, time: wall, value: value)]))
        }
        for device in leaving.sorted() where !isStoreAway {
            guard let last = heardAt[device], wall.microseconds(since: last) >= Self.micro(Self.retiredAfter) else {
                continue
            }
            tell("\(device) is retired")
            heardAt[device] = nil
            store.retire(device, at: wall)
            _ = owner?.slot.retire([device])
            (removals.retired[device], hasNewRemovals) = (last, true)
        }
    }

    override var hasCopies: Bool { true }
    override var devicesCount: Int { values.count }

    override func settings(of sender: Int) -> AlertSettings {
        var settings = AlertSettings(targets: [], node: "node")
        settings.audience = audience
        if habits.formIncidents { settings.limits.fleetDevicesMin = 2 }
        return settings
    }

    override func pauses() -> (mutes: [Mute], work: [Shelving])? {
        let day = wall.advanced(byMicroseconds: -ReadingBatch.bufferedAgeMax)
        return (
            plant.mutes(upTo: wall),
            plant.shelvings(at: wall, on: .utc) + plant.shelvings(endedIn: day...wall, on: .utc)
        )
    }

    override func complete(_ look: inout AlertPoll) {
        super.complete(&look)
        guard look.request.isFull, hasNewRemovals, senders[0].core?.alarmedDevices.isEmpty == false else { return }
        (look.deleted, look.retired, hasNewRemovals) = (removals.deleted, removals.retired, false)
    }

    override func noteTold(_ alert: Alert, _ event: AlertDelivery.Event) {
        told[AlertDelivery.Key(alert: alert.id, event: event, target: "")] = alert
    }

    override func post(_ delivery: AlertDelivery, by life: Int) -> (PostAnswer, after: Int64) {
        let key = delivery.key
        guard let alert = told[AlertDelivery.Key(alert: key.alert, event: key.event, target: "")] else {
            return (.taken, 0)
        }
        let ending = fault == .everyEndRecovers ? .recovered : Alarm(alert).ending
        tell("post: \(key.target) \(key.deliveryID) \(words(alert.episode)) \(ending.map { "\($0)" } ?? "")")
        messages.append(Message(phone: key.target, alert: alert, ending: key.event.isEnd ? ending : nil))
        return (.taken, 0)
    }
}
