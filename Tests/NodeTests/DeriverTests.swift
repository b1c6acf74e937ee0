import Core
import Distributed
import Logging
import Platform
import Ports
import Synchronization
import Telemetry
import Testing
import Transport

@testable import Node
@testable import Pipeline

@Suite(.timeLimit(.minutes(5))) struct DeriverTests {
    /// A log and a store that fail as often as they are told, with pauses that take no time.
    final class Bench: Sendable {
        struct State {
            var stored = readings("a", 1...9) + readings("b", 1...9)
            var silences: [Silence] = []
            /// They reach the store during the second wait for it.
            var underWay: [Reading] = []
            var logged: [Reading] = []
            var retractions: [Retraction] = []
            var (hasLoggedHistory, hasOwner) = (false, true)
            var rejections: [Rejection] = []
            var (refusals, readFailures, marks) = (0, 0, 0)
            var (isStopping, isBehind, isPeerBehind) = (false, false, false)
        }

        let state: Mutex<State>

        init(_ change: (inout State) -> Void) {
            var first = State()
            change(&first)
            state = Mutex(first)
        }

        var logged: [Reading] { state.withLock { $0.logged } }
        var reasons: [String] { state.withLock { $0.rejections.map { "\($0.field) \($0.reason)" } } }

        var deriver: Deriver {
            Deriver(
                accept: { batch, _ in
                    try self.state.withLock { state in
                        state.refusals -= 1
                        guard state.refusals < 0 else { throw AcceptError.logFull(retryAfterSeconds: 1) }
                        if batch.isHistory(0) { state.hasLoggedHistory = true }
                        state.logged += (0..<batch.count).map { batch[$0] }
                    }
                }, receipt: { time(200_000) }, pause: { self.state.withLock { !$0.isStopping } },
                reject: { rejections in self.state.withLock { $0.rejections += rejections } })
        }

        var join: LateJoin { join { DeriverTests.names } }

        func join(by names: @escaping @Sendable () -> NameCatalogue) -> LateJoin {
            LateJoin(
                deriver: deriver, names: names, read: read, silences: { _ in self.state.withLock { $0.silences } },
                erase: erase, retract: retract
            ) {
                self.state.withLock { $0.marks += 1 }
                return { asksPeers in self.state.withLock { !$0.isBehind && !(asksPeers && $0.isPeerBehind) } }
            }
        }

        var sums: [Reading] {
            state.withLock { $0.stored + $0.logged }.filter { $0.series == sum }.sorted { $0.time < $1.time }
        }

        private func retract(_ retraction: Retraction) -> Bool {
            state.withLock { $0.retractions.append(retraction) }
            return state.withLock { $0.hasOwner }
        }

        private func erase(_ choice: ReadingChoice) {
            state.withLock { state in
                state.stored.removeAll {
                    $0.series == choice.series && choice.keys?.contains(.init(time: $0.time, value: $0.value)) != false
                }
            }
        }

        private func read(_ series: Series, from: Instant, limit: Int) throws -> [HistoryPoint] {
            try state.withLock { state in
                state.readFailures -= 1
                guard state.readFailures < 0 else { throw StoreError(.unavailable, "away") }
                let all = (state.stored + state.logged + (state.marks > 1 ? state.underWay : [])).filter {
                    $0.series == series
                }
                guard !all.isEmpty else { throw StoreError(.unknownSeries, "unknown") }
                return all.filter { $0.time >= from }.sorted { $0.time < $1.time }.prefix(limit).map {
                    HistoryPoint(time: $0.time, value: $0.value, score: 0, result: .normal)
                }
            }
        }
    }

    static let sum = series("sum")
    static let late = LateRows(live: [sum: time(1)...time(9)])
    static let names = names(adding: "a", "b")

    static func names(adding operands: String...) -> NameCatalogue {
        let formula = Formula(.sum, of: operands.map { series($0).metric })
        return NameCatalogue().applying([NameEntry(sum.device, .formula(sum.metric), formula?.text ?? "")])
    }

    static func series(_ metric: String) -> Series {
        Series(device: DeviceID(unchecked: "tank"), metric: Metric(unchecked: metric))
    }

    static func time(_ second: Int64) -> Instant { Instant(microseconds: second * 1_000_000) }

    static func readings(
        _ metric: String, _ seconds: some Sequence<Int64>, offset: Int64 = 0, value: ((Int64) -> Int64)? = nil
    ) -> [Reading] {
        seconds.map {
            Reading(
                series: series(metric), time: time($0).advanced(byMicroseconds: offset),
                value: Double(value?($0) ?? (metric == "sum" ? 2 : 1)))
        }
    }

    @Test(arguments: [(39, false, true), (40, false, false), (1, true, false)])
    func aRefusedReadingIsOfferedAgainOrReported(refusals: Int, isStopping: Bool, isLogged: Bool) async {
        let bench = Bench { ($0.refusals, $0.isStopping) = (refusals, isStopping) }
        var queue = DerivedQueue.Unlogged()
        queue.live = Self.readings("sum", 1...2).map { ($0, .learning) }
        queue.lost = [Self.series("crowded")]
        await bench.deriver.log(queue)
        #expect(bench.logged.count == (isLogged ? 2 : 0))
        let lost = isLogged ? ["crowded"] : ["sum", "crowded"]
        #expect(bench.reasons == lost.map { "\($0) was not derived, because the node's log had no room" })
    }

    @Test func lateOperandsAreJoinedInSpiteOfPassingFaults() async {
        let bench = Bench { ($0.refusals, $0.readFailures, $0.isPeerBehind) = (39, 39, true) }
        await bench.join.derive(Self.late, [:])
        #expect(bench.logged == Self.readings("sum", 1...9) && bench.reasons == [])
    }

    enum Fault: CaseIterable { case fullLog, storeAway, storeBehind, noPartners, stop }

    @Test(arguments: Fault.allCases) func aLastingFaultIsReported(fault: Fault) async {
        let bench = Bench {
            switch fault {
            case .fullLog: $0.refusals = .max
            case .storeAway: $0.readFailures = .max
            case .storeBehind: $0.isBehind = true
            case .noPartners: $0.stored = Self.readings("a", 1...9)
            case .stop: $0.isStopping = true
            }
        }
        let undone = await bench.join.derive(Self.late, [:])
        #expect(undone == (fault == .fullLog || fault == .noPartners ? LateRows() : Self.late))
        #expect(bench.logged == [])
        #expect(bench.reasons.map { $0.hasSuffix(fault == .fullLog ? "no room" : "in time") } == [true])
    }

    @Test(arguments: [false, true]) func onlyHistoryGivesHistory(isHistory: Bool) async {
        let bench = Bench { _ in }
        await bench.join.derive(isHistory ? LateRows(history: Self.late.live) : Self.late, [:])
        let hasLoggedHistory = bench.state.withLock { $0.hasLoggedHistory }
        #expect(bench.logged.count == 9 && hasLoggedHistory == isHistory)
    }

    /// The owner has derived the last rows itself, at the times of the operand that lags.
    @Test(arguments: [-300, 300] as [Int64]) func lateOperandsNeedNoEqualTimes(offset: Int64) async {
        let bench = Bench {
            $0.stored = Self.readings("a", 1...1_700, offset: offset) { $0 } + Self.readings("b", 1...1_700) { $0 }
            $0.stored += Self.readings("sum", 1_690...1_700) { 2 * $0 }
        }
        await bench.join.derive(LateRows(live: [Self.sum: Self.time(600)...Self.time(1_695)]), [:])
        #expect(bench.logged == Self.readings("sum", 600..<1_690, offset: max(0, offset)) { 2 * $0 })
        #expect(bench.reasons == [])
    }

    /// A change that is older than its operand's newest reading comes as a single late row.
    @Test(arguments: [false, true]) func aLateChangeReplacesTheRowsThatItOutdates(isNewest: Bool) async {
        let bench = Bench {
            $0.stored = Self.readings("a", 590...630) + Self.readings("sum", 590...630)
            $0.stored +=
                Self.readings("b", stride(from: 60, through: 600, by: 60)) + Self.readings("b", [610]) { _ in 8 }
            if !isNewest { $0.stored += Self.readings("b", [620]) }
        }
        let span = [Self.sum: Self.time(610)...Self.time(isNewest ? 630 : 610)]
        for _ in 0..<2 { await bench.join.derive(isNewest ? LateRows(outdated: span) : LateRows(live: span), [:]) }
        let right = Self.readings("sum", 590...630) { $0 >= 610 && (isNewest || $0 < 620) ? 9 : 2 }
        #expect(bench.sums == right)
        #expect(bench.reasons.map { $0.hasPrefix("sum was derived anew") } == [true])
    }

    @Test func theResultsOfAFormerFormulaStay() async {
        let former = Self.readings("sum", 1...9) { _ in 0 }
        let bench = Bench { $0.stored += former }
        await bench.join.derive(LateRows(live: [Self.sum: Self.time(3)...Self.time(5)]), [:])
        #expect(Set(bench.sums).isSuperset(of: former))
    }

    @Test func waitingRowsOutlastACrash() async throws {
        let folder = try TemporaryFolder()
        func start() async -> LateBook { await LateBookTests().start(in: folder.path) }
        let crashed = await start()
        await crashed.add(Self.late)
        _ = await crashed.take()
        await crashed.add(LateRows(outdated: [Self.sum: Self.time(9)...Self.time(9)]))
        let (book, bench) = (await start(), Bench { _ in })
        await book.finish(leaving: bench.join.derive(book.take(), [:]))
        #expect(bench.logged == Self.readings("sum", 1...9) && bench.reasons == [])
        #expect(await start().take() == LateRows())
    }

    @Test func whatTheOwnerHasDerivedIsNotRepeated() async {
        let bench = Bench {
            $0.stored += Self.readings("sum", 1...3)
            $0.underWay = Self.readings("sum", 4...8)
        }
        await bench.join.derive(Self.late, [:])
        #expect(bench.logged == Self.readings("sum", [9]))
    }

    /// The new owner's state ends at second 6, and its first reading is that of second 9.
    @Test(arguments: [(0, 0), (0, 3), (0, 7), (300, 0), (300, 7)]) func aReadingThatASeamLacksIsDerivedOrShown(
        offset: Int64, lost: Int64
    ) async {
        let bench = Bench {
            $0.stored = Self.readings("a", 1...9, offset: -offset) + Self.readings("b", 1...9)
            $0.stored += Self.readings("sum", (1...9).filter { $0 != lost })
        }
        await bench.join.derive(
            LateRows(), [Self.sum: DerivedSeam(last: Self.time(6), first: Self.time(9), interval: 0)])
        let isDerived = lost == 7
        #expect(bench.logged == Self.readings("sum", isDerived ? [7] : []))
        #expect(bench.reasons.map { $0.hasPrefix("sum lacks") } == (isDerived || lost == 0 ? [] : [true]))
    }

    static func scoring(on store: MemoryStore = MemoryStore()) -> Scoring {
        let system = ClusterActorSystem(node: "n0", incarnation: 1)
        return system.start(Peers.Role.scoring) {
            Scoring(
                store: store, clock: SystemClock(), inactiveAfter: .seconds(60), logger: Logger(label: "test"),
                actorSystem: system)
        }
    }

    @Test func aRowGoesOnInASlotThatWarmsUp() async throws {
        let scoring = Self.scoring()
        let slot = Slot(of: Self.sum.device)
        let calls = ["a", "b"].map { metric in
            var call = ScoreCall(origin: LogID(high: 1, low: 1), writer: WriterID(1), number: CallNumber(1))
            let series = call.add(series: [Self.series(metric)])
            call.append(
                slot: slot, series: series, time: Self.time(1), value: 1, receivedAt: Self.time(1), position: .start)
            return call
        }
        let derived = try await scoring.whenLocal { owner in
            owner.use(Self.names)
            for event in [SlotCore.Event.owned(from: nil), .warmed([], [])] { _ = owner.handle(event, in: slot) }
            _ = try await owner.score(calls[0])
            let rows = owner.slots[Int(slot.number)].takeChanged(atMost: 1)
            owner.slots[Int(slot.number)] = SlotCore(slot: slot)
            _ = owner.handle(.owned(from: nil), in: slot)
            // The actor runs this task once the call waits.
            let node = Task {
                for effect in owner.handle(.warmed(rows, []), in: slot) { owner.perform(effect) }
                owner.waits.wake()
                for await _ in owner.deriving.orders.stream { break }
                let taken = owner.deriving.queue.takeUnlogged()
                Deriving.finish(taken, on: owner)
                return taken.live.map(\.reading)
            }
            _ = try await owner.score(calls[1])
            #expect(owner.deriving.queue.doneCount == 1, "the answer waits for the log")
            node.cancel()
            return await node.value
        }
        #expect(derived == Self.readings("sum", [1]))
    }
}
