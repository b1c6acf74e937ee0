import Core
import Detection
import Ports
import Telemetry

/// A device with three metrics reports every ten seconds to an owner that saves seldom.
struct SparingOwner {
    static let all = ["temperature", "b", "c"].map { Series(device: SlotBench.device, metric: Metric(unchecked: $0)) }

    var bench = SlotBench("a")
    var rows: [Series: LatestRow] = [:]
    var stored: [Series: [HistoryPoint]] = [:]
    /// The rounds after which a row was saved, and the number of those in which the store heard of the device.
    var saves: [Int] = []
    var heardCount = 0
    /// The silences that readings have ended since the slot was opened.
    var ends: [SilenceEnd] = []
    /// Those that the store has without an end.
    var silences: [Silence] = []
    var round = 0
    var random = SeededGenerator(seed: 3)
    /// What the last metric reports instead of a measurement.
    var word: Double?

    init(imports: Bool = false) {
        bench.open()
        if imports { send(10, lag: 2 * ReadingBatch.historyAge) }
        if imports { round += Int(2 * ReadingBatch.historyAge / 10_000_000) }
        send(imports ? 100 : 400)
        saves = []
    }

    var wall: Instant { Instant(microseconds: 1_790_000_000_000_000 + Int64(round) * 10_000_000) }

    var saved: SavedRows {
        var saved = SavedRows()
        saved.rows = Self.all.compactMap { rows[$0] }
        for row in saved.rows { saved.later[row.series] = stored[row.series]?.filter { $0.time > row.time } }
        for silence in silences { saved.silentSince[silence.series] = silence.start }
        return saved
    }

    /// - Returns: The verdicts.
    @discardableResult
    mutating func send(_ rounds: Int, lag: Int64 = 300_000, adding rise: Double = 0) -> [Verdict] {
        (0..<rounds).flatMap { _ in
            (round, bench.now) = (round + 1, bench.now.advanced(byMicroseconds: 10_000_000))
            var call = ScoreCall(origin: SlotBench.origin, writer: WriterID(1), number: CallNumber(UInt64(round)))
            for series in Self.all {
                call.append(
                    slot: SlotBench.slot, series: call.add(series: [series]), time: wall,
                    value: (series == Self.all.last ? word : nil) ?? 20 + 4 * random.drawUnit() + rise,
                    receivedAt: wall.advanced(byMicroseconds: lag),
                    position: LogPosition(UInt64(3 * round)) + call.count)
                if lag > ReadingBatch.historyAge { call.markAsHistory(call.count - 1) }
            }
            let effects = bench.handle(.score(.init(UInt64(round)), call, call.parts[0]))
            for case .silenceEnded(let end) in effects { ends.append(end) }
            let verdicts = SlotBench.verdicts(effects)
            for (index, verdict) in verdicts.enumerated() {
                stored[Self.all[index], default: []].append(
                    HistoryPoint(
                        time: wall, value: call.values[index], score: verdict.score, result: verdict.result))
            }
            flush()
            return verdicts
        }
    }

    mutating func flush() {
        let waiting = StateReplay.takeWaiting(in: &bench.core, now: bench.now)
        let taken = bench.core.takeChanged(atMost: .max, of: waiting.due)
        for row in taken { rows[row.series] = row }
        if !taken.isEmpty { saves.append(round) }
        if !waiting.heard.isEmpty || taken.contains(where: \.isHeard) { heardCount += 1 }
    }

    func replayed(_ saved: SavedRows? = nil) -> [LatestRow] {
        StateReplay.rows(of: saved ?? self.saved, bench.models, at: wall) { _ in [] }
    }

    /// The owner that takes over after a crash.
    func successor(_ saved: SavedRows? = nil) -> Self {
        var next = self
        next.ends = []
        next.bench.core = SlotCore(slot: SlotBench.slot)
        next.bench.open(replayed(saved))
        return next
    }

    var newest: Instant? { bench.core.series?[Self.all[0]]?.time }
}
