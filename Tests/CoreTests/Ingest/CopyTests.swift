import Core
import Ports
import Telemetry
import Testing
import Upkeep

/// Single decisions about copies. `CopyWorldTests` has the faults.
struct CopyTests {
    private static let keepers = ["a", "b"].map { Owner(name: $0, incarnation: 1) }

    /// A node whose store is away and whose first keeper has an empty copy.
    private func driver(_ policy: CopyPolicy) -> IngestDriver {
        var driver = IngestDriver(copies: policy)
        driver.isStoreAway = true
        driver.start()
        driver.performAll()
        driver.step(.keepers(KeeperChoice(candidates: Self.keepers, isWanted: true)))
        answer(&driver)
        return driver
    }

    /// Answers the next shipment as a keeper that has synced it.
    @discardableResult
    private func answer(_ driver: inout IngestDriver) -> Owner? {
        guard case .ship(let number, let keeper, let shipment)? = driver.take(Self.isShipment) else { return nil }
        driver.step(.shipped(number, shipment.records.last(where: \.holdsReadings)?.end ?? shipment.from))
        return keeper
    }

    private static func isShipment(_ effect: IngestCore.Effect) -> Bool {
        if case .ship = effect { true } else { false }
    }

    @Test func bothSyncsRunAtOnceAndThe202WaitsForBoth() throws {
        var driver = driver(.auto)
        let request = driver.offer(driver.fresh(3))
        guard case .append(let number, _)? = driver.orders.popLast() else { throw CancellationError() }
        #expect(!driver.isOrdered(Self.isShipment))
        driver.step(.written(number))
        #expect(driver.isOrdered(Self.isShipment))
        driver.step(.appended(number))
        #expect(driver.acknowledged == [])
        answer(&driver)
        #expect(driver.acknowledged == [request] && driver.core.ledger.singleCopy == 0)
    }

    @Test func theStoreStandsInForTheKeeper() {
        var driver = driver(.two)
        driver.isStoreAway = false
        let request = driver.offer(driver.fresh(3))
        for _ in 0..<5 {
            driver.performAll(leaving: Self.isShipment)
            driver.tick(100_000)
        }
        #expect(driver.acknowledged == [request])
    }

    @Test func aKeeperThatHangsIsReplacedInTime() {
        var driver = driver(.two)
        let request = driver.offer(driver.fresh(3))
        driver.performAll(leaving: Self.isShipment)
        driver.orders = []
        driver.tick(driver.core.limits.copies.shipmentDeadline)
        #expect([answer(&driver), answer(&driver)] == [Self.keepers[1], Self.keepers[1]])
        #expect(driver.acknowledged == [request])
    }

    @Test func aSlowStartDoesNotUseUpThePatience() {
        var driver = IngestDriver(copies: .two)
        driver.start()
        driver.tick(2 * driver.core.limits.copies.patience)
        driver.step(.keepers(KeeperChoice(candidates: Self.keepers, isWanted: true)))
        #expect(!driver.core.lacksCopy(now: driver.now))
    }

    @Test func aSlowKeeperGivesWay() {
        var driver = driver(.auto)
        for _ in 0..<driver.core.limits.copies.slowAnswersMax {
            driver.offer(driver.fresh(1))
            driver.performAll(leaving: Self.isShipment)
            driver.tick(driver.core.limits.copies.slowAnswer)
            #expect(answer(&driver) == Self.keepers[0])
        }
        #expect(answer(&driver) == Self.keepers[1])
    }

    @Test(arguments: [CopyPolicy.auto, .two]) func whenNoKeeperAnswers(_ policy: CopyPolicy) {
        var driver = driver(policy)
        for wait in [driver.core.limits.copies.patience, 0] {
            driver.offer(driver.fresh(3))
            driver.performAll()
            driver.tick(wait)
        }
        #expect(driver.core.lacksCopy(now: driver.now))
        #expect(driver.acknowledged.count == (policy == .auto ? 2 : 0))
        #expect(driver.core.ledger.singleCopy == (policy == .auto ? 6 : 0))
        #expect(driver.refused.values.count { $0 == .noCopy(retryAfterSeconds: 1) } == (policy == .auto ? 0 : 2))
    }

    @Test func shipmentsGrowOnlyWhileTheKeeperIsQuick() {
        var driver = driver(.auto)
        for _ in 0..<30 { driver.offer(driver.fresh(1_000)) }
        driver.performAll(leaving: Self.isShipment)
        var sizes: [Int] = []
        for pause in [0, 0, 0, driver.core.limits.copies.slowAnswer, 0] {
            guard case .ship(_, _, let shipment)? = driver.orders.first(where: Self.isShipment) else { break }
            sizes.append(shipment.records.reduce(0) { $0 + $1.count })
            driver.tick(pause)
            answer(&driver)
        }
        #expect(sizes.count == 5 && sizes[3] > 2 * sizes[1] && sizes[4] < sizes[3], "\(sizes)")
    }

