import Foundation
import Simulation
import Testing

/// Pinned seeds that take long to run.
@Suite struct RareSeedTests {
    /// In these, many transactions of a large backlog time out. Returning to the full size after each success is too slow.
    @Test(arguments: [6852, 9712] as [UInt64]) func aBacklogDrainsDespiteTimeouts(seed: UInt64) {
        let report = SeedReport(seed: seed)
        #expect(report.isGood, "\(report)")
    }

    @Test(arguments: [2_021_968, 2_025_362] as [UInt64]) func aLateReadingFarOutsideIsRanked(seed: UInt64) {
        let report = SeedReport(seed: seed)
        #expect(report.isGood, "\(report)")
    }

    /// Each of these has a rare meeting of a stepped clock, a crash, a store outage or a second sender.
    @Test(arguments: [
        617, 745, 884, 969, 1072, 1210, 1849, 1861, 2076, 2197, 2441, 2442, 2791, 2843, 2878, 3015, 3024, 3310, 3522,
        3715, 3724, 3781, 3874, 3895, 4025, 4304, 4361, 4547, 4780, 4882, 4930, 5294, 5409, 5866, 6382, 6786, 6960,
        7749, 7776, 8056, 8434, 8568, 8831, 8833, 8901, 9244, 9432, 9637, 9932, 502_149, 502_294, 502_494, 502_818,
        503_204, 503_281,
    ])
    func rareTroublesLoseNoFault(seed: UInt64) { expectNoFinding(in: OracleWorld(seed: seed, isWide: false)) }

