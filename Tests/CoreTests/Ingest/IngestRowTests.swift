import Core
import Ports
import Telemetry
import Testing

/// How the core handles the log's checkpoint row, including rows that contradict the log.
struct IngestRowTests {
    private static func running() -> IngestDriver {
        var driver = IngestDriver()
        driver.start()
        driver.performAll()
        return driver
    }

    /// A log of which an earlier process run stored the first `stored` of `accepted` readings.
    private static func former(stored: UInt64, of accepted: UInt64, records count: Int) -> IngestDriver {
        var driver = IngestDriver()
        // If the checkpoint lies within the log, put it on a record boundary.
        let first = min(Int(stored), count)
        if first > 0 { driver.records.append(.readings(.start, driver.fresh(first))) }
        if first < count { driver.records.append(.readings(.start + first, driver.fresh(count - first))) }
        driver.lives = [WriterRun(writer: WriterID(77), start: .start)]
        driver.row = Checkpoint(
            log: driver.logID, node: "n0", writer: WriterID(77), position: LogPosition(stored),
            accepted: LogPosition(accepted), stored: stored)
        return driver
    }

    @Test func theRowIsClaimedBeforeAnythingIsCommitted() {
        var driver = Self.former(stored: 0, of: 4, records: 4)
        driver.start()
        #expect(driver.orders == [.readCheckpoint(driver.logID)])
        driver.performAll(leaving: \.isClaim)
        #expect(driver.isOrdered { $0 == .claim(driver.logID, from: WriterID(77), by: driver.core.writer) })
        driver.isStoreAway = true
        driver.performAll()
        for _ in 0..<50 {
            driver.tick(200_000)
            #expect(!driver.isOrdered(\.isCommit))
            driver.performAll()
        }
        #expect(driver.scoredTimes.count == 4, "scoring does not wait for the store")
        driver.isStoreAway = false
        driver.settle()
        #expect(driver.commits.map(\.writer) == [driver.core.writer])
        #expect(driver.row?.writer == driver.core.writer)
    }

    /// Two copies of one log ran alternately. Each accepted readings at the same positions before it read the other's
    /// checkpoint.
    @Test func aRowThatACopyMovedInItsTurnRetiresTheName() {
        var driver = Self.former(stored: 4, of: 4, records: 8)
        driver.lives = [WriterRun(writer: WriterID(5), start: .start)]
        driver.start()
        driver.performAll(leaving: \.isRetirement)
        #expect(driver.retirement == .claimedByAnother)
        driver.settle()
        #expect(driver.stored.count == 8)
    }

    @Test func aRowOfAProgramThatDidNotClaimIsTakenOver() {
        var driver = Self.former(stored: 4, of: 4, records: 8)
        driver.lives = []
        driver.row?.writer = .unclaimed
        driver.start()
        driver.settle()
        #expect(driver.logID == LogID(high: 0, low: 1) && driver.stored.count == 4)
        #expect(driver.row?.position == LogPosition(8))
    }

    /// The folder was copied while its process ran, so the copy lists that run but lacks its later writes.
    @Test func aRowThatAFormerLifeMovedFurtherThanItCouldRetiresTheName() {
        var driver = Self.former(stored: 4, of: 4, records: 8)
        driver.lives = [
            WriterRun(writer: WriterID(77), start: .start), WriterRun(writer: WriterID(78), start: LogPosition(2)),
        ]
        driver.start()
        driver.performAll(leaving: \.isRetirement)
        #expect(driver.retirement == .claimedByAnother)
        driver.settle()
        #expect(driver.stored.count == 8)
    }

    /// The other writer commits between this node's checkpoint read and its claim.
    @Test func aRowThatMovesTooFarBeforeTheClaimRetiresTheName() {
        var driver = Self.former(stored: 0, of: 0, records: 8)
        driver.lives = [
            WriterRun(writer: WriterID(77), start: .start), WriterRun(writer: WriterID(78), start: .start),
        ]
        driver.start()
        driver.performAll(leaving: \.isClaim)
        driver.row?.position = LogPosition(4)
        driver.row?.stored = 4
        driver.performAll(leaving: \.isRetirement)
        #expect(driver.retirement == .claimedByAnother)
    }

