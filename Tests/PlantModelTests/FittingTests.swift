import Plant
import Ports
import Telemetry
import Testing

private func id(_ text: String) -> DeviceID { DeviceID(unchecked: text) }
private func metric(_ text: String) -> Metric { Metric(unchecked: text) }
private func minute(_ count: Int64) -> Instant { Instant(microseconds: count * 60_000_000) }

/// A tank whose sensor `a` measures `t` in °C, with the limit 10. Each act takes a minute.
final class Tank {
    var plant = PlantState([])
    var minutes: Int64 = 100
    var rows: [DeviceID: DeviceRow] = [:]
    private var readings: [Series: [Instant]] = [:]

    init() {
        name("a", [.name: "Tank", .place: "Barn", .unit(metric("t")): "°C", .valid(metric("t")): "0.0 to 100.0"])
        limit("milk", "a")
        report("a")
    }

    @discardableResult func change(_ edit: (inout PlantDraft) throws -> Void) rethrows -> [PlantChange] {
        minutes += 1
        var draft = PlantDraft(of: plant, by: "anna", at: minute(minutes))
        try edit(&draft)
        #expect(throws: Never.self) { try draft.finish() }
        let parcel = draft.parcel(as: minutes)
        plant.merge(parcel.facts)
        #expect(PlantState(plant.facts.all).names == plant.names)
        return parcel.changes
    }

    func name(_ device: String, _ values: [NameField: String], by author: NameChange.Author = .person("anna")) {
        change { _ = $0.rename(NameChange(by: author, [id(device): values])) }
    }

    func limit(_ name: String, _ devices: String, type: String = "t", high: Double = 10) {
        change {
            $0.set(AlarmLimit(id: name, metric: metric(type), devices: GlobPattern(devices), low: nil, high: high))
        }
    }

    func report(_ device: String, _ types: [String] = ["t"]) {
        let now = minute(minutes + 1)
        rows[id(device)] = DeviceRow(
            device: id(device), metrics: types.map(metric), firstSeen: now, lastHeard: now, isHidden: false, readings: 1
        )
        for type in types { readings[Series(device: id(device), metric: metric(type)), default: []].append(now) }
        change(advance)
        #expect(change(advance).isEmpty)
    }

    private func advance(_ draft: inout PlantDraft) {
        for fitting in plant.fittingRecords.values.joined().map(\.fitting).sorted(by: { $0.entered > $1.entered }) {
            var course = draft.plant.record(of: fitting.key).map(FittingCourse.init)
            course?.advance(in: &draft, seeing: Array(rows.values))
        }
        ReleasedFittings.copyLimits(in: &draft)
    }

    @discardableResult
    func replace(_ old: String, _ new: String, at: Int64? = nil, as type: String? = nil) throws -> PlantChange {
        var request = Replacement(id(old), by: id(new))
        (request.at, request.haveOverlapped) = (at.map(minute), rows[id(new)] != nil)
        request.metrics[metric("t")] = type.map(metric)
        let changes = try change { try request.enter(in: &$0, seeing: Array(rows.values)) }
        return try #require(changes.first)
    }

    func highs(_ device: String, _ type: String = "t") -> [Double] {
        plant.limitIndex.limits(of: Series(device: id(device), metric: metric(type))).compactMap(\.high)
    }

    /// The sensor of each reading in the device's history, oldest first.
    func history(_ device: String) async -> String {
        let series = Series(device: id(device), metric: metric("t"))
        let all = await SeriesCourse.stretches(of: series, plant.names.fittings) {
            readings[$0]?.first(where: $1.contains)
        }
        return all.reversed().flatMap { part in
            readings[part.series, default: []].filter(part.range.contains).map { _ in part.series.device.text }
        }.joined()
    }
}

@Suite struct FittingTests {
    private let tank = Tank()

    @Test(arguments: ["a", "b", "a*"]) func aLimitGuardsBothSensors(named: String) throws {
        try tank.replace("a", "b")
        tank.limit("milk", named, high: 6)
        tank.report("b", ["battery"])
        #expect([tank.highs("a"), tank.highs("b"), tank.highs("b", "battery")] == [[6], [6], []])
        tank.report("b", ["battery", "t"])
        #expect([tank.highs("a"), tank.highs("b")] == [[6], [6]])
        #expect(tank.plant.limits.map(\.id) == ["milk"])
    }

