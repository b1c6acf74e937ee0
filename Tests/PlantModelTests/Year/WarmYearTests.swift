import Depth
import Simulation
import Testing

@testable import YearKit

/// A year of a plant in which freezers stay warm while people act.
@Suite(.tags(.seeded)) struct WarmYearTests {
    private static let stepsCount = 24
    private static let shrunkMax = 8

    @Test func overMeansRecovered() async throws {
        let seeds = Depth.seeds(quick: 1, deep: 60)
        var (tally, failed) = (Year.Tally(), [UInt64]())
        for seed in seeds {
            let steps = Step.schedule(seed: seed, count: Self.stepsCount)
            let habits = YearWorld.Habits.allCases[Int(seed % 4)]
            guard let breach = try await Year.live(steps, on: WarmPremises(habits), tally: &tally) else { continue }
            failed.append(seed)
            guard failed.count <= Self.shrunkMax else { continue }
            let least = try await Year.shrink(steps, breach) { WarmPremises(habits) }
            Issue.record("seed \(seed), \(habits): \(least.breach)\n\(least.steps)")
        }
        print("A year with warm freezers: \(failed.count) of the seeds \(seeds) failed \(failed). \(tally)")
        #expect(tally.recoveries >= seeds.count)
    }

    private static let mended: [String: (habits: Int, steps: [Step])] = [
        "a warm sensor is replaced": (0, [Step(.enterReplacement, 160, 305, 650), Step(.fit, 0, 726, 608)]),
        "a spare waits for its fitter": (0, [Step(.fitSpare, 617, 108, 798)]),
        "a limit goes while the detector objects": (
            0,
            [
                Step(.removePhone, 7, 193, 681), Step(.setLimit, 386, 787, 86), Step(.closeShop, 57, 480, 512),
                Step(.removeLimit, 121, 664, 810), Step(.removeLimit, 790, 608, 344),
            ]
        ),
        "a slow sensor is back at its usual value": (1, Step.schedule(seed: 41, count: stepsCount)),
        "a held value under a new limit, after a restart": (1, Step.schedule(seed: 385, count: stepsCount)),
        "a learned alarm whose owner lost its state": (2, Step.schedule(seed: 222, count: stepsCount)),
        "a muted member of an incident, after a restart": (
            2,
            [
                Step(.keepFile, 799, 535, 592), Step(.setLimit, 653, 309, 495), Step(.applyFile, 20, 188, 372),
                Step(.setLimit, 45, 422, 479), Step(.admit, 522, 548, 739), Step(.removeLimit, 471, 112, 708),
                Step(.setPhone, 703, 586, 477), Step(.setLimit, 735, 439, 684), Step(.mute, 394, 500, 96),
                Step(.passMonth, 230, 628, 98),
            ]
        ),
        "an unusual value after its limit has gone": (
            0,
            [
                Step(.restart, 411, 830, 462), Step(.backUp, 543, 75, 819), Step(.setLimit, 811, 838, 199),
                Step(.restore, 361, 598, 725), Step(.removeLimit, 129, 487, 156), Step(.removeLimit, 791, 442, 357),
            ]
        ),
        "the room of an incident's replaced member moves": (2, Step.schedule(seed: 1_038, count: stepsCount)),
        "a warm sensor is deleted": (3, [Step(.fallback, 606, 489, 471), Step(.closeShop, 29, 8, 828)]),
        "a replaced member of an incident, after a restart": (
            2,
            [
                Step(.moveFreezer, 838, 713, 370), Step(.enterReplacement, 744, 500, 735), Step(.fit, 432, 164, 471),
                Step(.restart, 744, 587, 462),
            ]
        ),
    ]

    @Test(arguments: Depth.choose(quick: ["a warm sensor is replaced"], deep: mended.keys.sorted()))
    func whatOnceFailedHolds(_ name: String) async throws {
        let (habits, steps) = try #require(Self.mended[name])
        var tally = Year.Tally()
        if let breach = try await Year.live(steps, on: WarmPremises(YearWorld.Habits.allCases[habits]), tally: &tally) {
            Issue.record("\(breach)")
        }
    }

    @Test func anEndThatHidesItsReasonIsFound() async throws {
        var tally = Year.Tally()
        let steps = try #require(Self.mended["a warm sensor is replaced"]).steps
        let premises = WarmPremises(YearWorld.Habits.allCases[0], fault: .everyEndRecovers)
        #expect(try await Year.live(steps, on: premises, tally: &tally)?.law == .falseRecovery)
    }
}