    @Test func aLogWithoutARowIsRegisteredWithTheOneItReplaced() {
        var driver = IngestDriver()
        let replaced = LogID(high: 9, low: 9)
        driver.step(.started(IngestCore.OpenLog(id: driver.logID, base: .start, end: .start, replaces: replaced)))
        driver.performAll { if case .register = $0 { true } else { false } }
        #expect(driver.orders == [.register(driver.logID, by: driver.core.writer, replacing: replaced)])
    }

    @Test func aRowThatMovedBackIsFollowedUnderTheSameID() {
        var driver = Self.running()
        driver.offer(driver.fresh(4))
        driver.settle()
        driver.tick(0)
        driver.performAll()
        driver.row?.position = LogPosition(2)
        let old = driver.logID
        driver.tick(driver.core.limits.checkpointPollInterval)
        driver.offer(driver.fresh(3))
        driver.settle()
        #expect(driver.logID == old && driver.row?.position == LogPosition(7) && driver.row?.damaged == 0)
        #expect(driver.stored.count == 7 && driver.acknowledged.count == 2)
    }

    /// A change to the checkpoint and the retirement reason that it must cause.
    struct Contradiction: Sendable, CustomTestStringConvertible {
        let reason: IngestCore.RetireReason
        let change: @Sendable (inout Checkpoint?) -> Void

        var testDescription: String { reason.rawValue }
    }

    @Test(arguments: [
        Contradiction(reason: .claimedByAnother) { $0?.writer = WriterID(99) },
        Contradiction(reason: .rowMissing) { $0 = nil },
    ])
    func anExternallyChangedRowRetiresTheLogID(_ case: Contradiction) {
        var driver = Self.running()
        driver.offer(driver.fresh(4))
        driver.settle()
        driver.tick(0)
        driver.performAll()
        `case`.change(&driver.row)
        let old = driver.logID
        // The checkpoint is polled even while the node is idle.
        driver.tick(driver.core.limits.checkpointPollInterval)
        driver.performAll(leaving: \.isRetirement)
        #expect(driver.retirement == `case`.reason)
        #expect(driver.core.phase == .retiring(`case`.reason, isOrdered: true))
        driver.offer(driver.fresh(3))
        driver.settle()
        #expect(driver.logID != old && driver.row?.log == driver.logID)
        #expect(driver.stored.count == 7 && driver.acknowledged.count == 2)
    }

    @Test func aCommitThatLostAgainstAnotherWriterIsNotTriedAgain() {
        var driver = Self.running()
        driver.offer(driver.fresh(4))
        driver.performAll(leaving: \.isCommit)
        driver.row?.writer = WriterID(99)
        driver.tick(200_000)
        driver.performAll(leaving: \.isRetirement)
        #expect(driver.stored.isEmpty)
        // Reading the checkpoint reveals the cause.
        driver.tick(driver.core.limits.storeRetryFirst)
        driver.performAll(leaving: \.isRetirement)
        #expect(driver.retirement == .claimedByAnother)
        driver.settle()
        #expect(driver.stored.count == 4)
    }

    @Test func aRowBeyondTheLogsEndRetiresTheName() {
        // The disk was restored from a backup. The store has four readings, the log two different ones.
        var driver = Self.former(stored: 4, of: 4, records: 2)
        driver.start()
        driver.performAll(leaving: \.isRetirement)
        #expect(driver.retirement == .rowBeyondLog)
        driver.settle()
        #expect(driver.stored.count == 2)
        #expect(driver.row?.log == driver.logID && driver.row?.position == LogPosition(2))
    }

    @Test func aRowBeyondWhatTheLogHeldAtItsStartRetiresTheNameHoweverMuchCameSince() {
        // With an old disk and the store down at startup, the log grows past the checkpoint before it is read.
        var driver = Self.former(stored: 40, of: 40, records: 0)
        driver.isStoreAway = true
        driver.start()
        driver.performAll()
        for _ in 0..<20 { driver.offer(driver.fresh(4)) }
        driver.performAll()
        #expect(driver.core.ledger.accepted == 80)
        driver.isStoreAway = false
        driver.tick(driver.core.limits.storeRetryLast)
        driver.performAll(leaving: \.isRetirement)
        #expect(driver.retirement == .rowBeyondLog)
        driver.settle()
        #expect(driver.stored.count == 80)
    }

