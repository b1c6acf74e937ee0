import Core
import Detection
import Ports
import Telemetry
import Testing

/// A logger without limits is out of reach for a night. It then sends its present reading, and the night after that.
struct LateUploadTests {
    private static let step: Int64 = 600
    private static let day: Int64 = 86_400
    /// The bench's clock starts at 08:00 UTC, so the night lasts from 20:00 to 08:00.
    private static let night = 20 * day + 12 * 3_600..<21 * day
    private static let fault = night.lowerBound + 5 * 3_600..<night.lowerBound + 8 * 3_600

    private static let cooling = StateWord.code(of: "cooling")
    private static let defrost = StateWord.code(of: "defrost")

    /// - Parameter value: The reading at so many seconds.
    /// - Returns: The owner's records, and the times of the night's anomalous readings.
    private func upload(isNewestFirst: Bool = false, _ value: (Int64) -> Double) -> (
        faults: [AnomalyEpisode], anomalous: [Int64]
    ) {
        var owner = FaultBench(for: 0)
        owner.models.limits = LimitIndex()
        for time in Array(stride(from: 0, to: Self.night.lowerBound, by: Int(Self.step))) + [Self.night.upperBound] {
            owner.now = time
            owner.hear(value(time))
            owner.stored = []
        }
        owner.wait(1)
        owner.faults = []
        let times = Array(stride(from: Self.night.lowerBound, to: Self.night.upperBound, by: Int(Self.step)))
        let anomalous = (isNewestFirst ? times.reversed() : times).filter {
            owner.hear(value($0), ago: owner.now - $0)?.result == .anomaly
        }
        owner.wait(1)
        return (owner.faults.filter { $0.kind == .anomaly }, anomalous.sorted())
    }

    /// A water meter that runs by day and hardly at night, and loses `leak` litres in each step of the fault.
    private func meter(leak: Double) -> (Int64) -> Double {
        var total = 1_000.0
        let totals = stride(from: 0, through: Self.night.upperBound, by: Int(Self.step)).map { time in
            total += (time % Self.day < 12 * 3_600 ? 40 : 2) + Double(time / Self.step * 7 % 5)
            total += Self.fault.contains(time) ? leak : 0
            return total
        }
        return { totals[Int($0 / Self.step)] }
    }

    @Test(arguments: [false, true]) func aBurstPipeIsRecorded(isNewestFirst: Bool) {
        let found = upload(isNewestFirst: isNewestFirst, meter(leak: 400))
        // The gap has lengthened the usual interval, so one rate spans two readings.
        let blur = 3 * Self.step
        let (within, around) = (
            Self.fault.lowerBound + blur..<Self.fault.upperBound - blur,
            Self.fault.lowerBound - blur...Self.fault.upperBound + blur
        )
        #expect(found.anomalous.count(where: within.contains) == 12 && found.anomalous.allSatisfy(around.contains))
        #expect(!found.faults.isEmpty && found.faults.allSatisfy(\.finding.isRate))
    }

    @Test func aLeakThatIsUsualByDayIsRecordedAtNight() {
        let found = upload(meter(leak: 30))
        #expect(!found.faults.isEmpty && Self.fault.contains(found.anomalous.first ?? 0))
    }

    @Test(arguments: [false, true]) func aUsualNightIsNoFault(isNewestFirst: Bool) {
        let found = upload(isNewestFirst: isNewestFirst, meter(leak: 0))
        #expect(found.faults.isEmpty && found.anomalous.isEmpty)
    }

    @Test(arguments: [false, true]) func onlyARareStateIsRecorded(isNewestFirst: Bool) {
        let broken = StateWord.code(of: "compressor fault")
        let found = upload(isNewestFirst: isNewestFirst) {
            Self.fault.contains($0) ? broken : $0 % (4 * 3_600) < 1_800 ? Self.defrost : Self.cooling
        }
        #expect(found.anomalous == Array(stride(from: Self.fault.lowerBound, to: Self.fault.upperBound, by: 600)))
        #expect(!found.faults.isEmpty && found.faults.allSatisfy { $0.value == broken })
    }

    @Test(arguments: [false, true]) func aDoorThatOpensEveryNightIsNoFault(isNewestFirst: Bool) {
        let found = upload(isNewestFirst: isNewestFirst) { $0 % Self.day == 15 * 3_600 ? 1 : 0 }
        #expect(found.faults.isEmpty && found.anomalous.isEmpty)
    }

    @Test func aResentStateStaysRare() {
        let broken = StateWord.code(of: "compressor fault")
        var owner = FaultBench(for: 0)
        owner.models.limits = LimitIndex()
        for hour in Int64(0)...480 {
            owner.now = hour * 3_600
            owner.hear([400, 420].contains(hour) ? broken : Self.cooling)
        }
        for _ in 0..<5 {
            for hour in Int64(399)...421 {
                owner.hear([400, 420].contains(hour) ? broken : Self.cooling, ago: (480 - hour) * 3_600)
            }
        }
        owner.now += 3_600
        #expect(owner.hear(broken)?.result == .anomaly)
    }

    @Test func aStateThatOnlyUploadsShowIsLearned() {
        var owner = FaultBench(for: 0)
        owner.models.limits = LimitIndex()
        let results = (0..<10).map { day in
            owner.now = Int64(day) * Self.day
            owner.hear(Self.cooling)
            return day < 3 ? nil : owner.hear(Self.defrost, ago: 7_200)?.result
        }
        #expect(results.compactMap(\.self) == [.anomaly, .anomaly, .anomaly, .normal, .normal, .normal, .normal])
    }
}
