import Core
import Ports
import Telemetry
import Testing

/// Which states a flush of a large fleet may leave for later.
struct SavingTests {
    private struct Owner {
        var bench = SlotBench("a")
        var time = 0.0

        init() {
            bench.open()
            send(300)
            _ = flush()
        }

        mutating func send(_ count: Int, value: Double? = nil) {
            for _ in 0..<count {
                time += 1
                let usual = 21 + time.truncatingRemainder(dividingBy: 5)
                _ = bench.ask(SlotBench.series, time: time, receivedAt: time, value: value ?? usual)
            }
        }

        mutating func flush() -> [LatestRow] { bench.core.takeChanged(atMost: 10, maySkip: true) }
    }

    @Test func aBusySeriesIsSavedAtEveryFifthFlush() {
        var owner = Owner()
        let saved = (1...10).filter { _ in
            owner.send(2)
            return !owner.flush().isEmpty
        }
        #expect(saved == [5, 10])
    }

    @Test(arguments: [0, 1])
    func aSeriesThatSlowsDownIsSavedAtOnce(readings: Int) {
        var owner = Owner()
        owner.send(2)
        #expect(owner.flush().isEmpty)
        owner.send(readings)
        #expect(owner.flush().map(\.time) == [Instant(microseconds: Int64(owner.time) * 1_000_000)])
        #expect(owner.flush().isEmpty)
    }

    @Test func anAlarmAndANewSeriesAreSavedAtOnce() {
        var owner = Owner()
        owner.send(3, value: 500)
        #expect(owner.flush().map(\.verdict.result) == [.anomaly])
        let other = Series(device: SlotBench.device, metric: Metric(unchecked: "humidity"))
        for time in [1.0, 2, 3] { _ = owner.bench.ask(other, time: owner.time + time, receivedAt: owner.time + time) }
        #expect(owner.flush().map(\.series) == [other])
    }

    @Test func theLastFlushSkipsNothing() {
        var owner = Owner()
        owner.send(2)
        #expect(owner.flush().isEmpty)
        owner.send(2)
        #expect(owner.bench.core.takeChanged(atMost: 10).map(\.isHeard) == [true])
    }

    @Test func eachDeviceKeepsItsMetricsAsTheTableGrows() {
        var bench = SlotBench("a")
        bench.open()
        let devices = (0..<200).map { DeviceID(unchecked: "d\($0)") }
        let metrics = ["a", "b", "c"].map(Metric.init(unchecked:))
        for (count, metric) in metrics.enumerated() {
            for (index, device) in devices.enumerated() where index % 3 >= count {
                _ = bench.ask(Series(device: device, metric: metric), time: 1, receivedAt: 1)
            }
        }
        bench.handle(.forget(devices[1], at: Instant(microseconds: 2_000_000)))
        #expect(SlotStatus(of: &bench.core).devicesCount == devices.count - 1)
        for (index, device) in devices.enumerated() {
            #expect(bench.core.metrics(of: device) == (index == 1 ? [] : Array(metrics[...(index % 3)])))
        }
    }
}
