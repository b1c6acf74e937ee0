import Alerting
import Ports
import Reports
import Telemetry
import Testing

/// The bench's clock starts on 2026-11-22.
struct DueTests {
    private var bench = AlertBench.sender()
    private var mutes: [Mute] = []

    private static func series(_ id: String) -> Series { AlertBench.episode(id, 0).series }

    private mutating func set(_ field: NameField, _ text: String, _ ids: some Sequence<String>) {
        bench.core.names = bench.core.names.applying(ids.map { NameEntry(DeviceID(unchecked: $0), field, text) })
    }

    /// - Returns: The messages of the next seconds.
    private mutating func pass(services: [Due] = []) -> [BodyText] {
        let names = bench.core.names
        let all = names.devices.keys.compactMap {
            Due(calibrationOf: Self.series($0.text), in: names, today: "2026-11-22")
        }
        return (0..<8).flatMap { _ in
            bench.wait(1)
            bench.answerLook { [mutes] in $0.mutes = mutes }
            for kind in DueSource.Kind.allCases {
                let source = DueSource(DueSearch.Findings(all + services), of: kind)
                bench.note(bench.core.handle(reportOf: source, now: bench.now, at: bench.time))
            }
            bench.recordAll()
            return bench.answerPosts().map { BodyText($0.body) }
        }
    }

    @Test(arguments: [("2026-12-23", ""), ("2026-12-22", "low"), ("2026-11-22", "low"), ("2026-11-21", "medium")])
    mutating func aCalibrationIsToldAheadAndHasAllOfItsLastDay(date: String, priority: String) {
        set(.calibrationDue, date, ["a"])
        #expect(pass().map { $0.has("priority", "\"\(priority)\"") } == (priority.isEmpty ? [] : [true]))
    }

    @Test mutating func eachShopGetsOneMessageAlsoWhileItsSensorsAreCalibrated() {
        let shops = ["North", "South"].map { shop in (0..<25).map { "\(shop)\($0)" } }
        for (name, ids) in zip(["North", "South"], shops) { set(.place, name, ids) }
        set(.calibrationDue, "2026-12-01", shops.joined())
        #expect(pass().map { $0.text.contains("like that of 24 other sensors") } == [true, true])
        let walk = shops[0].flatMap { id in
            set(.calibrated, "2026-11-22", [id])
            set(.calibrationDue, "2027-11-22", [id])
            return pass()
        }
        #expect(walk.map { $0.has("ended_because", #""recovered""#) } == [true])
    }

    @Test mutating func aMutedSensorCarriesNoAlarmForOthers() {
        mutes = [Mute(scope: Mute.Scope(device: DeviceID(unchecked: "a")), since: .epoch, until: nil, reason: "")]
        set(.calibrationDue, "2026-12-01", ["a", "b", "c", "d", "e"])
        #expect(
            pass().map { $0.text.contains("like that of 3 other sensors") && $0.has("device_id", #""b""#) } == [true])
    }

    @Test mutating func aCalibrationKeepsItsAlarmWhenAnotherMetricComesFirst() {
        let other = Series(device: DeviceID(unchecked: "a"), metric: Metric(unchecked: "battery"))
        let told = [Self.series("a"), other].map {
            pass(services: [Due($0, .calibration(on: "2026-12-01", daysLeft: 9))])
        }
        #expect(told.map(\.count) == [1, 0])
    }

    @Test mutating func aServiceGetsWorseOnlyWhenItIsOverdue() {
        let told = [400, 451, 499, 500, 2_000, 0].map { hours in
            pass(services: [Due(Self.series("pump"), .service(every: 500, hours: hours, since: .epoch))])
        }
        #expect(told.map(\.count) == [0, 1, 0, 1, 0, 1])
        #expect(told[1].contains { $0.has("text", #""has run 451 of the 500 hours until its service""#) })
        #expect(
            told[3].contains { $0.has("occasion", #""graver""#) } && told[5].contains { $0.has("event", #""end""#) })
    }
}
