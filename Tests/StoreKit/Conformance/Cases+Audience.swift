import PlantKit
import Ports
import Telemetry
import Testing

extension ConformanceCase {
    /// An alarm of any age keeps its deliveries, because they tell the next sender which targets must get its end.
    static func audienceOutlastsDeliveries(_ store: any Store) async throws {
        let old = Instant(rfc3339: "2001-01-01T00:00:00Z") ?? .epoch
        let alerts = [("lasting", nil), ("ended", old)].map { (id: AlertID, end: Instant?) in
            Alert(
                AnomalyEpisode(
                    id: id, kind: .anomaly, series: Make.series("d"), start: old, peak: old, end: end, score: 1,
                    value: 1, reason: "r", model: .none), fate: .told)
        }
        let deliveries = alerts.flatMap { alert in
            [(AlertDelivery.Event.start, "x"), (.high, "x"), (.high, "y"), (.start, "other")].map { event, target in
                AlertDelivery(
                    key: .init(alert: alert.id, event: event, target: target), body: [], created: old,
                    state: .delivered, next: old)
            }
        }
        _ = try await store.record(AlertChange(alerts: alerts, deliveries: deliveries))
        _ = try await store.record(AlertChange())
        let found = try await store.deliveries(of: alerts.map(\.id))
        #expect(Set(found) == Set(deliveries.filter { $0.key.alert == "lasting" }))
        #expect(try await store.deliveries(of: []) == [])
    }

    static let reach: [ConformanceCase] = [
        .init("a delivery keeps what it said and why it failed", deliveriesSayWhy),
        .init("numbered deliveries go an hour after a later one", supersededDeliveries),
        .init("a fault ends with a reading, and is new until it is taken", faultsEnd),
        .init("a fault ends with the readings that were taken back", retractedFaultsEnd),
        .init("acknowledged alarms are found with the time of their limit", handledAlarms),
        .init("a limit keeps its place, mutes are audited, and the first key for links stays", settingsOfAlarms),
    ]

    private static func fault(_ metric: String, _ kind: AnomalyEpisode.Kind, score: Double = 0.5) -> AnomalyEpisode {
        var fault = AnomalyEpisode(
            id: "d/\(metric)/\(kind)", kind: kind, series: Make.series("d", metric), start: Make.time(10),
            peak: Make.time(10), end: nil, score: score, value: 9, reason: "r", model: ModelID(name: "m", version: 1))
        fault.limitSince = kind == .anomaly ? Make.time(5) : nil
        return fault
    }

    private static func message(_ event: AlertDelivery.Event, at second: Int64, _ state: AlertDelivery.State)
        -> AlertDelivery
    {
        AlertDelivery(
            key: .init(alert: fault("t", .anomaly).id, event: event, target: "x"), body: [], created: Make.time(second),
            state: state, next: Make.time(second))
    }

    private static func deliveriesSayWhy(_ store: any Store) async throws {
        var sent = message(.start, at: 0, .pending)
        (sent.priority, sent.value, sent.devices) = (.high, -0.5, 3)
        _ = try await store.record(AlertChange(alerts: [Alert(fault("t", .anomaly), fate: .told)], deliveries: [sent]))
        #expect(try await store.queue(of: "x", after: .epoch) == ReceiverQueue(waiting: 1))
        for (state, trouble) in [(AlertDelivery.State.pending, "answered 404"), (.delivered, "")] {
            (sent.state, sent.attempts, sent.tried, sent.trouble) = (state, sent.attempts + 1, Make.time(9), trouble)
            sent.receipt = state == .pending ? "SM1" : nil
            _ = try await store.record(AlertChange(deliveries: [sent]))
            #expect(try await store.deliveries(of: [sent.key.alert]) == [sent])
            let queue = state == .pending ? ReceiverQueue(waiting: 1, trouble: trouble) : ReceiverQueue()
            #expect(try await store.queue(of: "x", after: .epoch) == queue)
            #expect(try await store.queue(of: "y", after: .epoch) == ReceiverQueue())
        }
    }

    private static func supersededDeliveries(_ store: any Store) async throws {
        var messages = [message(.start, at: 0, .delivered)]
        for second: Int64 in [1_000, 2_000, 5_000] {
            let last = messages.count == 1 ? nil : messages.last?.key.event
            messages.append(message(AlertDelivery.Event(after: last, isEnd: false), at: second, .delivered))
        }
        for one in messages {
            _ = try await store.record(
                AlertChange(alerts: [Alert(fault("t", .anomaly), fate: .told)], deliveries: [one]))
        }
        messages.remove(at: 1)
        #expect(Set(try await store.deliveries(of: [messages[0].key.alert])) == Set(messages))
    }

