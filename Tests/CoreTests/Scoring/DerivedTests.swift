import Core
import Depth
import Detection
import Ports
import Telemetry
import Testing

@Suite(.tags(.seeded))
struct DerivedTests {
    /// An owner that adds the metrics `a` and `b`, with its log and its store.
    struct Bench {
        var owner = SlotBench("n0")
        var queue = DerivedQueue()
        var leading = LeadingOperands()
        var log: [ReadingBatch] = []
        var stored: [Reading: Verdict] = [:]
        var names: NameCatalogue
        private var position = LogPosition.start

        init(operands: [String] = ["a", "b"]) throws {
            let sum = try #require(Formula(.sum, of: operands.map { series($0).metric }))
            let entry = NameEntry(SlotBench.device, .formula(series("sum").metric), sum.text)
            names = NameCatalogue().applying([entry])
            let model = try #require(owner.models.model(for: SlotBench.metric))
            for name in ["a", "b", "c", "sum"] { owner.models.activate(model, for: series(name).metric) }
            owner.open()
        }

        mutating func takeCall() -> ScoreCall {
            var call = ScoreCall(origin: SlotBench.origin, writer: WriterID(1), number: CallNumber(position.readings))
            for batch in exchange(&log, with: []) {
                let first = call.add(series: batch.series)
                for index in 0..<batch.count {
                    call.append(
                        slot: SlotBench.slot, series: first + batch.seriesIndices[index], time: batch.times[index],
                        value: batch.values[index], receivedAt: batch.receivedAt, position: position + index)
                }
                position = position + batch.count
            }
            return call
        }

        @discardableResult mutating func score(_ call: ScoreCall) -> ScoreAnswer {
            let woven = WovenCall(call, names, stored: StoredOperands(), leading: &leading) { [owner] in
                owner.core.series?[$0]
            }
            let effects = woven.call.parts.flatMap { owner.handle(.score(.init(1), woven.call, $0)) }
            var verdicts = VerdictBatch()
            for verdict in SlotBench.verdicts(effects) { verdicts.append(verdict) }
            let moved = SlotBench.moved(effects).map { [SlotMove(SlotBench.slot, to: $0)] } ?? []
            let answer = queue.settle(woven, ScoreAnswer(verdicts: verdicts, moved: moved))
            for index in 0..<answer.verdicts.count { stored[call[index]] = answer.verdicts[index] }
            return answer
        }

        mutating func logDerived() {
            let taken = queue.takeUnlogged()
            for (reading, verdict) in taken.live { stored[reading] = verdict }
            queue.finish(taken)
        }

        mutating func drain() {
            score(takeCall())
            logDerived()
        }
    }

    enum Sender: CaseIterable { case wholeRows, oneByOne, oneByOneWithOneTime, rareOperand }

    static func series(_ metric: String) -> Series {
        Series(device: SlotBench.device, metric: Metric(unchecked: metric))
    }

    /// Three metrics follow one load every half hour, until `a` leaves the others.
    private static func requests(of sender: Sender, rows: Int, _ random: inout SeededGenerator) -> [ReadingBatch] {
        var requests: [ReadingBatch] = []
        for row in 1...rows {
            let (start, load) = (Instant(microseconds: Int64(row) * 1_800_000_000), 20 + 4 * random.drawUnit())
            var readings: [Reading] = []
            for name in ["a", "b", "c"] where sender != .rareOperand || name != "b" || row % 3 == 1 {
                let offset = sender == .oneByOne ? Int64(random.drawUnit() * 1e6) : 0
                let fault: Double = name == "a" && row > 140 ? 30 : 0
                let value = load + fault + random.drawUnit() / 10
                readings.append(
                    Reading(series: series(name), time: start.advanced(byMicroseconds: offset), value: value))
            }
            let isSplit = sender == .oneByOne || sender == .oneByOneWithOneTime
            for (number, part) in (isSplit ? readings.map { [$0] } : [readings]).enumerated() {
                let receivedAt = start.advanced(byMicroseconds: Int64(number + 1) * 1_000_000)
                requests.append(ReadingBatch(receivedAt: receivedAt, readings: part))
            }
        }
        return requests
    }

    /// Load decides how many requests share a call, and when the log takes the derived readings.
    @Test(arguments: Sender.allCases) func loadChangesNoLiveReadingOrVerdict(sender: Sender) throws {
        for seed in Depth.seeds(quick: 1, deep: 50) {
            var random = SeededGenerator(seed: seed)
            var (idle, busy) = try (Bench(), Bench())
            for request in Self.requests(of: sender, rows: 150, &random) {
                idle.log.append(request)
                idle.drain()
                busy.log.append(request)
                if random.drawUnit() < 0.1 { busy.score(busy.takeCall()) }
                if random.drawUnit() < 0.1 { busy.logDerived() }
            }
            busy.drain()
            let sums = idle.stored.filter { $0.key.series == Self.series("sum") }.map(\.value.result)
            #expect(sums.count > 130 && sums.contains(.anomaly), "seed \(seed)")
            let differences = idle.stored.count { busy.stored[$0.key] != $0.value }
            #expect([differences, busy.stored.count] == [0, idle.stored.count], "seed \(seed)")
            #expect(busy.queue.doneCount == busy.queue.addedCount)
        }
    }