    private func expectNoFinding(in world: OracleWorld) { #expect(world.findings + world.falseEnds == []) }

    /// A graver limit is broken twice while the `for` of a milder one keeps the alarm from ending.
    @Test func anEarlierBreachDoesNotDateThePresentOne() {
        expectNoFinding(in: OracleWorld(seed: 2_380_198, hasReader: true, savesSeldom: true))
    }

    @Test(arguments: [920_110, 920_113, 920_298])
    func aRiseFromBeforeWorkIsTold(seed: UInt64) { expectNoFinding(in: OracleWorld(seed: seed, hasVat: false)) }

    @Test func aValueThatWasToldBeforeSeenIsSeen() {
        expectNoFinding(in: OracleWorld(seed: 1_818_664, hasReader: true))
    }

    @Test func anOldFaultEndsNoAlarmOfAClockWithoutADate() { expectNoFinding(in: OracleWorld(seed: 1_812_309)) }

    @Test func aLearnedAlarmHidesNoBrokenLimitInTheList() {
        expectNoFinding(in: OracleWorld(seed: 1_812_719, savesSeldom: true))
    }

    @Test(arguments: [(1_839_533, false), (1_846_087, true)] as [(UInt64, Bool)])
    func aClockThatPassesAnOldFaultAgainRaisesNoAlarm(seed: UInt64, savesSeldom: Bool) {
        expectNoFinding(in: OracleWorld(seed: seed, savesSeldom: savesSeldom))
    }

    @Test func aRemovedReceiverKeepsNoFaultFromTheOthers() { expectNoFinding(in: OracleWorld(seed: 938_492)) }

    @Test func aSenderThatIsBackWaitsForNoFinishedMessage() { expectNoFinding(in: OracleWorld(seed: 1_010_735)) }

    @Test func aNewSenderTellsNoFormerPeakAsWorse() { expectNoFinding(in: OracleWorld(seed: 937_676)) }

    /// The store has a normal verdict on a value beyond its limit, or a silence returns and lasts longer than before.
    @Test(arguments: [6, 7, 42, 73])
    func aLastingFaultHasNotRecovered(seed: UInt64) { expectNoFinding(in: OracleWorld(seed: seed)) }

    /// A new owner finds an old reading, or a stored one has a misleading time.
    @Test(arguments: [
        930_004, 930_235, 930_509, 930_575, 930_806, 930_833, 931_097, 931_277, 931_292, 931_670, 931_757,
        931_818, 931_885, 931_916, 932_007, 932_091, 930_322, 932_032, 932_095, 933_301, 939_980, 1_306_785,
    ])
    func anOldReadingIsNoRecovery(seed: UInt64) { expectNoFinding(in: OracleWorld(seed: seed)) }

    /// Two senders leave a message that is posted twice, or nearby numbers; a wait runs out as a receiver comes on duty.
    @Test(arguments: [1_351_030, 1_351_718, 1_351_445])
    func noReceiverWaitsForGood(seed: UInt64) { expectNoFinding(in: OracleWorld(seed: seed)) }

    /// The clock leaps a day during an off-delay, or over an old reading that seems to end a fault.
    @Test(arguments: [1_456_250, 1_457_875])
    func aLeapOfTheClockIsNoRecovery(seed: UInt64) { expectNoFinding(in: OracleWorld(seed: seed)) }

    /// An upload's high fault lies within an alarm of the other side; a value worsens while the clock is behind.
    @Test(arguments: [1_492_150, 1_492_222])
    func theWorstOfAFaultIsTold(seed: UInt64) { expectNoFinding(in: OracleWorld(seed: seed)) }

    @Test func aFaultThatOutlastsItsMuteWithoutASenderIsTold() { expectNoFinding(in: OracleWorld(seed: 1_520_352)) }

    @Test func aMutedSilenceThatIsCancelledCanBeginAgain() { expectNoFinding(in: OracleWorld(seed: 1_534_820)) }

    @Test func aNewSenderKnowsAnAlarmThatEndedIn1970() { expectNoFinding(in: OracleWorld(seed: 1_703_039)) }

    @Test func aSavedReadingEndsNoLaterFault() { expectNoFinding(in: OracleWorld(seed: 1_705_355)) }

    @Test func aSilenceAfterLostRowsHasItsOwnStart() { expectNoFinding(in: OracleWorld(seed: 1_712_029)) }

    @Test func aGraverFaultFromBeforeTheClockWentBackIsTold() { expectNoFinding(in: OracleWorld(seed: 1_712_201)) }

    @Test func aSlightAlarmFromBeforeTheClockWentBackIsInTheDigest() {
        expectNoFinding(in: OracleWorld(seed: 1_712_266, hasReader: true))
    }

    @Test func aHeldValueIsAFaultAlsoBeforeASwing() {
        expectNoFinding(in: OracleWorld(seed: 1_713_640, hasReader: true))
    }

    @Test(arguments: [1_716_570, 1_717_818]) func aDigestThatCameEarlyIsNotDueAgain(seed: UInt64) {
        expectNoFinding(in: OracleWorld(seed: seed, hasReader: true))
    }

    @Test func aStoredEpisodeTurnsNoAlarmToTheOtherSide() {
        expectNoFinding(in: OracleWorld(seed: 1_715_782, hasReader: true))
    }

    @Test func aBreachAfterAMissedGoodValueStaysInTheRecord() { expectNoFinding(in: OracleWorld(seed: 1_719_793)) }

    @Test func anUnscoredBreachOf1970IsToldAlsoIfLaterOnesOvertakeIt() {
        expectNoFinding(in: OracleWorld(seed: 1_715_622, hasReader: true))
    }

    @Test func aSecondSilenceDoesNotHideTheEndOfTheFirst() {
        expectNoFinding(in: OracleWorld(seed: 1_719_258, hasReader: true))
    }

    @Test func aSilenceAfterAReadingOf1970CoversNoDatedReading() {
        expectNoFinding(in: OracleWorld(seed: 1_837_538, hasReader: true, savesSeldom: true))
    }

    @Test func aBreachIsToldAlthoughTheOtherSideHasItsID() {
        expectNoFinding(in: OracleWorld(seed: 1_858_710, hasReader: true, savesSeldom: true))
    }

    @Test func aClockThatMeetsAnOldReadingAgainRaisesNoAlarm() {
        expectNoFinding(in: OracleWorld(seed: 1_867_628, hasReader: true))
    }

    @Test func aLeapOfTheClockShortensNoWait() { expectNoFinding(in: OracleWorld(seed: 1_841_312, hasReader: true)) }

    @Test func aSilenceAfterAReadingOf1970IsAReturn() {
        expectNoFinding(in: OracleWorld(seed: 1_730_204, hasReader: true))
    }

    @Test func aLaggingFeedTurnsNoEndIntoARecovery() { expectNoFinding(in: OracleWorld(seed: 1_734_871)) }

    @Test func anEarlierEndInABacklogEndsNoLaterBreach() { expectNoFinding(in: OracleWorld(seed: 1_736_207)) }

    @Test func anUnscoredBreachDoesNotHideTheSwingAfterIt() { expectNoFinding(in: OracleWorld(seed: 1_736_225)) }

    @Test func aNewSenderWithoutTheStoreAwaitsTheOwnersRound() {
        expectNoFinding(in: OracleWorld(seed: 1_738_804, hasReader: true))
    }

    @Test func aSilenceThatIsNoticedLateIsAReturn() {
        expectNoFinding(in: OracleWorld(seed: 1_751_164, hasReader: true))
    }

    @Test func aBreachThatCountsAsHistoryIsNoRecovery() {
        expectNoFinding(in: OracleWorld(seed: 1_760_346, hasReader: true))
    }

    @Test func anEarlierBreachDoesNotDateAReturn() { expectNoFinding(in: OracleWorld(seed: 1_764_113)) }

    @Test func oldGoodValuesDoNotPartABreachAfterTheClockWentBack() {
        expectNoFinding(in: OracleWorld(seed: 1_741_273))
    }

    /// The vat was warm while the clock was an hour ahead, and lost its limit at 1,500 s.
    @Test func aCorrectedClockRingsNobodyWhenItReachesAnOldBreach() {
        let posts = OracleWorld(seed: 1_734_871, isTelling: true).story.filter {
            $0.contains(" post ") && $0.contains(" vat/")
        }
        let times = posts.compactMap { Int($0.prefix { $0 != " " }) }
        #expect(!times.isEmpty && times.allSatisfy { $0 < 4_000 }, "\(posts)")
    }

    @Test func anOutdatedStateEndsNoSilence() { expectNoFinding(in: OracleWorld(seed: 1_796_266, hasReader: true)) }

    @Test func aLaggingFeedEndsNoAlarmTwice() { expectNoFinding(in: OracleWorld(seed: 1_803_417)) }

    @Test(arguments: [1_798_142, 1_803_896, 1_807_546] as [UInt64]) func workThatIsOverStillCoversItsTime(seed: UInt64)
    {
        expectNoFinding(in: OracleWorld(seed: seed, hasReader: true))
    }

    @Test func aRecoveryWaitsForTheReadingsOfAnOutage() { expectNoFinding(in: OracleWorld(seed: 1_771_947)) }

    @Test func aSecondSenderEndsOnlyTheOccurrenceThatItKnows() { expectNoFinding(in: OracleWorld(seed: 1_402_213)) }

    /// Most have a stepped clock and a crash, after which only an owner or a log knows the order of the readings.
    @Test(arguments: [
        3, 941_314, 941_591, 941_654, 941_914, 941_917, 942_096, 942_202, 942_419, 942_678, 943_001, 943_104, 943_145,
        943_361, 943_479, 943_556, 943_671, 943_716, 944_219, 944_361, 944_377, 944_595, 945_449, 945_727, 946_396,
        946_645, 946_862, 947_562, 947_599, 947_701, 948_301, 949_037, 949_060, 949_254, 949_293, 949_388, 950_777,
        952_126, 952_247, 952_408, 953_507, 954_067, 955_166, 955_488, 956_162, 957_419, 958_708, 958_924, 959_746,
        959_766, 960_064, 960_133, 961_585, 964_890, 965_046, 967_072, 967_284, 968_758, 969_466, 969_923, 972_399,
        973_199, 973_719, 977_226, 977_398, 978_439, 979_460, 982_966, 984_746, 988_578, 996_419, 997_293, 998_121,
        1_000_483, 1_000_497, 998_818, 1_011_143, 1_021_102, 1_023_778, 1_028_943, 1_029_046, 1_029_893, 1_040_973,
        1_042_404, 1_043_365, 1_046_419, 1_048_365, 1_050_065,
    ])
    func theOrderOfTheStoreMisleadsNoAlarm(seed: UInt64) { expectNoFinding(in: OracleWorld(seed: seed)) }

    /// A clock that steps teaches no rhythm, and brings no old record back.
    @Test(arguments: [
        1_059_216, 1_064_376, 1_065_264, 1_066_134, 1_081_231, 1_091_158, 1_096_629, 1_126_799, 1_150_272, 1_151_856,
        1_221_038, 1_232_410, 1_232_602,
    ])
    func aStepOfTheClockLeavesNoTrace(seed: UInt64) { expectNoFinding(in: OracleWorld(seed: seed)) }

    @Test(arguments: [1_082_055, 1_083_995, 1_091_564, 1_094_076])
    func theEndOfALateFaultIsTold(seed: UInt64) { expectNoFinding(in: OracleWorld(seed: seed)) }

    @Test(arguments: [
        4, 10, 34, 51, 55, 90, 159, 168, 180, 290, 355, 457, 671, 746, 1_237, 1_409, 2_232, 2_457, 4_120, 4_535, 4_615,
        4_630, 5_765, 6_075, 5_630, 5_865, 6_180, 10_105, 10_931, 11_810,
    ])
    func aDisorderlyUploadLeavesATrueRecord(seed: UInt64) {
        #expect(UploadWorld(seed: seed, isWide: false).findings == [])
    }

    @Test(arguments: [
        12_049, 12_079, 12_220, 12_626, 12_628, 12_654, 12_665, 13_149, 13_394, 13_829, 13_900, 13_910, 14_114, 14_180,
        15_361, 17_240, 18_460, 18_500, 21_524, 24_092, 24_813, 24_817, 25_080, 25_179, 25_527, 28_182, 28_791, 29_175,
        29_813, 41_473, 42_035, 42_357, 43_153, 43_571, 43_660, 43_751,
    ])
    func swingsAndBlipsInAnUploadLeaveATrueRecord(seed: UInt64) { #expect(UploadWorld(seed: seed).findings == []) }

    @Test(arguments: [1_200_202, 1_200_469, 1_201_415])
    func aRecordSpeaksOnlyOfItsOwnBreach(seed: UInt64) { expectNoFinding(in: OracleWorld(seed: seed)) }

    @Test(arguments: [UInt64](1...60) + [307, 387])
    func aBacklogJoinsTheIncidentThatItHasBegun(seed: UInt64) { #expect(GatewayWorld(seed: seed).findings == []) }

    @Test(arguments: UInt64(1)...12)
    func aBacklogWithAGapJoinsItsActiveAlarm(seed: UInt64) {
        #expect(GatewayWorld(seed: seed, hasGap: true).findings == [])
    }

    /// A backlog meets planned work, a night, a seen alarm, a swing or a feed that lags.
    @Test(arguments: [1_030_525, 1_043_603, 1_044_821, 1_048_788, 1_050_152, 1_052_815, 1_052_847])
    func aLateFaultReachesEveryReceiver(seed: UInt64) { expectNoFinding(in: OracleWorld(seed: seed)) }

    @Test(arguments: [1_020_091, 1_020_754, 1_031_666])
    func aHighAlarmThatIsBackGoesFirst(seed: UInt64) { expectNoFinding(in: OracleWorld(seed: seed)) }

    /// A night ends, a device is back from a silence, or an owner dies.
    @Test(arguments: [1_027_735, 1_033_245, 1_054_248, 1_136_930, 1_241_776, 1_242_597])
    func aWaitRunsOn(seed: UInt64) { expectNoFinding(in: OracleWorld(seed: seed)) }

    @Test func seeingTwoRowsAsOneLeavesOneActiveAlarm() { expectNoFinding(in: OracleWorld(seed: 1_303_576)) }

    @Test func aThawFromBeforeWorkIsToldIfOnlyAFormerReceiverKnowsItsAlarm() {
        expectNoFinding(in: OracleWorld(seed: 1_870_645))
    }

    @Test func aLearnedAlarmEndsWhereItsValueSwings() { expectNoFinding(in: OracleWorld(seed: 1_851_030)) }

    @Test func aClockThatMeetsTheOtherSidesOldReadingsBeginsNoAlarms() {
        expectNoFinding(in: OracleWorld(seed: 1_887_031))
    }

    @Test func aLongFirstPauseLeavesASeriesOnItsFirstDay() { expectNoFinding(in: OracleWorld(seed: 1_868_448)) }

    @Test func aThawFromBeforeWorkIsToldAfterAClockThatWasAhead() { expectNoFinding(in: OracleWorld(seed: 1_321_791)) }

    @Test(arguments: [1_450_708, 1_451_936])
    func anAlarmFromBeforeTheClockWentBackMisleadsNoLaterOne(seed: UInt64) {
        expectNoFinding(in: OracleWorld(seed: seed))
    }

    @Test func aTwinThatWasToldWhileTheClockWasAheadHasTheLastWord() {
        expectNoFinding(in: OracleWorld(seed: 1_554_847))
    }

    @Test func aSenderThatDiesAfterALostReplyHasStoredItsEnd() { expectNoFinding(in: OracleWorld(seed: 1_541_332)) }

    @Test func aSecondSenderEndsNoAlarmThatHasReturned() { expectNoFinding(in: OracleWorld(seed: 1_320_662)) }

    @Test func aFormerAddressUndoesNoAcknowledgement() { expectNoFinding(in: OracleWorld(seed: 1_046_590)) }

    @Test(arguments: [930_610, 930_954, 931_270, 932_826])
    func eachFaultOfABacklogIsListedAndTold(seed: UInt64) { expectNoFinding(in: OracleWorld(seed: seed)) }

    @Test func anAlarmEndsIfItsLimitWentWhileItsOwnerLostItsState() { expectNoFinding(in: OracleWorld(seed: 934_135)) }

    @Test func aLowAlarmMayGoWhileAHighOneWaitsForItsRetry() { expectNoFinding(in: OracleWorld(seed: 933_260)) }

    @Test(arguments: [920_292, 920_496])
    func aCorrectedClockLosesNoDigestAndTeachesNoLevel(seed: UInt64) { expectNoFinding(in: OracleWorld(seed: seed)) }

    @Test func aRowOfAnotherSenderEndsWithItsFaultAndHidesNoFurtherOne() {
        let report = DeliveryReport(seed: 2_010_001, course: .faults) {
            try JSONSerialization.jsonObject(with: Data($0))
        }
        #expect(report.problems == [])
    }

    /// In these, three or four devices fall silent at about the same time.
    @Test(
        arguments: [(700_002, .stutter), (700_011, .faults), (700_019, .faults)] as [(UInt64, DeliveryReport.Course)])
    func silencesThatMeetAreEachDelivered(seed: UInt64, course: DeliveryReport.Course) {
        let report = DeliveryReport(seed: seed, course: course) { try JSONSerialization.jsonObject(with: Data($0)) }
        #expect(report.problems == [])
    }
}
