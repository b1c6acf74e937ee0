import Depth
import Testing

@testable import YearKit

/// A year of a plant, on the cores.
@Suite(.tags(.seeded)) struct YearTests {
    private static let stepsCount = 24
    private static let shrunkMax = 16

    @Test func whatWasWatchedStaysWatched() async throws {
        let seeds = Depth.seeds(quick: 4, deep: 300)
        #expect(try await live(seeds) { CorePremises() }.thawsRung >= seeds.count * Self.stepsCount / 2)
    }

    @Test func thePastStaysAndHasOneAnswer() async throws {
        let seeds = Depth.seeds(quick: 2, deep: 300)
        #expect(try await live(seeds) { LoggingPremises() }.breachesLogged >= seeds.count * Self.stepsCount / 2)
    }

    /// A room goes to another shop; a limit names an awaited sensor; a limit is set again for a reused one, also with an undo;
    /// a limit goes back to the old sensor because the new one is deleted.
    @Test(arguments: [
        [Step(.setPhone), Step(.movePlace, 591, 531, 540)],
        [Step(.enterReplacement, 467, 792, 573), Step(.setLimit, 233, 578, 20)],
        [
            Step(.openShop, 281, 322, 113), Step(.setLimit, 328, 352, 64), Step(.fitSpare, 428, 88, 282),
            Step(.fitSpare, 183, 740, 763), Step(.setLimit, 40, 803, 99),
        ],
        [
            Step(.fitSpare, 368, 170, 768), Step(.fitSpare, 204, 220, 568), Step(.setLimit, 109, 448, 252),
            Step(.undo, 375, 46, 530), Step(.undo, 555, 254, 214),
        ],
        [
            Step(.announce, 490, 507, 619), Step(.enterReplacement, 640, 260, 257), Step(.fit, 341, 667, 548),
            Step(.setLimit, 82, 578, 40), Step(.closeShop, 523, 672, 81),
        ],
    ])
    func theLogKeepsTheLimitsOfItsTime(_ steps: [Step]) async throws {
        var tally = Year.Tally()
        #expect(try await Year.live(steps, on: LoggingPremises(), tally: &tally)?.description == nil)
    }

    @Test func importsAndStrikesChangeThePastWithALine() async throws {
        var tally = Year.Tally()
        let steps =
            [Step(.setPhone)] + [0, 1, 1, 0].map { Step(.editRecords, $0, $0) } + [
                Step(.moveFreezer, 1, 3), Step(.fitSpare, 1),
            ]
        #expect(try await Year.live(steps, on: LoggingPremises(), tally: &tally)?.description == nil)
        #expect(tally.corrections == 4)
    }

    private func live(_ seeds: some Collection<UInt64>, on premises: () -> any Premises) async throws -> Year.Tally {
        var (tally, failed) = (Year.Tally(), [UInt64]())
        for seed in seeds {
            let steps = Step.schedule(
                seed: seed, count: Self.stepsCount, withKinds: seed % 2 == 1, withTimes: seed % 4 < 2)
            guard let breach = try await Year.live(steps, on: premises(), tally: &tally) else { continue }
            failed.append(seed)
            guard failed.count <= Self.shrunkMax else { continue }
            let least = try await Year.shrink(steps, breach, on: premises)
            Issue.record("seed \(seed): \(least.breach)\n\(least.steps)")
        }
        print("A year of a plant: \(failed.count) of the seeds \(seeds) failed \(failed). \(tally)")
        return tally
    }

    private static let mended: [String: [Step]] = [
        "states of another make": [Step(.setLimit, 3, 4), Step(.enterReplacement, 2, 5, 1), Step(.fit)],
        "a nameless spare under a limit for all": [Step(.setLimit, 2, 4), Step(.fitSpare)],
        "moved before the fitter comes": [Step(.enterReplacement), Step(.moveFreezer, 0, 4, 6)],
        "a limit for a place while its first make is awaited again": [
            Step(.moveFreezer, 753, 580, 125), Step(.enterReplacement, 212, 752, 2), Step(.fit, 313, 648, 76),
            Step(.enterReplacement, 659, 534, 158), Step(.setLimit, 670, 35, 417),
        ],
        "a file after a sensor has returned": [
            Step(.fitSpare, 736, 290, 632), Step(.setLimit, 141, 31, 820), Step(.fitSpare, 271, 574, 143),
            Step(.fitSpare, 802, 8, 490), Step(.keepFile, 71, 493, 321), Step(.moveFreezer, 85, 730, 109),
            Step(.applyFile, 470, 88, 814),
        ],
        "metrics explained after the old sensor has moved": [
            Step(.keepFile, 734, 498, 454), Step(.moveFreezer, 102, 761, 215), Step(.enterReplacement, 258, 538, 635),
            Step(.fit, 413, 835, 689), Step(.applyFile, 822, 392, 295), Step(.fit, 790, 341, 699),
        ],
        "a sensor from a shop whose last one was deleted": [
            Step(.fitSpare, 719, 234, 633), Step(.fitSpare, 284, 562, 584), Step(.closeShop, 155, 154, 497),
            Step(.fitSpare, 528, 485, 265),
        ],
        "states that a spare never had": [Step(.setLimit, 3, 4), Step(.boot), Step(.fitSpare), Step(.setPhone, 0, 5)],
        "undo after a fast clock": [
            Step(.setClock, 2, 20), Step(.moveFreezer, 0, 3), Step(.moveFreezer, 2), Step(.renamePlace, 1, 2),
            Step(.undo, 1),
        ],
        "exported before the fitter comes": [
            Step(.enterReplacement, 2, 3, 1), Step(.keepFile), Step(.fit), Step(.applyFile),
        ],
        "a unit exported before the fitter comes": [
            Step(.enterReplacement, 0, 3), Step(.fit), Step(.enterReplacement, 0, 5), Step(.keepFile), Step(.fit),
            Step(.applyFile),
        ],
        "a deleted sensor between two units": [
            Step(.enterReplacement, 0, 3), Step(.fit), Step(.enterReplacement, 0, 5), Step(.fit), Step(.fitSpare),
            Step(.deleteOldSensor, 1), Step(.deleteOldSensor, 1),
        ],
        "a neighbour whose unit has changed there and back": [
            Step(.keepFile, 405, 416, 248), Step(.enterReplacement, 622, 67, 710), Step(.fit, 445, 174, 545),
            Step(.applyFile, 396, 506, 793), Step(.removeLimit, 259, 779, 322), Step(.work, 826, 407, 530),
            Step(.enterReplacement, 697, 366, 483), Step(.work, 326, 21, 137), Step(.renamePlace, 782, 347, 670),
            Step(.movePlace, 393, 447, 578), Step(.fit, 359, 130, 312), Step(.renamePlace, 495, 326, 93),
            Step(.boot, 294, 423, 441), Step(.passMonth, 457, 361, 516), Step(.fitSpare, 153, 473, 687),
            Step(.boot, 351, 195, 167), Step(.movePlace, 567, 134, 783),
        ],
        "a room that moves beside a sensor with two changes of unit": [
            Step(.enterReplacement, 354, 570, 656), Step(.setLimit, 554, 485, 428),
            Step(.enterReplacement, 613, 11, 587), Step(.fit, 281, 509, 368), Step(.enterReplacement, 819, 414, 726),
            Step(.fit, 798, 240, 152), Step(.fit, 264, 413, 451), Step(.movePlace, 675, 757, 286),
        ],
        "an undo gives a limit back to a sensor that has been reused": [
            Step(.setException, 371, 313, 808), Step(.fitSpare, 320, 131, 98), Step(.fitSpare, 675, 475, 444),
            Step(.movePlace, 167, 389, 3), Step(.setException, 479, 396, 570), Step(.keepFile, 243, 617, 737),
            Step(.setException, 261, 398, 512), Step(.applyFile, 594, 231, 532), Step(.movePlace, 694, 300, 569),
            Step(.undo, 141, 335, 387),
        ],
        "limits rest while each node dies": Step.restingThroughDeaths,
        "states that reach nobody": [Step(.setPhone, 1, 4), Step(.setLimit, 11, 4), Step(.boot, 2)],
        "a limit that only follows its place": [Step(.setLimit, 0, 0, 1), Step(.movePlace, 0, 1, 1)],
        "a former limit for a reused sensor": [Step(.fitSpare, 2), Step(.fitSpare, 1, 1), Step(.setLimit, 1, 2, 1)],
        "a file with an old sensor's former name": [
            Step(.keepFile), Step(.nameFreezer, 2), Step(.fitSpare, 2), Step(.setLimit, 1, 2, 2), Step(.applyFile),
        ],
        "a room that was empty when its shop was renamed": [
            Step(.moveFreezer), Step(.renamePlace, 0, 1), Step(.moveFreezer, 1, 1), Step(.movePlace, 0, 1), Step(.undo),
        ],
        "two losses at the same time on the clock": [
            Step(.setLimit, 3, 0, 5), Step(.setClock, 2, 15), Step(.announce, 0, 0, 1), Step(.setClock, 2, 13),
            Step(.announce, 0, 3, 1),
        ],
    ]

    @Test(arguments: mended.keys.sorted())
    func whatOnceFailedHolds(_ name: String) async throws {
        var tally = Year.Tally()
        if let breach = try await Year.live(#require(Self.mended[name]), on: CorePremises(), tally: &tally) {
            Issue.record("\(breach)")
        }
    }

    @Test(arguments: KnownSilence.allCases)
    func aPlantedFaultIsFound(_ fault: KnownSilence) async throws {
        var tally = Year.Tally()
        let law: Year.Breach.Law = fault == .forgottenPhone ? .gaps : .silence
        #expect(try await Year.live(fault.steps, on: FaultyPremises(fault), tally: &tally)?.law == law)
        #expect(try await Year.live(fault.steps, on: CorePremises(), tally: &tally) == nil)
    }

    @Test(arguments: Depth.choose(quick: [KnownSilence.renamedPlace], deep: KnownSilence.allCases))
    func seedsFindAPlantedFaultAndShrinkIt(_ fault: KnownSilence) async throws {
        var tally = Year.Tally()
        for seed in UInt64(1)...300 {
            let steps = Step.schedule(seed: seed, count: Self.stepsCount)
            guard let breach = try await Year.live(steps, on: FaultyPremises(fault), tally: &tally) else { continue }
            let least = try await Year.shrink(steps, breach) { FaultyPremises(fault) }.steps
            print("Seed \(seed) finds \(fault) in \(least.count) steps.")
            #expect(least.count <= 6)
            #expect(try await Year.live(least, on: CorePremises(), tally: &tally) == nil)
            return
        }
        Issue.record("no seed finds it")
    }
}
