import Formats
import Telemetry
import Testing
import starling

extension ReplayBatches {
    init(
        of readings: [HistoryReading],
        series: [Series?] = [Series(device: DeviceID(unchecked: "d"), metric: Metric(unchecked: "t"))],
        pace: Pace = .unpaced
    ) throws {
        var sorter = ReadingSorter()
        try sorter.add(readings)
        self.init(try sorter.finish(), series: series, pace: pace)
    }
}

@Suite struct ReplaySendingTests {
    private let start = Moment(microseconds: 0)
    private let later = Moment(microseconds: 2_000_000)

    private func batches(seconds: [Int], pace: ReplayBatches.Pace = .unpaced) throws -> [ReplayBatches.Batch] {
        let readings = seconds.map {
            HistoryReading(time: Instant(microseconds: Int64($0) * 1_000_000), value: 1, series: 0)
        }
        var batches = try ReplayBatches(of: readings, pace: pace)
        var all: [ReplayBatches.Batch] = []
        while let batch = try batches.next() { all.append(batch) }
        return all
    }

    private func sender(_ batches: [ReplayBatches.Batch], givesUp: Bool = true) -> ReplaySender {
        var core = ReplaySender(
            readingsCount: batches.map(\.readingsCount).reduce(0, +),
            rotation: ServerRotation(serversCount: 1, home: 0, backoff: .usual, seed: 1), start: start, givesUp: givesUp
        )
        core.load(batches[0])
        return core
    }

    @Test(arguments: [1, 70, 1000, 5000]) func spilledRunsMergeOldestFirstAndKeepTies(runCount: Int) throws {
        var generator = SeededGenerator(seed: 1)
        let readings = (0..<1000).map {
            HistoryReading(time: Instant(microseconds: Int64(generator.draw(below: 300))), value: 0, series: $0)
        }
        var sorter = ReadingSorter(runCount: runCount)
        for reading in readings { try sorter.add([reading]) }
        var sorted = try sorter.finish()
        var merged: [HistoryReading] = []
        while let reading = sorted.first {
            merged.append(reading)
            try sorted.removeFirst()
        }
        #expect(merged == readings.sorted { ($0.time, $0.series) < ($1.time, $1.series) })
    }

    @Test func aDevicesReadingsOfOneTimeShareAMessage() throws {
        let time = try #require(Instant(rfc3339: "2024-11-20T16:07:08.012345Z"))
        let series = ["t", "", "p"].map { name in
            Metric(name).map { Series(device: DeviceID(unchecked: "d"), metric: $0) }
        }
        var batches = try ReplayBatches(
            of: (0..<3).map { HistoryReading(time: time, value: Double($0), series: $0) }, series: series)
        let body = String(decoding: try batches.next()?.body ?? [], as: UTF8.self)
        let metrics = #"[{"type":"t","value":0.0},{"type":"p","value":2.0}]"#
        #expect(body == #"{"device_id":"d","timestamp":"\#(time)","metrics":\#(metrics)}\#n"#)
    }

    @Test func aPaceSetsWhenEachRowIsSent() throws {
        let even = try batches(seconds: [60, 60, 180, 600], pace: .interval(microseconds: 500_000))
        #expect(even.map(\.dueMicroseconds) == [0, 500_000, 1_000_000] && even[0].readingsCount == 2)
        let fast = try batches(seconds: [60, 180, 600], pace: .speed(60))
        #expect(fast.map(\.dueMicroseconds) == [0, 2_000_000, 9_000_000])
        var core = sender([fast[1]])
        #expect(core.step(now: start) == .wait(until: later))
    }

    @Test func sendsInOrderOneRequestAtATimeAndRepeatsWhatHadNoAnswer() throws {
        let max = ReplayBatches.readingsCountMax
        let all = try batches(seconds: Array(0..<(max + 3)))
        var core = sender(all)
        #expect(core.step(now: start) == .send(server: 0, body: all[0].body, readings: max))
        core.answered(PostReply(.again(reason: "503", retryAfterMicroseconds: 2_000_000), status: 503), now: start)
        #expect(core.step(now: start) == .wait(until: later))
        #expect(core.step(now: later) == .send(server: 0, body: all[0].body, readings: max))
        core.answered(PostReply(.answered(accepted: max, rejected: 0, reason: nil), status: 202), now: later)
        #expect(core.step(now: later) == .needBatch)
        core.load(all[1])
        #expect(core.step(now: later) == .send(server: 0, body: all[1].body, readings: 3))
        core.answered(PostReply(.answered(accepted: 2, rejected: 1, reason: "late"), status: 202), now: later)
        #expect(core.step(now: later) == .needBatch)
        #expect(core.counts.accepted == max + 2 && core.counts.rejected == 1 && core.counts.buffered == 0)
    }

    @Test func messagesBeyondARateLimitAreSentAgain() throws {
        var core = sender(try batches(seconds: [1, 2, 3, 4]))
        _ = core.step(now: start)
        let retry = RetryPoint(index: 2, rejectedBefore: 1, afterSeconds: 2)
        core.answered(
            PostReply(.answered(accepted: 1, rejected: 3, reason: nil), status: 202, retry: retry), now: start)
        let rest = try batches(seconds: [3, 4])[0].body
        #expect(core.step(now: start) == .wait(until: later))
        #expect(core.step(now: later) == .send(server: 0, body: rest, readings: 2))
        #expect(core.counts.accepted == 1 && core.counts.rejected == 1 && core.counts.buffered == 2)
    }

    @Test(arguments: [(401, 0), (nil, 0), (503, 601)] as [(Int?, Int64)], [true, false])
    func onlyAnImportGivesUp(answer: (status: Int?, seconds: Int64), isImport: Bool) throws {
        var core = sender(try batches(seconds: [1]), givesUp: isImport)
        let now = Moment(microseconds: answer.seconds * 1_000_000)
        _ = core.step(now: start)
        core.answered(PostReply(.again(reason: "r", retryAfterMicroseconds: nil), status: answer.status), now: now)
        let step = core.step(now: now)
        #expect((step == .giveUp(reason: "r")) == isImport)
    }
}
