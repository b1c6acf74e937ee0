import Core
import Ports
import Telemetry
import Testing

/// A value that looks like a sensor's error is passed over only until the next reading is overdue.
@Suite struct HeldErrorTests {
    private static func owner() -> FaultBench {
        var owner = FaultBench(for: 60)
        for index in 0..<40 {
            owner.wait(300)
            owner.hear(4 + 0.1 * Double(index % 5))
        }
        owner.wait(300)
        owner.hear(85)
        owner.wait(300)
        return owner
    }

    private static func brokenLimits(_ owner: FaultBench) -> [Double] {
        owner.faults.filter { $0.kind == .anomaly }.map(\.value)
    }

    @Test func aCodeBeforeATimelyReadingBreaksNoLimit() {
        var owner = Self.owner()
        owner.hear(4)
        owner.wait(900)
        #expect(Self.brokenLimits(owner) == [])
    }

    @Test func aCodeThatNoReadingFollowsBreaksItsLimit() {
        var owner = Self.owner()
        owner.wait(400)
        #expect(Self.brokenLimits(owner) == [85])
    }
}
