import Core
import Telemetry
import Testing

struct KeeperCoreTests {
    private static let now = Moment(microseconds: 0)
    private static let log = LogID(high: 0, low: 1)
    private static let first = WriterRun(writer: WriterID(1), start: .start)

    private func source(restartedAt start: UInt64? = nil) -> LogSource {
        let run = start.map { WriterRun(writer: WriterID(2), start: LogPosition($0)) }
        return LogSource(
            log: Self.log, node: "a", replaces: nil, run: run ?? Self.first, earlier: run == nil ? [] : [Self.first])
    }

    private func open(_ source: LogSource, _ keeper: inout KeeperCore) -> KeeperCore.Reception {
        keeper.receive(
            Shipment(source: source, stored: .start, from: .start, records: []), hasRoom: true, now: Self.now)
    }

    private func keeper(holding positions: Range<LogPosition> = .start..<LogPosition(10)) -> KeeperCore {
        var keeper = KeeperCore(node: "b")
        keeper.found(1, of: source(), holding: positions, isWhole: true, now: Self.now)
        return keeper
    }

    @Test func aRestartedNodeContinuesItsCopy() {
        var keeper = keeper()
        #expect(open(source(restartedAt: 10), &keeper) == .write(1, first: .relabel, []))
        #expect(keeper.written(1, .done) == LogPosition(10))
    }

    @Test func aNodeThatHasLostItsTailGetsANewCopyAndTheOldOneIsStored() {
        var keeper = keeper()
        let shorter = source(restartedAt: 9)
        #expect(open(shorter, &keeper) == .write(2, first: .create(base: .start), []))
        let notice = LogNotice(source: shorter, stored: LogPosition(20), end: LogPosition(20), isOwn: true, keeper: "b")
        let effects = keeper.tick(running: [notice], past: [], now: Moment(microseconds: CopyLimits().takeoverAfter))
        #expect(effects == [.takeOver(1, IngestCore.Takeover(source: source(), stored: .start, accepted: .start))])
    }

    @Test func aBrokenCopyIsReplacedAndVouchesForNothing() {
        var keeper = keeper()
        _ = open(source(restartedAt: 10), &keeper)
        #expect(keeper.written(1, .broken) == nil)
        #expect(keeper.ends == [:] && keeper.holdsUnstored)
        #expect(open(source(restartedAt: 10), &keeper) == .write(2, first: .create(base: .start), []))
    }

    @Test func aCopyThatWasStoredBeforeTheStartIsNotStoredAgain() {
        var keeper = keeper(holding: LogPosition(10)..<LogPosition(10))
        #expect(keeper.tick(running: [], past: [], now: Self.now) == [.remove(1)])
    }
}
