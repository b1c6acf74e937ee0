import Alerting
import Core
import Depth
import Ports
import Telemetry
import Testing

/// Three copies and a store that gets nothing but what `compare` finds lacking.
private struct Copies {
    var nodes = [AlarmCopy](repeating: AlarmCopy(), count: 3)
    var alarms: [AlertID: Alarm] = [:]
    var messages: [AlertDelivery.Key: AlertDelivery] = [:]

    static func time(_ seconds: Int) -> Instant { Instant(microseconds: Int64(seconds) * 1_000_000) }

    static func alert(_ number: Int, end: Int? = nil, value: Double = 1, reason: String = "") -> Alert {
        let series = Series(device: DeviceID(unchecked: "d\(number / 2)"), metric: Metric(unchecked: "t\(number)"))
        let episode = AnomalyEpisode(
            id: "a\(number)", kind: .anomaly, series: series, start: time(0), peak: time(1), end: end.map(time),
            score: 1, value: value, reason: reason, model: .none)
        return Alert(episode, fate: .told)
    }

    mutating func carry(from one: Int, to other: Int) throws {
        var position = 0
        while position < nodes[one].position {
            let page = nodes[one].news(after: position, bytesMax: 500)
            nodes[other].merge(try AlarmParcel(page.bytes))
            position = page.position
        }
    }

    mutating func store(from node: Int) {
        let rows = nodes[node].rows.keys.sorted().map { id in
            AlarmRow(id, alarms[id], told: messages.values.filter { $0.key.alert == id })
        }
        let (change, acted) = nodes[node].compare(with: rows)
        for new in change.alerts {
            let joined = alarms[new.id]?.alert.joined(with: new) ?? new
            alarms[new.id, default: Alarm(new)].alert = joined
        }
        for new in change.deliveries where messages[new.key]?.state ?? .pending == .pending { messages[new.key] = new }
        for new in acted { alarms[new.id]?.take(new.acts) }
    }

    mutating func settle() throws {
        for node in [0, 1, 2, 0, 1, 2, 0, 1, 2] {
            store(from: node)
            try carry(from: node, to: (node + 1) % 3)
        }
    }
}

