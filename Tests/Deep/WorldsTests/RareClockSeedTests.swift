import Simulation
import Testing

/// Pinned seeds in which a clock steps while an owner or a sender changes.
@Suite struct RareClockSeedTests {
    private func expectNoFinding(in world: OracleWorld) { #expect(world.findings + world.falseEnds == []) }

    @Test func anUnscoredBreachOfAClockThatWasAheadIsTold() {
        expectNoFinding(in: OracleWorld(seed: 2_240_210, hasReader: true, savesSeldom: true))
    }

    /// The owner starts without the store, and the replay later reaches the newest reading that it has heard.
    @Test func aSeriesIsLiveAgainOnceItsRowIsRead() {
        expectNoFinding(in: OracleWorld(seed: 2_274_427, savesSeldom: true))
    }

    /// The sender's clock is in 1970, and it cannot ask the owner about a record that seems to have ended.
    @Test func aBreachFromBeforeTheStepDoesNotEndUnasked() {
        expectNoFinding(in: OracleWorld(seed: 2_290_935, savesSeldom: true))
    }

    /// A clock of 1970 dates the later breach, so it seems to have begun before the one beyond the other bound.
    @Test func aBreachFromBeforeTheStepIsNoPartOfTheOppositeOne() { expectNoFinding(in: OracleWorld(seed: 2_324_881)) }

    /// The owner dies after an import, and the store takes the readings under a clock that is a day behind.
    @Test(arguments: [true, false]) func anImportThatSeemsToLieAheadGivesItsRhythm(savesSeldom: Bool) {
        expectNoFinding(in: OracleWorld(seed: 2_366_079, savesSeldom: savesSeldom))
    }

    /// The list joins three silences of a device, and a fast clock has dated the end of the first.
    @Test func aSilenceWithinOneOfAFastClockIsTold() {
        expectNoFinding(in: OracleWorld(seed: 2_365_263, savesSeldom: true))
    }

    @Test func aReadingBeforeAHandOverEndsTheStoredSilence() {
        expectNoFinding(in: OracleWorld(seed: 2_270_754, hasReader: true, savesSeldom: true))
    }

    @Test func aStoredReadingOfAnotherMetricEndsTheSilenceOfItsDevice() {
        expectNoFinding(in: OracleWorld(seed: 2_274_527, savesSeldom: true))
    }

    @Test func theNextSenderTellsNoRecoveryBetweenTwoSilences() { expectNoFinding(in: OracleWorld(seed: 1_888_713)) }

    @Test func theNextOwnerKnowsThatTheClockHasLeapt() {
        expectNoFinding(in: OracleWorld(seed: 1_877_632, hasReader: true))
    }
}