    @Test(arguments: [false, true], [false, true]) func anotherUnitIsConverted(isLate: Bool, isAnnounced: Bool) throws {
        tank.name("a", [.formula(metric("twice")): try #require(Formula(.sum, of: [metric("t")], scale: 2)).text])
        func state() { tank.name("b", [.unit(metric("f")): "°F"], by: isAnnounced ? .discovery : .person("anna")) }
        if !isLate { state() }
        try tank.replace("a", "b", as: "f")
        tank.report("b", ["f"])
        if isLate { state() }
        let names = tank.plant.names
        #expect(tank.highs("b", "f") == [50])
        #expect(tank.plant.limits.map(tank.plant.today).map(\.high) == [50])
        #expect(names[id("b")].metrics[metric("f")]?.unit == "°F")
        #expect(
            names.roles.validRange(of: Series(device: id("b"), metric: metric("f"))) == ValidRange(low: 32, high: 212))
        let twice = try #require(names.formulas[id("b")]?[metric("twice")]?.result(of: [50]))
        #expect(abs(twice - 20) < 1e-6)
    }

    @Test(arguments: [(["T"], [10.0]), (["TempF", "rssi"], [50]), (["TempC", "TempF"], []), (["level"], [])])
    func onlyWhatIsBeyondDoubtIsMatched(types: [String], highs: [Double]) throws {
        try tank.replace("a", "b")
        tank.report("b", types)
        #expect(types.flatMap { tank.highs("b", $0) } == highs)
    }

    @Test(arguments: [nil, 200] as [Int64?]) func aSpareCountsFromItsFirstReadingInPlace(at: Int64?) async throws {
        tank.report("b")
        try tank.replace("a", "b", at: at)
        if at != nil { tank.report("b") }
        tank.report("a")
        #expect([tank.highs("a"), tank.highs("b")] == [[10], []])
        tank.minutes = 200
        tank.report("b")
        tank.report("a")
        #expect([tank.highs("a"), tank.highs("b")] == [[10], [10]])
        #expect(await tank.history("b") == "aab")
    }

    @Test func aPlanDoesNotTakeASensorThatWentElsewhere() throws {
        try tank.replace("a", "b", at: 200)
        tank.name("b", [.place: "Shop"])
        tank.minutes = 200
        tank.report("b")
        #expect([tank.highs("a"), tank.highs("b")] == [[10], []])
    }

    @Test func aSensorComesBackFromItsCalibration() async throws {
        for (old, new) in [("a", "b"), ("b", "a"), ("a", "c")] {
            try tank.replace(old, new)
            tank.report(new)
            tank.report(old)
            #expect([tank.highs(old), tank.highs(new)] == [[10], [10]])
        }
        #expect(await tank.history("c") == "abac")
    }

    @Test func aChainPassesAMistypedID() throws {
        try tank.replace("a", "typo")
        try tank.replace("typo", "b")
        tank.report("b", ["TempF"])
        #expect([tank.highs("a"), tank.highs("b", "TempF")] == [[10], [50]])
    }

    @Test func anOldSensorLeavesItsLimitsAndMutesBehind() async throws {
        tank.change { _ = $0.put(Mute(scope: .init(device: id("a")), since: $0.time, until: nil, reason: "")) }
        try tank.replace("a", "b")
        tank.report("b")
        tank.name("a", [.place: "Office"])
        tank.limit("room", "a", high: 30)
        tank.limit("milk", "a", high: 6)
        tank.report("a")
        #expect([tank.highs("a"), tank.highs("b")] == [[30], [6]])
        #expect(await [tank.history("a"), tank.history("b")] == ["a", "ab"])
        #expect(tank.plant.mutes(at: .epoch).map(\.scope.device) == [id("b")])
        tank.change { _ = $0.lift(.init(device: id("b"))) }
        #expect(tank.plant.mutes(at: .epoch).isEmpty)
    }

    @Test func anUndoAfterTheTakeoverBringsAllBack() throws {
        tank.name("b", [.name: "Spare"])
        let (names, change) = (tank.plant.names, try tank.replace("a", "b"))
        tank.report("b", ["TempF"])
        tank.limit("milk", "b", type: "TempF", high: 41)
        try tank.change { try $0.undo(change) }
        #expect([tank.highs("a"), tank.highs("b", "TempF")] == [[5], []])
        #expect(tank.plant.names == names)
        #expect(throws: PlantRefusal.self) { try tank.change { try $0.undo(change) } }
    }

    @Test func theFormerReleaseSharesItsReplacements() {
        tank.name("a", [.successor: "\(minute(tank.minutes).member) b"])
        tank.report("b")
        #expect(tank.plant.names.fittings.isTakenOut(id("a"), lastHeard: minute(100)))
        #expect(tank.plant.all(AlarmLimit.self).map(\.device) == [id("a"), id("b")])
    }
}