    @Test func positionsThatAnyLaterRunHasGivenAgainAreNotTakenAsStored() {
        var driver = Self.running()
        for _ in 0..<2 {
            driver.offer(driver.fresh(4))
            driver.settle()
        }
        driver.isStoreAway = true
        driver.restart()
        driver.performAll()
        // The disk loses the last four stored readings, and the third run gives their positions to new ones.
        (driver.records, driver.base) = ([], LogPosition(4))
        driver.restart()
        driver.performAll()
        driver.offer(driver.fresh(4))
        driver.performAll()
        driver.isStoreAway = false
        driver.restart()
        driver.settle()
        #expect(driver.acknowledged.count == 3 && driver.stored.count == 12)
    }

    @Test func whatTheRowProvesBeyondTheLogsEndIsSkippedAndCountedAsDamaged() {
        // Ten were accepted and four stored; of the rest the disk lost the last three.
        var driver = Self.former(stored: 4, of: 10, records: 7)
        driver.start()
        driver.performAll()
        #expect(driver.core.phase == .running)
        #expect(driver.core.ledger.accepted == 10)
        driver.offer(driver.fresh(2))
        driver.settle()
        #expect(driver.records.last(where: \.holdsReadings)?.position == LogPosition(10), "a position given twice")
        let ledger = driver.core.ledger
        #expect(ledger.damaged == 3 && ledger.accepted == 12 && ledger.pending == 0)
        #expect(driver.row?.position == LogPosition(12))
    }

    @Test func positionsGivenSinceTheStartAreNotThoseThatTheRowProves() {
        var driver = Self.former(stored: 4, of: 10, records: 7)
        driver.isStoreAway = true
        driver.start()
        driver.performAll()
        driver.offer(driver.fresh(2))
        driver.performAll()
        driver.isStoreAway = false
        driver.tick(driver.core.limits.storeRetryLast)
        driver.performAll(leaving: \.isRetirement)
        #expect(driver.retirement == .rowBeyondLog)
        driver.settle()
        #expect(driver.stored.count == 9)
    }

    @Test func aRowWithinARecordRetiresTheName() {
        var driver = Self.running()
        driver.offer(driver.fresh(4))
        driver.performAll(leaving: \.isCommit)
        driver.row?.position = LogPosition(2)
        // A commit without a reply triggers a checkpoint read.
        driver.tick(200_000)
        driver.performAll(leaving: \.isCommit)
        if driver.take(\.isCommit) != nil { driver.step(.commitFailed(.unknown("no answer"))) }
        driver.tick(driver.core.limits.storeRetryFirst)
        driver.tick(200_000)
        driver.performAll(leaving: \.isRetirement)
        #expect(driver.retirement == .rowMisplaced)
    }

    @Test func aRetirementWithoutSpaceIsRetriedAndBlocksNoClient() {
        var driver = Self.running()
        driver.offer(driver.fresh(4))
        driver.settle()
        driver.row?.writer = WriterID(99)
        driver.tick(driver.core.limits.checkpointPollInterval)
        driver.performAll(leaving: \.isRetirement)
        let waiting = driver.offer(driver.fresh(2))
        #expect(driver.refused[waiting] == nil)
        _ = driver.take(\.isRetirement)
        driver.step(.retireFailed(.diskFull("no space left")))
        #expect(driver.refused[waiting] == .diskFull(retryAfterSeconds: driver.core.limits.fullRetryAfterSeconds))
        #expect(!driver.isOrdered(\.isRetirement), "tried again at once")
        driver.tick(driver.core.limits.storeRetryLast - 1)
        #expect(!driver.isOrdered(\.isRetirement))
        driver.tick(1)
        #expect(driver.retirement == .claimedByAnother)
        driver.settle()
        let late = driver.offer(driver.fresh(1))
        driver.settle()
        #expect(driver.acknowledged.contains(late))
    }

    @Test func theRowIsLookedAtOnlyNowAndThenAndNotWhileItMoves() {
        var driver = Self.running()
        driver.tick(driver.core.limits.checkpointPollInterval - 1)
        #expect(!driver.isOrdered(\.isLook))
        driver.tick(1)
        #expect(driver.orders == [.readCheckpoint(driver.logID)])
        driver.performAll()
        for _ in 0..<100 {
            driver.offer(driver.fresh(1))
            driver.tick(200_000)
            driver.performAll(leaving: \.isLook)
            #expect(!driver.isOrdered(\.isLook), "every commit shows the row")
        }
    }
}
