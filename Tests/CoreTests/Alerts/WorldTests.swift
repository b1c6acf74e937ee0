import Depth
import Foundation
import Simulation
import Testing

/// For more seeds, run `starling-bench delivery --seeds 1..1000`.
@Suite(.tags(.seeded)) struct WorldTests {
    private static let seeds = Depth.seeds(quick: 1, deep: 6)

    private func problems(_ seed: UInt64, _ course: DeliveryReport.Course) -> [String] {
        DeliveryReport(seed: seed, course: course) { try JSONSerialization.jsonObject(with: Data($0)) }.problems
    }

    @Test(arguments: seeds)
    func everythingIsToldAtLeastOnce(seed: UInt64) { #expect(problems(seed, .faults) == []) }

    @Test(arguments: Depth.seeds(quick: 1, deep: 2))
    func inPeaceEverythingIsToldOnce(seed: UInt64) { #expect(problems(seed, .calm) == []) }

    /// No fault schedule loses, duplicates or wrongly ends an alarm, or loses an operator's action on it.
    @Test(arguments: seeds)
    func whatStuttersIsOneAlarm(seed: UInt64) { #expect(problems(seed, .stutter) == []) }

    @Test func aSeedIsReplayed() {
        let runs = (0..<2).map { _ in
            let world = AlertWorld(seed: 77)
            world.run(minutes: 10)
            return world.received.map { [Array($0.id.utf8), $0.body] }
        }
        #expect(runs[0] == runs[1])
    }
}