@Suite struct AlarmCopyTests {
    @Test(.tags(.seeded), arguments: Depth.seeds(quick: 10, deep: 2_000))
    func nothingIsLostAndAllComeToAgree(seed: UInt64) throws {
        var (all, random, backup) = (Copies(), SeededGenerator(seed: seed), Copies())
        var (ended, sent, notes) = (Set<AlertID>(), Set<AlertDelivery.Key>(), Set<String>())
        for step in 1...100 {
            let (node, end) = (random.draw(below: 3), random.draw(below: 6) == 0 ? step : nil)
            var alert = Copies.alert(random.draw(below: 4), end: end, reason: "\(step)")
            alert.priority = AlarmPriority.allCases[random.draw(below: 3)]
            // The nodes' clocks disagree.
            let time = Copies.time(step + 30 * node)
            switch random.draw(below: 10) {
            case 0, 1:
                let key = AlertDelivery.Key(alert: alert.id, event: .start, target: "\(random.draw(below: 2))")
                var message = AlertDelivery(key: key, body: [1], created: time, attempts: node, next: time)
                if random.draw(below: 3) == 0 { message.state = .delivered }
                _ = all.nodes[node].record(AlertChange(alerts: [alert], deliveries: [message]))
                if message.state == .delivered { sent.insert(key) }
                if end != nil { ended.insert(alert.id) }
            case 2, 3, 4:
                let kinds: [AlarmAct.Kind] = [.acknowledge, .shelve(until: time), .unacknowledge, .unshelve]
                let index = random.draw(below: kinds.count)
                var act = AlarmAct(kinds[index], by: "anna", at: time, note: "\(step)")
                act.id = Int64(truncatingIfNeeded: random.next())
                if case .done = all.nodes[node].act(act, on: alert.id), index < 2 { notes.insert(act.note) }
            case 5, 6: try all.carry(from: node, to: (node + 1 + random.draw(below: 2)) % 3)
            case 7: all.store(from: node)
            case 8:
                let before = exchange(&all.nodes[node], with: AlarmCopy())
                all.nodes[node].load(try AlarmParcel(before.news(after: 0).bytes))
                #expect(all.nodes[node].rows == before.rows)
            default:
                if node == 0 { backup = all } else { (all.alarms, all.messages) = (backup.alarms, backup.messages) }
            }
        }
        try all.settle()
        #expect(Set(all.alarms.values.filter(\.isOver).map(\.id)) == ended)
        #expect(Set(all.messages.values.filter { $0.state == .delivered }.map(\.key)) == sent)
        #expect(notes.isSubset(of: all.alarms.values.flatMap(\.acts).map(\.seen.note)))
        for alarm in all.alarms.values {
            #expect(Set(alarm.history.map(\.seen.note)).count == alarm.history.count)
            #expect(alarm.shelvedUntil == alarm.acts.last { $0.kind.isOfShelving }?.kind.until)
            let last = alarm.acts.last { !$0.kind.isOfShelving && !$0.isRepeat }
            #expect(alarm.acknowledgement == (last?.kind == .acknowledge ? last?.seen : nil))
        }
        for node in all.nodes { #expect(node.rows.compactMapValues(\.alarm) == all.alarms) }
        let positions = all.nodes.map(\.position)
        try all.settle()
        #expect(all.nodes.map(\.position) == positions)
    }

    @Test func anAcknowledgementOfAnOlderReleaseIsKeptWhenAnotherReplacesIt() {
        let seen = Alarm.Acknowledgement(by: "anna", at: Copies.time(1), note: "door", priority: .low)
        var alarm = Alarm(Copies.alert(0), acknowledgement: seen)
        alarm.alert.priority = .high
        let changed = alarm.after(AlarmAct(.acknowledge, by: "ben", at: Copies.time(2)), beside: []).changed
        #expect(changed.first?.history.map(\.seen.by) == ["anna", "ben"])
    }

    @Test func theFindingTheEndingTheNewsAndTheMembersTravel() throws {
        var (all, alert) = (Copies(), Copies.alert(0, end: 5))
        (alert.episode.ending, alert.deferred, alert.corrections) = (.learned, alert.through, 2)
        alert.news = Alert.News(start: Copies.time(2), heard: Copies.time(3))
        alert.members = [
            DeviceID(unchecked: "a"): IncidentMember(
                start: Copies.time(1), end: Copies.time(2), ending: .unwatched, corrections: 1)
        ]
        (alert.episode.finding.priority, alert.episode.finding.isUnconfirmed) = (.high, true)
        _ = all.nodes[0].record(AlertChange(alerts: [alert]))
        try all.carry(from: 0, to: 1)
        #expect(all.nodes[1].rows[alert.id]?.alarm?.alert == alert)
    }

    @Test func aReceiptTravelsUntilItsOutcomeIsKnown() throws {
        var all = Copies()
        var message = AlertDelivery(
            key: .init(alert: "a0", event: .start, target: "t"), body: [1], created: .epoch, attempts: 1, next: .epoch)
        for receipt in ["SM1", nil] {
            (message.receipt, message.devices) = (receipt, 3)
            _ = all.nodes[0].record(AlertChange(deliveries: [message]))
            try all.carry(from: 0, to: 1)
            #expect(all.nodes[1].pending == [message])
        }
    }

    @Test func aValueThatIsNoNumberTravelsOnce() throws {
        var all = Copies()
        _ = all.nodes[0].record(AlertChange(alerts: [Copies.alert(0, value: .nan)]))
        for node in [0, 1, 0, 1] { try all.carry(from: node, to: 1 - node) }
        #expect(all.nodes.map(\.position) == [1, 1, 0])
    }

    @Test func onlyEndedAlarmsThatTheStoreHasAreForgotten() {
        var copy = AlarmCopy()
        _ = copy.record(AlertChange(alerts: [Copies.alert(0), Copies.alert(1, end: 5), Copies.alert(2, end: 5)]))
        copy.unchecked = ["a1"]
        copy.tidy(at: Copies.time(8 * 86_400))
        #expect(Set(copy.rows.keys) == ["a0", "a1"])
    }

    @Test func damagedBytesNeverTrap() {
        var copy = AlarmCopy()
        _ = copy.record(AlertChange(alerts: [Copies.alert(0)]))
        _ = copy.act(AlarmAct(.shelve(until: Copies.time(9)), by: "anna", at: Copies.time(2)), on: "a0")
        let bytes = copy.news(after: 0).bytes
        for index in bytes.indices.dropFirst(2) {
            var damaged = bytes
            damaged[index] ^= 0xFF
            if let parcel = try? AlarmParcel(damaged) { copy.merge(parcel) }
            #expect(throws: FormatError.self) { try AlarmParcel(Array(bytes[..<index])) }
        }
    }

    @Test func aDeletedDevicesAlarmStaysUntilASenderHasEndedIt() {
        var copy = AlarmCopy()
        let start = AlertDelivery(
            key: .init(alert: "a0", event: .start, target: "t"), body: [], created: .epoch, state: .delivered,
            next: .epoch)
        _ = copy.record(AlertChange(alerts: [Copies.alert(0), Copies.alert(1)], deliveries: [start]))
        _ = copy.forget(deleted: ["a0", "a1"])
        #expect(Array(copy.rows.keys) == ["a0"])
        _ = copy.record(AlertChange(alerts: [Copies.alert(0, end: 5)]))
        _ = copy.forget(deleted: ["a0"])
        #expect(copy.rows.isEmpty)
    }
}