    private static func retractedFaultsEnd(_ store: any Store) async throws {
        var faults = ([10, 20, 30] as [Int64]).map { second in
            AnomalyEpisode(
                id: AlertID("f\(second)"), kind: .anomaly, series: Make.series("d"), start: Make.time(second),
                peak: Make.time(second), end: nil, score: 0.5, value: 9, reason: "r", model: .none)
        }
        faults[1].ending = .deleted
        try await store.note(faults: faults)
        let end = Make.time(20).advanced(byMicroseconds: 1)
        #expect(try await store.newFaults(limit: 10, skipping: 0).map(\.end) == [end, nil, nil])
        #expect(
            try await store.faults(AnomalyQuery(from: .epoch, to: .distantFuture, limit: 10)).map(\.end) == [
                nil, nil, end,
            ])
    }

    private static func faultsEnd(_ store: any Store) async throws {
        var limit = fault("t", .anomaly)
        limit.otherSince = Make.time(2)
        let silence = fault("t", .silence, score: 0.4)
        let everything = AnomalyQuery(from: .epoch, to: .distantFuture, limit: 10)
        try await store.note(faults: [limit, silence])
        #expect(try await store.newFaults(limit: 10, skipping: 0) == [limit, silence])
        #expect(try await store.newFaults(limit: 10, skipping: 1) == [silence])
        let results: [ScoreResult] = [.normal, .anomaly, .unscored, .learning]
        try await store.append(
            (1...4).map { Make.reading(limit.series, Int64($0) * 10) }, verdicts: results.map { Make.verdict($0) })
        #expect(try await store.faults(everything).map(\.end) == [Make.time(40), Make.time(20)])
        try await store.markTaken([limit, silence], at: Make.time(50))
        try await store.note(faults: [limit])
        #expect(try await store.newFaults(limit: 10, skipping: 0) == [])
        var earlier = limit
        earlier.limitSince = Make.time(-3)
        try await store.note(faults: [earlier])
        try await store.markTaken([limit], at: Make.time(50))
        #expect(try await store.newFaults(limit: 10, skipping: 0).map(\.limitSince) == [earlier.limitSince])
        try await store.note(faults: [fault("t", .anomaly, score: 0.9)])
        try await store.markTaken([limit], at: Make.time(50))
        #expect(try await store.newFaults(limit: 10, skipping: 0).map(\.score) == [0.9])
        var proven = fault("t", .anomaly, score: 0.9)
        for (given, kept) in [(45, 45), (30, 30), (35, nil)] as [(Int64, Int64?)] {
            limit.provenEnd = Make.time(given)
            try await store.note(faults: [limit])
            try await store.markTaken([proven], at: Make.time(50))
            let new = try await store.newFaults(limit: 10, skipping: 0)
            #expect(new.first?.end == kept.map(Make.time))
            proven = new.first ?? proven
            try await store.markTaken(new, at: Make.time(50))
        }
        limit.limitSince = Make.time(-7)
        try await store.note(faults: [limit])
        try await store.markTaken([proven], at: Make.time(50))
        #expect(try await store.newFaults(limit: 10, skipping: 0).map(\.limitSince) == [limit.limitSince])
        _ = try await store.delete(limit.series.device, isKnown: true)
        #expect(try await store.faults(everything) == [])
    }

    private static func handledAlarms(_ store: any Store) async throws {
        let alerts = ["t", "u"].map { Alert(fault($0, .anomaly), fate: .told) }
        var unaware = alerts[0]
        unaware.episode.limitSince = nil
        for change in [alerts, [unaware]] { _ = try await store.record(AlertChange(alerts: change)) }
        _ = try await store.act(AlarmAct(.acknowledge, by: "anna", at: Make.time(20)), on: alerts[0].id)
        let found = try await store.handledAlarms(endedSince: .epoch, limit: 10)
        #expect(found.map(\.alert) == [alerts[0]] && found.first?.acknowledgement?.by == "anna")
        // The alarm returns after the clock went back.
        var (ahead, back) = (alerts[0], alerts[0])
        ahead.episode.limitSince = Make.time(900)
        (back.through, back.episode.limitSince) = (Make.time(100), Make.time(90))
        for alert in [ahead, back, ahead] { _ = try await store.record(AlertChange(alerts: [alert])) }
        let returned = try await store.handledAlarms(endedSince: .epoch, limit: 10)
        #expect(returned.map(\.alert.episode.limitSince) == [Make.time(90)])
    }

    private static func settingsOfAlarms(_ store: any Store) async throws {
        let limit = AlarmLimit(id: "l", metric: Metric(unchecked: "t*"), place: "Barn", low: nil, high: 8)
        #expect(try await store.put(limit, by: "anna"))
        #expect(try await store.limits() == [limit])
        #expect(try await store.mute(Mute(scope: Mute.Scope(), since: .epoch, until: nil, reason: "repair"), by: "ben"))
        #expect(try await store.unmute(Mute.Scope(), by: "ben"))
        #expect(
            try await store.audit(limit: 2).map(\.reason) == [
                "ben: all alarms are no longer muted", "ben: all alarms are muted until further notice: repair",
            ])
        for key in ["first", "second"] { #expect(try await store.linkKey(proposing: key) == "first") }
    }
}
