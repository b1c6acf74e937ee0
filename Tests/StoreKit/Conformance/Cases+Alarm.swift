import PlantKit
import Ports
import Telemetry
import Testing

extension ConformanceCase {
    static let alarms: [ConformanceCase] = [
        .init("an old alert is found while a receiver lacks its end", endsLacking),
        .init("the members of an incident are joined, and find it", membersJoined),
        .init("findings and the endings of members are stored as fields", storedFields),
        .init("an alert is an alarm, and begins again", alarmsAgain),
        .init("views of an alert join as Alert.joined says", viewsJoined),
        .init("what people do about an alarm is kept, and stands in the audit", acts),
        .init("an alarm that is sent late, accepted, and just over is kept as that", lateAndAccepted),
        .init("acts that a node has kept are stored once, with their own times", lateActs),
        .init("an act on what changed since does nothing", oldActs),
        .init("the alarms that may be current, and those of a time, are told", alarmsChosen),
        .init("limits are set, replaced and removed, and stand in the audit", valueLimits),
        .init("shelving is for a device, until it is lifted", shelvings),
        .init("actions keep their authors and are undone", authors),
        .init("a deleted device's alarms do not come back, and new ones may", alarmsAfterDeletion),
        .init(stores: "of two people who acknowledge at once one is the first", actsAtOnce),
    ]

    private static func membersJoined(_ store: any Store) async throws {
        let (a, b) = (DeviceID(unchecked: "a"), DeviceID(unchecked: "b"))
        func member(_ start: Int64, _ end: Int64?) -> IncidentMember {
            IncidentMember(start: Make.time(start), end: end.map { Make.time($0) })
        }
        var (incident, released) = (alert("*", 1, kind: .fleet), alert("*", 2, kind: .fleet))
        (incident.devices, released.devices) = (2, 2)
        for members in [[a: member(1, 5), b: member(1, 5)], [a: member(1, nil), b: member(7, nil)]] {
            incident.members = members
            _ = try await store.record(AlertChange(alerts: [incident, released]))
        }
        var query = AlarmQuery(kind: .fleet, limit: 9)
        query.members = [a]
        let expected = [[:], [a: member(1, 5), b: member(7, nil)]]
        #expect(try await store.alarms(query).map(\.alert.members) == expected)
        #expect(try await store.alerts(endedSince: .epoch, limit: 9).map(\.members) == expected)
        query.members = [DeviceID(unchecked: "c")]
        #expect(try await store.alarms(query).map(\.id) == [released.id])
    }

    private static func alert(
        _ device: String, _ start: Int64, _ end: Int64? = nil, priority: AlarmPriority = .low, score: Double = 0.75,
        kind: AnomalyEpisode.Kind = .anomaly
    ) -> Alert {
        let episode = AnomalyEpisode(
            id: "\(device)/t/\(start)", kind: kind, series: Make.series(device, "t"), start: Make.time(start),
            peak: Make.time(start), end: end.map(Make.time), score: score, value: 1, reason: "r", model: .none)
        return Alert(
            episode, cause: .anomaly, through: Make.time(start), devices: 1, fate: .told, priority: priority)
    }

    private static func record(_ store: any Store, _ alerts: Alert...) async throws {
        _ = try await store.record(AlertChange(alerts: alerts))
    }

    private static func all(_ store: any Store) async throws -> [Alarm] {
        try await store.alarms(AlarmQuery(limit: 100))
    }

    private static func alarmsAgain(_ store: any Store) async throws {
        var alert = alert("d", 10, 20)
        try await record(store, alert)
        #expect(try await all(store) == [Alarm(alert)])
        alert = Self.alert("d", 10)
        alert.through = Make.time(30)
        alert.times = 2
        try await record(store, alert)
        #expect(try await all(store) == [Alarm(alert)])
        // A stale update from a lagging sender does not end the alarm.
        try await record(store, Self.alert("d", 10, 25))
        #expect(try await all(store) == [Alarm(alert)])
        // A higher priority increments the revision, because an operator's earlier view is now outdated.
        alert.priority = .medium
        try await record(store, alert, alert)
        #expect(try await all(store) == [Alarm(alert, rev: 2)])
    }

