import Core
import Plant
import PlantKit
import Ports
import Telemetry
import Testing

extension ConformanceCase {
    static let naming: [ConformanceCase] = [
        .init("names are set, followed by revision and audited", namesFollowed),
        .init("discovery fills only what no person has set or removed", namesDiscovered),
        .init("a refused change of names, and a dry run, change nothing", namesRefused),
        .init("names go with a deleted device", namesDeleted),
        .init("a selection of series applies before the limit", selected),
        .init(stores: "names that two nodes set at once are all kept", namesAtOnce),
    ]

    private static let tank = DeviceID(unchecked: #"tank "3"\ 罐😀"#)

    @discardableResult
    private static func name(
        _ store: any Store, _ fields: [NameField: String], of device: DeviceID = tank,
        by author: NameChange.Author = .person("anna"), _ adjust: (inout NameChange) -> Void = { _ in }
    ) async throws -> NameChange.Outcome {
        var change = NameChange(by: author, [device: fields])
        adjust(&change)
        return try await store.rename(change)
    }

    /// Also checks that following gives the same as reading everything, and that the stored digest is right.
    private static func catalogue(_ store: any Store, from node: BareNode? = nil) async throws -> NameCatalogue {
        let (head, whole) = try await store.plant.news(after: 0)
        let next = try await (node ?? BareNode(store.plant)).freshPlant()
        #expect(PlantState(whole.facts).names == next.names && next.facts.digest == head.digest)
        return next.names
    }

    private static func namesFollowed(_ store: any Store) async throws {
        let (metric, key) = (Metric(unchecked: "t"), LabelKey(unchecked: "line"))
        try await name(store, [.name: "خزان", .place: "Hall 1", .label(key): "007", .unit(metric): "°C"])
        let node = BareNode(store.plant)
        let first = try await catalogue(store, from: node)
        #expect(first[tank].name == "خزان" && first[tank].labels == [key: "007"])
        #expect(first[tank].metrics[metric]?.unit == "°C")
        for _ in 0..<2 { try await name(store, [.name: "خزان", .place: ""]) }
        #expect(try await store.plant.news(after: 1).1.facts.map { NameEntry($0) } == [NameEntry(tank, .place, "")])
        #expect(try await catalogue(store, from: node)[tank].place == nil)
        let audit = try await store.audit(limit: 9)
        #expect(audit.map(\.decision) == [.name, .name] && audit.first?.reason == "anna: place is removed")
        // A node is ahead of the store after a backup was restored.
        var ahead = node.disk
        let lost = NameEntry(tank, .name, "lost")
        (ahead.facts, ahead.sequence) = (ahead.facts + [Fact(lost.key, lost.factValue, version: .max)], 9)
        try await BareNode(store.plant, disk: ahead).freshPlant()
        #expect(try await catalogue(store, from: node)[tank].name == "lost")
        try await name(store, [:]) { change in
            for number in 0..<5_001 { change.values[DeviceID(unchecked: "\(number)")] = [.name: "n"] }
        }
        #expect(try await catalogue(store, from: node).devices.count == 5_002)
    }

    private static func namesDiscovered(_ store: any Store) async throws {
        let metric = Metric(unchecked: "t")
        try await name(store, [.name: "a", .place: "a", .unit(metric): "a"], by: .discovery)
        try await name(store, [.name: "mine", .place: ""])
        try await name(store, [.name: "b", .place: "b", .unit(metric): "b"], by: .discovery)
        let names = try await catalogue(store)[tank]
        #expect([names.name, names.place, names.metrics[metric]?.unit] == ["mine", nil, "b"])
    }

    private static func namesRefused(_ store: any Store) async throws {
        try await name(store, [.name: "a"])
        let node = BareNode(store.plant)
        let before = try await catalogue(store, from: node)
        var fields: [NameField: String] = [.name: "b"]
        for number in 0...NameLimits.labelsMax { fields[.label(LabelKey(unchecked: "\(number)"))] = "x" }
        #expect(try await name(store, fields) == .tooManyLabels(tank))
        #expect(try await name(store, [.place: "p"]) { $0.entriesMax = 1 } == .full)
        try await node.edit {
            $0.set(NameEntry(tank, .place, "p"))
            $0.isDryRun = true
        }
        #expect(try await catalogue(store) == before)
        #expect(try await name(store, [.name: "", .place: "p"]) { $0.entriesMax = 1 } == .done)
        #expect(try await catalogue(store).entries == [NameEntry(tank, .place, "p")])
        #expect(try await catalogue(store, from: node)[tank].name == nil)
    }

    private static func namesDeleted(_ store: any Store) async throws {
        let series = ["deleted", "pruned", "kept"].map { Make.series($0) }
        try await store.append(series.map { Make.reading($0, 0) })
        for device in series.map(\.device) + [tank] { try await name(store, [.name: "n"], of: device) }
        let node = BareNode(store.plant)
        try await node.freshPlant()
        _ = try await store.delete(series[0].device)
        _ = try await store.delete(tank, isKnown: true)
        let silent = try await store.silentDevices(heardThrough: .distantFuture, limit: 9)
        let token = try await store.elect("n0")
        _ = try await store.delete(silent.filter { $0.device == series[1].device }, reason: "silent", token)
        #expect(try await catalogue(store, from: node).devices.map(\.key) == [series[2].device])
    }

    private static func selected(_ store: any Store) async throws {
        let all = [Make.series(tank.text, "t"), Make.series("7", "t"), Make.series("7", "u"), Make.series("07", "t")]
        for (second, series) in zip(Int64(0)..., all) {
            try await store.append([Make.reading(series, second)], verdicts: [Make.verdict(.anomaly, score: 0.75)])
            let time = Make.time(second)
            try await store.note(
                [Silence(series: series, start: time, noticed: time, end: nil, value: 1, usualInterval: 1)], ended: [])
        }
        let rows = try await store.anomalies(AnomalyQuery(from: .distantPast, to: .distantFuture, limit: 9))
        _ = try await store.record(
            AlertChange(alerts: AnomalyEpisode.episodes(of: rows).map { Alert($0, fate: .told) }))
        let two = SeriesSelection(devices: [tank], series: [all[1]])
        let table: [(SeriesSelection, DeviceID?, [Series])] = [
            (two, nil, [all[1], all[0]]), (two, all[1].device, [all[1]]), (SeriesSelection(), nil, []),
        ]
        for (among, device, expected) in table {
            var query = AnomalyQuery(from: .distantPast, to: .distantFuture, device: device, limit: 2)
            var alarms = AlarmQuery(device: device, limit: 2)
            (query.among, alarms.among) = (among, among)
            #expect(try await store.anomalies(query).map(\.series) == expected)
            #expect(try await store.silences(query).map(\.series) == expected)
            #expect(try await store.alarms(alarms).map(\.alert.episode.series) == expected)
        }
    }

    private static func namesAtOnce(_ place: StorePlace) async throws {
        let stores = [try await place.prepared(), try await place.prepared()]
        try await withThrowingDiscardingTaskGroup { group in
            for number in 0..<20 {
                group.addTask {
                    _ = try await name(
                        stores[number % 2], [.name: "\(number)", .label(LabelKey(unchecked: "\(number)")): "x"])
                }
            }
        }
        #expect(try await catalogue(stores[0])[tank].labels.count == 20)
        for store in stores { await store.close() }
    }
}