    /// Sends each reading in a message of its own, with the number of its row as its value. A row takes two seconds.
    /// - Parameter restart: The row before which the owner loses all that it does not save.
    /// - Returns: The sums of each row.
    func sums(rows: Int, apart: Int64 = 10_000, restart: Int? = nil, names: (Int) -> [String]) throws -> [[Double]] {
        var bench = try Bench()
        for row in 0..<rows {
            if row == restart { bench.leading = LeadingOperands() }
            let start = Instant(microseconds: Int64(row + 1) * 2_000_000)
            for (place, name) in zip(Int64(0)..., names(row)) {
                let time = start.advanced(byMicroseconds: place * apart)
                let reading = Reading(series: Self.series(name), time: time, value: Double(row))
                let receivedAt = start.advanced(byMicroseconds: place * 10_000)
                bench.log.append(ReadingBatch(receivedAt: receivedAt, readings: [reading]))
            }
            bench.drain()
        }
        var sums = [[Double]](repeating: [], count: rows)
        for reading in bench.stored.keys where reading.series == Self.series("sum") {
            sums[Int(reading.time.microseconds / 2_000_000) - 1].append(reading.value)
        }
        return sums
    }

    @Test(arguments: [1..<200, 20..<45], [0, 10_000] as [Int64])
    func aLongPauseAddsNoReadings(pause: Range<Int>, apart: Int64) throws {
        let sums = try sums(rows: pause.upperBound + 40, apart: apart) {
            pause.contains($0) ? [] : $0 % 3 == 0 ? ["b", "a"] : ["a", "b"]
        }
        #expect(sums.indices.filter { !pause.contains($0) && sums[$0] != [Double(2 * $0)] } == [])
    }

    @Test(arguments: [[0], [0, 3, 6, 9], [0, 1, 2, 3, 4, 5, 6, 7], [0, 1, 5, 7, 8]])
    func anOperandThatIsRareOrSentOnChangeHolds(sent: [Int]) throws {
        let pause = 48..<72
        let sums = try sums(rows: 120) { pause.contains($0) ? [] : sent.contains($0 % 12) ? ["a", "b"] : ["a"] }
        for row in 24..<120 where !pause.contains(row) {
            let held = try #require((0...row).last { sent.contains($0 % 12) })
            #expect(sums[row].contains(Double(row + held)), "row \(row)")
        }
    }

    /// Sends each reading in a message of its own, with its second as its value.
    func send(_ name: String, _ seconds: some Sequence<Int64>, offset: Int64 = 0, to bench: inout Bench) {
        for second in seconds {
            let time = Instant(microseconds: second * 1_000_000 + offset)
            let reading = Reading(series: Self.series(name), time: time, value: Double(second))
            bench.log.append(ReadingBatch(receivedAt: time, readings: [reading]))
        }
        bench.drain()
    }

    func sums(in bench: Bench) -> [Int64] {
        bench.stored.keys.filter { $0.series == Self.series("sum") }.map { Int64($0.value) }.sorted()
    }

    @Test(arguments: [0, 10_000, -10_000] as [Int64]) func anOperandThatLagsFindsItsOwnRows(offset: Int64) throws {
        var bench = try Bench()
        let seconds: [Int64] = [120, 180, 240, 300, 360, 420, 430]
        // With one reading, it could otherwise be a set-point.
        bench.names = bench.names.applying([NameEntry(SlotBench.device, .holdsFor(Self.series("b").metric), "1m")])
        for name in ["a", "b"] { send(name, [60], to: &bench) }
        send("a", seconds, to: &bench)
        send("b", seconds, offset: offset, to: &bench)
        #expect(sums(in: bench) == [120] + seconds.map { 2 * $0 })
        #expect(bench.queue.takeLate() == LateRows())
    }

    @Test func theStoreJoinsWhatTheOwnerCannotKeep() throws {
        var bench = try Bench()
        for name in ["a", "b"] { send(name, 1...1_030, to: &bench) }
        #expect(sums(in: bench) == (7...1_030).map { (second: Int64) in 2 * second })
        let span = Instant(microseconds: 1_000_000)...Instant(microseconds: 6_000_000)
        #expect(bench.queue.takeLate() == LateRows(live: [Self.series("sum"): span]))
    }