    private static func lateAndAccepted(_ store: any Store) async throws {
        var waiting = alert("d", 10)
        waiting.fate = .unwanted
        for view in [waiting, alert("d", 10, 20), waiting] { try await record(store, view) }
        let answer = try await store.act(AlarmAct(.accept, by: "anna", at: Make.time(21)), on: waiting.id)
        let alarm = try #require(try await store.alarms(AlarmQuery(currentAt: Make.time(22), limit: 1)).first)
        #expect(answer == .done(alarm) && alarm.isAccepted && alarm.alert.fate == .told)
    }

    private static func viewsJoined(_ store: any Store) async throws {
        var random = SeededGenerator(seed: 5)
        for round in 0..<60 {
            var joined: Alert?
            var rev: Int64 = 0
            for _ in 0..<4 {
                let through = Int64(random.draw(below: 4)) * 10
                let end = random.draw(below: 2) == 0 ? nil : through + 1 + Int64(random.draw(below: 5))
                let episode = AnomalyEpisode(
                    id: "\(round)", kind: .anomaly, series: Make.series("d", "t"),
                    start: Make.time(Int64(random.draw(below: 3))), peak: Make.time(through), end: end.map(Make.time),
                    score: Double(random.draw(below: 4)) / 4, value: Double(through), reason: "r\(through)",
                    model: .none)
                var view = Alert(
                    episode, cause: .anomaly, through: Make.time(through), devices: 1 + random.draw(below: 3),
                    fate: .told,
                    times: 1 + random.draw(below: 3), priority: AlarmPriority.allCases[random.draw(below: 3)])
                view.episode.ending = end == nil ? nil : [nil, .learned, .unwatched][random.draw(below: 3)]
                let times = (0..<2).map { _ in Make.time(Int64(random.draw(below: 3))) }
                if random.draw(below: 2) == 0 { view.news = Alert.News(start: times[0], heard: times[1]) }
                view.episode.limitSince = view.devices == 1 ? nil : times[1]
                (view.deferred, view.corrections) = (view.times == 3 ? times[0] : nil, random.draw(below: 2))
                try await record(store, view)
                let new = joined?.joined(with: view) ?? view
                if new.priority != joined?.priority || new.devices != joined?.devices
                    || new.news?.start != joined?.news?.start
                {
                    rev += 1
                }
                joined = new
            }
            let found = try await all(store).first { $0.id == AlertID("\(round)") }
            #expect(found?.alert == joined && found?.rev == rev, "round \(round)")
        }
    }

    private static func acts(_ store: any Store) async throws {
        let alert = alert("d", 10)
        try await record(store, alert)
        let first = AlarmAct(.acknowledge, by: "anna ü", at: Make.time(20), note: "on my way\u{1F600}", rev: 1)
        guard case .done(let seen) = try await store.act(first, on: alert.id) else {
            Issue.record("it was not acknowledged")
            return
        }
        #expect(seen.alert == alert && seen.rev == 2 && seen.shelved == nil && seen.acts.count == 1)
        #expect(seen.acknowledgement?.by == "anna ü" && seen.acknowledgement?.note == first.note)
        #expect(try await all(store) == [seen])
        // The first acknowledgement stands, and a second one is kept beside it.
        _ = try await store.act(AlarmAct(.acknowledge, by: "ben", at: Make.time(30), note: "me too"), on: alert.id)
        let twice = try #require(try await all(store).first)
        #expect(twice.acknowledgement == seen.acknowledgement && twice.rev == seen.rev)
        #expect(twice.history.map(\.seen.note) == [first.note, "me too"])
        let until = Make.time(99)
        let shelve = AlarmAct(.shelve(until: until), by: "ben", at: Make.time(40))
        guard case .done(let shelved) = try await store.act(shelve, on: alert.id) else {
            Issue.record("it was not shelved")
            return
        }
        #expect(shelved.shelvedUntil == until && shelved.acknowledgement == seen.acknowledgement)
        // Later updates of the alert preserve the acknowledgement.
        try await record(store, Self.alert("d", 10, 50))
        #expect(try await all(store).first?.acknowledgement == seen.acknowledgement)
        #expect(try await all(store).first?.alert.episode.end == Make.time(50))
        let audit = try await store.audit(limit: 10)
        #expect(audit.map(\.decision) == [.shelve, .acknowledge, .acknowledge])
        #expect(audit.allSatisfy { $0.job == AuditRow.operatorJob && $0.device == alert.episode.series.device })
        #expect(audit.last?.reason.contains("anna ü") == true && audit.last?.reason.contains("on my way") == true)
        #expect(try await store.act(shelve, on: "nothing/t/1") == .unknown)
    }