    @Test func aNodeKeepsItsLogIDIfItsKeeperHasReachedTheStoreFirst() {
        var driver = driver(.auto)
        driver.offer(driver.fresh(3))
        driver.performAll(leaving: Self.isShipment)
        answer(&driver)
        let (log, end) = (driver.core.log, driver.core.end)
        driver.row = Checkpoint(
            log: log, node: "n0", writer: driver.core.writer, position: end, accepted: end, stored: 3)
        driver.isStoreAway = false
        driver.tick(driver.core.limits.storeRetryLast)
        driver.performAll(leaving: Self.isShipment)
        #expect(driver.core.log == log && driver.core.ledger.stored == 3 && driver.commits == [])
    }

    @Test func aTakeoverWaitsForNewsOfAnOwnerThatHasReturned() {
        let log = IngestCore.OpenLog(id: LogID(high: 0, low: 1), base: .start, end: LogPosition(5))
        let takeover = IngestCore.Takeover(
            source: LogSource(log, of: "n1", writer: WriterID(1)), stored: .start, accepted: log.end)
        var core = IngestCore(log: log, writer: WriterID(2), copies: .auto, takeover: takeover)
        let (start, patience) = (Moment(microseconds: 0), core.limits.copies.returnPatience)
        _ = core.handle(.started(log), now: start)
        #expect(core.handle(.checkpoint(Checkpoint(log: log.id, node: "n1", writer: WriterID(3))), now: start) == [])
        #expect(core.handle(.tick, now: start.advanced(byMicroseconds: patience - 1)) == [])
        #expect(
            core.handle(.tick, now: start.advanced(byMicroseconds: patience)) == [.retire(log.id, .claimedByAnother)])
    }

    @Test func onlyANodeThatRefusesReadingsExplainsASilence() {
        var condition = NodeCondition(node: "n0")
        condition.unmetPolicy = .two
        let silence = AnomalyEpisode(
            id: .trouble(Metric(unchecked: "t"), from: .epoch), kind: .silence,
            series: Series(device: DeviceID(unchecked: "d"), metric: Metric(unchecked: "t")), start: .epoch,
            peak: .epoch,
            end: nil, score: 1, value: 0, reason: "", model: .none)
        let troubles = condition.troubles + [NodeCondition.trouble(ofLosing: 5)]
        #expect(troubles.map { Alert($0, noticedBy: "n0", at: .epoch).explains(silence, at: .epoch) } == [true, false])
    }

    private func choice(_ policy: CopyPolicy, _ peers: [(String, String, MemberStatus)]) -> ([String], Bool) {
        let peers = peers.map { machine, zone, status in
            KeeperChoice.Peer(
                Owner(name: machine, incarnation: 1), site: Site(machine: machine, zone: zone), status: status)
        }
        let choice = KeeperChoice(
            policy, for: "me", at: Site(machine: "here", zone: "a"), among: peers, isHandingOver: false)
        return (choice.candidates.map(\.name), choice.isWanted)
    }

    @Test func theCopyGoesAsFarAsItCan() {
        let all: [(String, String, MemberStatus)] = [
            ("here", "a", .alive), ("near", "a", .alive), ("far", "b", .alive),
        ]
        #expect(choice(.two, all) == (["far", "near", "here"], true))
        #expect(choice(.auto, all) == (["far", "near"], true))
        #expect(choice(.one, all) == ([], false))
        #expect(choice(.auto, [("here", "", .alive), ("near", "", .left)]) == ([], false))
        #expect(choice(.auto, [("near", "", .dead)]) == ([], true))
    }

    @Test func amongEqualsEachNodeKeepsOneLog() {
        let peers = (0..<9).map {
            KeeperChoice.Peer(Owner(name: "n\($0)", incarnation: 1), site: Site(machine: "m\($0)"), status: .alive)
        }
        let keepers = peers.compactMap { me in
            KeeperChoice(.auto, for: me.owner.name, at: me.site, among: peers, isHandingOver: false).candidates.first
        }
        #expect(Set(keepers).count == peers.count)
    }

    @Test func onlyWhatNoCopyHoldsIsOrphanedOrLost() {
        let rows = ["away", "gone"].enumerated().map { index, node in
            Checkpoint(
                log: LogID(high: 0, low: UInt64(index)), node: node, writer: WriterID(1), position: LogPosition(10),
                accepted: LogPosition(50), stored: 10)
        }
        let ledger = Ledger(departed: rows, safe: [rows[1].log: LogPosition(45)]) { $0 == "gone" }
        #expect([ledger.accepted, ledger.pending, ledger.orphaned, ledger.lost] == [100, 80, 45, 5])
    }
}