    @Test func aLateChangeOfAHeldOperandLeavesASign() throws {
        var bench = try Bench()
        send("b", stride(from: 60, through: 1_200, by: 60), to: &bench)
        send("a", 1_200...1_220, to: &bench)
        send("b", [1_210], to: &bench)
        let span = Instant(microseconds: 1_210_000_000)...Instant(microseconds: 1_220_000_000)
        #expect(bench.queue.takeLate().outdated == [Self.series("sum"): span])
    }

    private func benchWithRows() throws -> Bench {
        var (bench, random) = (try Bench(), SeededGenerator(seed: 1))
        bench.log = Self.requests(of: .wholeRows, rows: 5, &random)
        return bench
    }

    @Test func aRetryChangesNoVerdict() throws {
        var (plain, troubled) = try (benchWithRows(), benchWithRows())
        plain.drain()
        let call = troubled.takeCall()
        for _ in 0..<2 {
            troubled.score(call)
            troubled.drain()
            #expect(troubled.stored == plain.stored)
        }
    }

    @Test func aSlotThatHasMovedDerivesNothing() throws {
        var bench = try benchWithRows()
        _ = bench.owner.pull(by: Owner(name: "n1", incarnation: 1))
        let answer = bench.score(bench.takeCall())
        #expect(answer.moved.count == 1 && bench.stored.isEmpty && !bench.queue.hasUnlogged)
    }

    @Test func anAnswerWaitsForTheLogButNotForLong() throws {
        var bench = try benchWithRows()
        bench.score(bench.takeCall())
        func holds(since: Int64, at second: Int64) -> Bool {
            bench.queue.holdsAnswer(
                through: 5, since: Moment(microseconds: since * 1_000_000),
                now: Moment(microseconds: second * 1_000_000))
        }
        let held = [holds(since: 0, at: 0), holds(since: 0, at: 1), holds(since: 2, at: 2), holds(since: 40, at: 40)]
        #expect(held == [true, false, false, true])
        bench.logDerived()
        #expect(!holds(since: 40, at: 40))
    }

    @Test func aNewOwnerNotesOneSeam() throws {
        var (old, new) = try (benchWithRows(), Bench())
        let requests = old.log
        old.log.removeLast(3)
        old.drain()
        new.owner.core = SlotCore(slot: SlotBench.slot)
        new.owner.open(old.owner.core.takeChanged(atMost: 10))
        var covered: [[Int]] = []
        for request in requests[3...] {
            new.log = [request]
            new.drain()
            covered += new.queue.takeSeams().values.map { seam in
                requests.indices.filter { seam.gap?.contains(requests[$0].times[0]) == true }
            }
        }
        #expect(covered == [[2]])
    }

    @Test(arguments: [1, 1_000]) func partnersAreFoundInASeriesOfAnyDensity(step: Int64) throws {
        var bench = try Bench()
        let times = (1...50).map { Instant(microseconds: $0 * step) }
        bench.log = [
            ReadingBatch(
                receivedAt: .epoch, readings: times.map { Reading(series: Self.series("b"), time: $0, value: 0) })
        ]
        var call = bench.takeCall()
        call.markAsHistory(0)
        var (stored, count) = (StoredOperands(for: call, bench.names), 0)
        while let next = stored.next {
            count += next.limit
            stored.take(
                (next.from.microseconds...).prefix(next.limit).map {
                    HistoryPoint(time: Instant(microseconds: $0), value: Double($0), score: 0, result: .normal)
                })
        }
        let woven = WovenCall(call, bench.names, stored: stored, leading: &bench.leading) { _ in nil }
        #expect(woven.call.values.filter { $0 > 0 } == times.map { Double($0.microseconds) })
        #expect(count < 1_000)
    }

    /// Each request has one reading, and two requests share each time. Only the second needs the model.
    @Test func aCallWaitsForAFirstModelBetweenRequestsWithOneTime() throws {
        var bench = try Bench()
        bench.log = (1...600).map { (number: Int64) in
            let name = Self.series(number % 2 == 0 ? "fresh" : "c")
            let reading = Reading(
                series: name, time: Instant(microseconds: (number + 1) / 2 * 60_000_000), value: Double(number % 7))
            return ReadingBatch(receivedAt: reading.time.advanced(byMicroseconds: number), readings: [reading])
        }
        let call = bench.takeCall()
        var (models, count) = (bench.owner.models, 0)
        _ = bench.owner.core.scoreIfOpen(
            call, call.parts[0], now: Moment(microseconds: 0), models: &models, awaitsModels: true
        ) { _ in count += 1 }
        #expect(count == 2 * 256 + 1)
    }
}
