import Ports
import Telemetry

/// Checks what operators see and do against the ground truth.
extension PlantWorld {
    /// The alarm list must be correct once the cluster and the device have been stable for this long.
    private static let settled = 120 * second

    /// The alarms that `GET /alarms` lists, including ended ones.
    private var listed: [Alarm] { Alarm.listed(Array(store.alarms.values), []) }

    private func expect(_ isSo: Bool, _ fault: @autoclosure () -> String, of device: DeviceID) {
        guard !isSo else { return }
        func seconds(_ time: Instant?) -> String {
            time.flatMap { $0 < .distantFuture ? "\($0.microseconds(since: Tank.start) / Self.second)" : nil } ?? ""
        }
        let spells = tanks.filter { $0.series.device == device }.flatMap(\.spells)
            .map { "\(seconds($0.span.lowerBound))..\(seconds($0.span.upperBound)) at \($0.value)" }
        let rows = store.alarms.values.map(\.alert).filter {
            [device, Alert.fleetDevice].contains($0.episode.series.device)
        }
        .map {
            "\($0.episode.kind) \(seconds($0.episode.start))/\(seconds($0.through))..\(seconds($0.episode.end)) \($0.priority)"
        }
        expect(false, "\(fault()): \(device) at \(seconds(wall)) s; truly \(spells); rows \(rows.sorted())")
    }

    func acknowledge() {
        let open = listed.filter { [.open, .unseen].contains($0.state(at: wall)) }
        guard !open.isEmpty else { return }
        let shown = open[random.draw(below: open.count)]
        let act = AlarmAct(
            .acknowledge, by: "person \(random.draw(below: 5))", at: wall, rev: shown.twins.isEmpty ? shown.rev : nil)
        guard store.act(act, on: shown) else { return }
        for id in [shown.id] + shown.twins { acknowledged[id] = store.alarms[id]?.acknowledgement }
        acknowledgementsCount += 1
        let state = listed.first { $0.id == shown.id }?.state(at: wall)
        expect(
            state == (shown.end(at: wall) == nil ? .acknowledged : .ended), "an acknowledgement does not show",
            of: shown.alert.episode.series.device)
    }

    func checkList() {
        let all = listed
        let isSteady = wall.microseconds(since: steadySince) >= Self.settled
        for tank in tanks {
            let device = tank.series.device
            let own = all.filter { $0.alert.episode.series == tank.series }
            expect(own.count { $0.end(at: wall) == nil } <= 1, "two alarms are active", of: device)
            guard isSteady else { continue }
            let recent = wall.advanced(byMicroseconds: -Self.settled)..<wall.advanced(byMicroseconds: 1)
            if tank.spell(at: wall)?.span.contains(recent.lowerBound) == true {
                expect(own.contains { !$0.isOver }, "a fault has no open alarm", of: device)
            } else if !tank.spells.contains(where: { $0.span.overlaps(recent) }) {
                expect(own.allSatisfy(\.isOver), "an alarm is open without a fault", of: device)
            }
        }
        let incidents = all.filter { $0.alert.episode.kind == .fleet }
        expect(incidents.count <= 1, "one cause is two incidents", of: Alert.fleetDevice)
        for sensor in sensors where isSteady && sensor.back ?? .distantFuture > wall {
            guard wall.microseconds(since: sensor.noticed) >= Self.settled else { continue }
            let own = all.filter { $0.alert.episode.series == sensor.series }
            expect(
                (own + incidents).contains { !$0.isOver }, "a missing device has no open alarm",
                of: sensor.series.device)
        }
    }

    func checkOutcome() {
        let all = listed
        for tank in tanks { checkOutcome(of: tank, all.map(\.alert).filter { $0.episode.series == tank.series }) }
        let missing = sensors.filter { $0.back == nil }.map(\.series)
        let silences = all.filter { $0.alert.cause == .silence && !$0.isOver }.map(\.alert.episode.series)
        let isRight = missing.count > 1 ? silences.map(\.device) == [Alert.fleetDevice] : silences == missing
        expect(
            isRight, "\(missing.count) devices are missing, and \(silences.count) alarms say so", of: Alert.fleetDevice)
        for (id, alarm) in store.alarms.sorted(by: { $0.key < $1.key }) {
            let device = alarm.alert.episode.series.device
            let events = received.filter { $0.alert == id }.map(\.event)
            expect(alarm.acknowledgement == acknowledged[id], "an acknowledgement is lost", of: device)
            // A new sender numbers the first start if its predecessor may have used the plain id.
            expect(events.contains { !$0.isEnd }, "a start was not sent", of: device)
            expect(events.contains(where: \.isEnd) || !alarm.isOver, "an end was not sent", of: device)
        }
    }

    private func checkOutcome(of tank: Tank, _ alerts: [Alert]) {
        let device = tank.series.device
        for spell in tank.spells {
            let covering = alerts.filter {
                $0.episode.start < spell.span.upperBound && $0.episode.end ?? .distantFuture >= spell.span.upperBound
            }
            expect(!covering.isEmpty, "a fault is in no alarm", of: device)
            let lasted = spell.span.upperBound.microseconds(since: spell.span.lowerBound)
            for limit in limits.limits(of: tank.series)
            where !limit.holds(spell.value) && lasted > limit.patience {
                expect(covering.contains { $0.priority >= limit.priority }, "a limit's priority is lost", of: device)
            }
        }
        // All faults lie within an hour of each other.
        expect(areOfOtherFaults(alerts, of: tank), "one fault is two alarms", of: device)
    }

    /// A further alarm is right in one case: a broken limit has ended, and the next spell is within all limits.
    private func areOfOtherFaults(_ alerts: [Alert], of tank: Tank) -> Bool {
        let own = limits.limits(of: tank.series)
        let episodes = alerts.map(\.episode).sorted { $0.start < $1.start }
        return zip(episodes, episodes.dropFirst()).allSatisfy { earlier, later in
            guard let end = earlier.end, end <= later.start, let spell = tank.spell(at: later.start) else {
                return false
            }
            return !own.allSatisfy { $0.holds(earlier.value) } && own.allSatisfy { $0.holds(spell.value) }
        }
    }
}