    private static func lateActs(_ store: any Store) async throws {
        let alert = alert("d", 10)
        try await record(store, alert)
        let act = AlarmAct(.acknowledge, by: "a", at: Make.time(20), note: "door")
        let kept = Alarm(alert).after(act, beside: []).changed
        for _ in 0..<2 { try await store.keep(actsOf: kept) }
        var query = AlarmQuery(limit: 9)
        query.ids = [alert.id, "nothing/t/1"]
        #expect(try await store.alarms(query) == kept)
        #expect(try await store.audit(limit: 9).map(\.time) == [act.at])
    }

    private static func oldActs(_ store: any Store) async throws {
        let alert = alert("d", 10)
        try await record(store, alert)
        _ = try await store.act(AlarmAct(.acknowledge, by: "a", at: Make.time(20), rev: 1), on: alert.id)
        let now = try #require(try await all(store).first)
        let late = AlarmAct(.shelve(until: Make.time(99)), by: "b", at: Make.time(21), rev: 1)
        #expect(try await store.act(late, on: alert.id) == .changed(now))
        #expect(try await all(store) == [now])
        #expect(try await store.audit(limit: 10).count == 1)
    }

    private static func alarmsChosen(_ store: any Store) async throws {
        let week = Alarm.unseenFor / 1_000_000
        let delay = Alert.offDelayMax / 1_000_000
        let alerts = [
            alert("open", 10), alert("over", 11, 20), alert("unseen", 12, 20, priority: .medium),
            alert("*", 13, kind: .fleet), alert("shelved", 14, 20),
        ]
        for alert in alerts { try await record(store, alert) }
        let shelve = AlarmAct(.shelve(until: Make.time(delay + 90)), by: "a", at: Make.time(21))
        _ = try await store.act(shelve, on: alerts[4].id)
        func names(_ query: AlarmQuery) async throws -> [String] {
            try await store.alarms(query).map(\.alert.episode.series.device.text)
        }
        #expect(try await names(AlarmQuery(limit: 9)) == ["shelved", "*", "unseen", "over", "open"])
        #expect(try await names(AlarmQuery(limit: 2)) == ["shelved", "*"])
        #expect(try await names(AlarmQuery(limit: 0)) == [])
        #expect(
            try await names(AlarmQuery(currentAt: Make.time(delay + 30), limit: 9)) == [
                "shelved", "*", "unseen", "open",
            ])
        #expect(try await names(AlarmQuery(currentAt: Make.time(delay + 95), limit: 9)) == ["*", "unseen", "open"])
        #expect(try await names(AlarmQuery(currentAt: Make.time(21 + week), limit: 9)) == ["*", "open"])
        #expect(try await names(AlarmQuery(from: Make.time(21), to: Make.time(13), limit: 9)) == [])
        #expect(try await names(AlarmQuery(from: Make.time(21), to: Make.time(13 + week), limit: 9)) == ["*", "open"])
        #expect(try await names(AlarmQuery(to: Make.time(12), limit: 9)) == ["over", "open"])
        #expect(try await names(AlarmQuery(device: DeviceID("over"), limit: 9)) == ["over"])
        #expect(try await names(AlarmQuery(id: alerts[1].id, limit: 9)) == ["over"])
        #expect(try await names(AlarmQuery(kind: .fleet, currentAt: Make.time(30), limit: 9)) == ["*"])
    }

    private static func shelvings(_ store: any Store) async throws {
        let alerts = [alert("d", 10), alert("d", 11), alert("e", 12), alert("*", 13, kind: .fleet)]
        for (index, alert) in alerts.enumerated() {
            try await record(store, alert)
            let until = Make.time(50 + Int64(index))
            _ = try await store.act(AlarmAct(.shelve(until: until), by: "a", at: Make.time(20)), on: alert.id)
        }
        func found(at time: Int64) async throws -> [String] {
            try await store.shelvings(at: Make.time(time), limit: 9).map(\.device.text)
        }
        let last = try await found(at: 51)
        #expect(last == ["e"])
        #expect(try await found(at: 20).count == 3)
        #expect(try await store.shelvings(at: Make.time(20), limit: 2).count == 2)
        _ = try await store.act(AlarmAct(.unshelve, by: "a", at: Make.time(30)), on: alerts[0].id)
        #expect(try await store.shelvings(at: Make.time(30), limit: 9).map(\.device.text) == ["e"])
        #expect(try await all(store).filter { $0.isShelved(at: Make.time(30)) }.count == 2)
    }

    private static func authors(_ store: any Store) async throws {
        let (first, second) = (alert("d", 10), alert("d", 30))
        for one in [first, second] { try await record(store, one) }
        let remark = Alarm.Remark(by: "Zoë (shift)", at: Make.time(20), note: "new bearing")
        func act(_ kind: AlarmAct.Kind, _ alert: Alert) async throws {
            _ = try await store.act(AlarmAct(kind, by: remark.by, at: remark.at, note: remark.note), on: alert.id)
        }
        try await act(.shelve(until: Make.time(99)), first)
        let rows = try await store.alarms(AlarmQuery(limit: 9))
        #expect(rows.map(\.shelved) == [nil, remark])
        let shelvings = try await store.shelvings(at: Make.time(40), limit: 9)
        #expect(Alarm.listed([rows[0]], shelvings).map(\.shelved) == [remark])
        try await act(.unshelve, second)
        #expect(try await all(store).map(\.shelved) == [nil, nil])
        try await act(.accept, first)
        try await act(.acknowledge, second)
        var query = AlarmQuery(limit: 9)
        for (since, expected) in [(remark.at, [first.id]), (Make.time(21), [])] {
            query.acceptedSince = since
            #expect(try await store.alarms(query).map(\.id) == expected)
        }
        try await act(.unacknowledge, second)
        #expect(try await all(store).filter { $0.acknowledgement != nil }.map(\.id) == [first.id])
        #expect(
            try await store.audit(limit: 9).map(\.decision) == [
                .unacknowledge, .acknowledge, .accept, .unshelve, .shelve,
            ])
    }

    private static func alarmsAfterDeletion(_ store: any Store) async throws {
        let series = Make.series("d", "t")
        try await store.append([Make.reading(series, 0)])
        let time = try #require(try await store.delete(series.device))
        let alerts = [-1_000_000, 1_000_000].map { (offset: Int64) in
            let start = time.advanced(byMicroseconds: offset)
            let episode = AnomalyEpisode(
                id: "\(offset)", kind: .anomaly, series: series, start: start, peak: start, end: nil, score: 1,
                value: 1,
                reason: "r", model: .none)
            return Alert(episode, fate: .told)
        }
        _ = try await store.record(AlertChange(alerts: alerts))
        #expect(try await all(store).map(\.alert) == [alerts[1]])
        var fast = alerts[1]
        (fast.episode.end, fast.episode.ending) = (fast.through.advanced(byMicroseconds: 1), .deleted)
        try await record(store, fast)
        #expect(try await all(store).isEmpty, "the sender knows that the device's clock was ahead")
    }

    private static func actsAtOnce(_ place: StorePlace) async throws {
        let (one, other) = (try await place.prepared(), try await place.prepared())
        let alerts = (0..<20).map { alert("d\($0)", 10) }
        _ = try await one.record(AlertChange(alerts: alerts))
        for alert in alerts {
            async let first = one.act(AlarmAct(.acknowledge, by: "a", at: Make.time(20), rev: 1), on: alert.id)
            async let second = other.act(AlarmAct(.acknowledge, by: "b", at: Make.time(20), rev: 1), on: alert.id)
            let answers = [try await first, try await second]
            let done = answers.filter { if case .done = $0 { true } else { false } }
            #expect(done.count == 1)
            #expect(try await other.alarms(AlarmQuery(device: alert.episode.series.device, limit: 1)).first?.rev == 2)
        }
        await one.close()
        await other.close()
    }
}
