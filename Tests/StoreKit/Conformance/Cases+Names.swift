import PlantKit
import Ports
import Telemetry
import Testing

/// Names that Swift's `String` calls equal and whose bytes differ, and names that are joined in ids.
extension ConformanceCase {
    static let names: [ConformanceCase] = [
        .init("names are their bytes: series, devices and samples", seriesByBytes),
        .init("names are their bytes: models of verdicts", modelsByBytes),
        .init("names are their bytes: versions of models", versionsByBytes),
        .init("names are their bytes: alerts and deliveries", alertsByBytes),
        .init("names are their bytes: mutes", mutesByBytes),
    ]

    /// `Café` in both Unicode normal forms, as different file systems write it, and look-alike letters.
    private static let alike = ["Cafe\u{301}", "Caf\u{E9}", "caf\u{E9}", "K\u{212A}", "KK"]

    private static func seriesByBytes(_ store: any Store) async throws {
        let series = alike.flatMap { device in alike.map { Make.series(device, $0) } }
        for (number, one) in series.enumerated() {
            try await store.append([Make.reading(one, 0, Double(number))])
        }
        for (number, one) in series.enumerated() {
            #expect(try await store.wholeHistory(of: one).map(\.value) == [Double(number)])
        }
        let sample = try await store.sample(
            SampleQuery(metric: Metric(unchecked: alike[0]), series: 100, readings: 10, seed: 1))
        #expect(Set(sample.map(\.series)) == Set(alike.map { Make.series($0, alike[0]) }))
        #expect(sample.allSatisfy { $0.values.count == 1 })
        _ = try await store.delete(DeviceID(unchecked: alike[0]))
        #expect(try await store.device(DeviceID(unchecked: alike[0])) == nil)
        #expect(try await store.device(DeviceID(unchecked: alike[1]))?.readings == UInt64(alike.count))
    }

    private static func modelsByBytes(_ store: any Store) async throws {
        let models = alike.map { ModelID(name: $0, version: 3) }
        #expect(Set(models).count == alike.count)
        let verdicts = models.map { Verdict(result: .anomaly, score: 0.75, model: $0, isLate: false) }
        let series = Make.series("d")
        // Append in one batch and then one by one, to exercise the cache of model ids too.
        try await store.append(Make.readings(series, 0..<Int64(models.count)), verdicts: verdicts)
        for (number, verdict) in verdicts.enumerated() {
            try await store.append([Make.reading(series, 10 + Int64(number))], verdicts: [verdict])
        }
        let found = try await store.anomalies(AnomalyQuery(from: .distantPast, to: .distantFuture, limit: 100))
        #expect(found.reversed().map(\.model) == models + models)
        let latest = alike.map { name in
            LatestRow(
                series: Make.series("d", name), time: Make.time(1), value: 1,
                verdict: Verdict(result: .normal, score: 0.25, model: ModelID(name: name, version: 3), isLate: false),
                lastHeard: Make.time(1), usualInterval: 1, state: [])
        }
        try await store.append(latest.map { Make.reading($0.series, 1) })
        try await store.flush(latest: latest)
        let rows = try await store.saved(in: [Slot(of: series.device)]).rows
        #expect(Set(rows) == Set(latest))
    }

    private static func versionsByBytes(_ store: any Store) async throws {
        for (number, name) in alike.enumerated() {
            let model = ModelID(name: name, version: 1)
            let row = ModelRow(
                ModelVersion(
                    metric: Metric(unchecked: name), model: model, trainedAt: Make.time(0), readings: 512),
                document: [UInt8(number)])
            #expect(try await store.insertOrLoad(first: row)?.document == [UInt8(number)])
        }
        #expect(try await store.models().map(\.model) == alike.map { ModelID(name: $0, version: 1) }.sorted())
    }

    private static func alertsByBytes(_ store: any Store) async throws {
        let series =
            alike.map { Make.series($0, "t") } + [Make.series("hall/pump", "flow"), Make.series("hall", "pump/flow")]
        let alerts = series.map { series in
            Alert(
                AnomalyEpisode(
                    id: .anomaly(of: series, from: Make.time(1)), kind: .anomaly, series: series, start: Make.time(1),
                    peak: Make.time(1), end: nil, score: 1, value: 1, reason: "r", model: .none), fate: .told)
        }
        let deliveries = alerts.map { alert in
            AlertDelivery(
                key: AlertDelivery.Key(alert: alert.id, event: .start, target: "x"), body: Array(alert.id.text.utf8),
                created: Make.time(1), next: Make.time(1))
        }
        let fresh = try await store.record(AlertChange(alerts: alerts, deliveries: deliveries))
        #expect(fresh == Set(deliveries.map(\.key)) && fresh.count == series.count)
        #expect(Set(try await store.alerts(endedSince: .distantPast, limit: 100)) == Set(alerts))
        #expect(
            Set(try await store.pendingDeliveries(to: ["x"], after: .distantPast, limit: 100)) == Set(deliveries))
        try await store.append([Make.reading(series[0], 0)])
        _ = try await store.delete(series[0].device)
        #expect(Set(try await store.alerts(endedSince: .distantPast, limit: 100)) == Set(alerts.dropFirst()))
    }

    private static func mutesByBytes(_ store: any Store) async throws {
        let mutes = alike.map { name in
            Mute(scope: Mute.Scope(device: DeviceID(unchecked: name)), since: Make.time(0), until: nil, reason: name)
        }
        for mute in mutes { #expect(try await store.mute(mute, by: "anna")) }
        #expect(Set(try await store.mutes().map(\.scope)) == Set(mutes.map(\.scope)))
        #expect(try await store.unmute(mutes[0].scope, by: "anna"))
        #expect(Set(try await store.mutes().map(\.scope)) == Set(mutes.dropFirst().map(\.scope)))
    }
}
