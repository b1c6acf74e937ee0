import Node
import Pipeline
import Ports
import Telemetry
import Testing

/// Bounded tracking and logging of devices whose readings are rejected.
@Suite struct RejectionBookTests {
    private struct Bench {
        var book = RejectionBook()
        var now: Int64 = 0

        var instant: Instant { Instant(microseconds: 1_795_359_845_000_000 + now) }

        mutating func note(_ device: String?, readings: Int = 1, from sender: String = "10.0.0.1") -> [RejectionBook
            .Line]
        {
            let rejection = Rejection(
                device: device.map { DeviceID(unchecked: $0) }, readings: readings, field: "timestamp",
                reason: "is late at \(now)")
            return book.note([rejection], from: sender, at: instant, Moment(microseconds: now))
        }

        func devices(_ device: String? = nil, limit: Int = .max) -> [RejectedDevice] {
            book.devices(device.map { DeviceID(unchecked: $0) }, limit: limit, at: instant)
        }
    }

    private static func readings(_ lines: [RejectionBook.Line]) -> [UInt64] {
        lines.map { if case .device(let row) = $0 { row.readings } else { 0 } }
    }

    /// The first rejection is logged immediately, and later ones are summed in one line per minute.
    @Test func aDeviceHasALineAMinute() {
        var bench = Bench()
        #expect(Self.readings(bench.note("a")) == [1])
        for _ in 0..<59 {
            bench.now += 1_000_000
            #expect(bench.note("a", readings: 2) == [])
        }
        bench.now += 1_000_000
        #expect(Self.readings(bench.note("a")) == [119])
        #expect(bench.devices("a").map(\.readings) == [120])
        #expect(bench.devices("a").first?.reason == "is late at 60000000")
    }

    @Test func manyDevicesHaveFewLines() {
        var bench = Bench()
        var lines: [RejectionBook.Line] = []
        for index in 0..<500 { lines += bench.note("device-\(index)") }
        #expect(lines.count == RejectionBook.linesMax + 1 && lines.last == .more)
        bench.now += RejectionBook.linePeriod
        #expect(Self.readings(bench.note("device-499")) == [2], "what no line told of yet is in the next")
    }

    @Test func memoryIsBoundedAndTheLastStay() {
        var bench = Bench()
        for index in 0..<5_000 {
            bench.now += 1
            _ = bench.note("device-\(index)")
        }
        let kept = bench.devices()
        #expect(kept.count <= RejectionBook.devicesMax && kept.count >= RejectionBook.devicesMax / 2)
        #expect(kept.first?.device?.text == "device-4999" && bench.devices(limit: 3).count == 3)
        #expect(zip(kept, kept.dropFirst()).allSatisfy { $0.last > $1.last })
    }

    @Test func whatNamesNoDeviceIsKnownByItsSender() {
        var bench = Bench()
        _ = bench.note(nil, from: "10.0.0.1")
        _ = bench.note(nil, from: "10.0.0.2")
        _ = bench.note(nil, from: "10.0.0.1")
        #expect(Set(bench.devices().map { "\($0.sender) \($0.readings)" }) == ["10.0.0.1 2", "10.0.0.2 1"])
    }

    @Test func whatIsOverOrDeletedIsForgotten() {
        var bench = Bench()
        _ = bench.note("a")
        _ = bench.note("b")
        bench.book.forget(DeviceID(unchecked: "a"))
        #expect(bench.devices().map(\.device?.text) == ["b"] && bench.devices("a") == [])
        bench.now += RejectionBook.keptFor + 1
        #expect(bench.devices() == [] && bench.devices("b") == [])
    }

    @Test func nodesTellOneStory() {
        func row(_ device: String?, _ readings: UInt64, at time: Int64, from sender: String) -> RejectedDevice {
            let time = Instant(microseconds: time)
            return RejectedDevice(
                device: device.map { DeviceID(unchecked: $0) }, readings: readings, first: time, last: time, field: "f",
                reason: "at \(time.microseconds)", sender: sender)
        }
        let all = RejectedDevices(
            [[row("a", 1, at: 5, from: "x"), row(nil, 1, at: 1, from: "x")], [row("a", 2, at: 3, from: "y")], []],
            missing: ["n3"], limit: 10)
        #expect(all.devices.map(\.readings) == [3, 1])
        #expect(
            all.devices[0].first.microseconds == 3 && all.devices[0].reason == "at 5" && all.devices[0].sender == "x")
    }

    @Test func reasonsAreCountedApartAndTheGravestDescribesTheDevice() throws {
        var book = RejectionBook()
        let (device, day) = (DeviceID(unchecked: "d"), RejectionBook.keptFor)
        func note(_ outcome: Rejection.Outcome, _ reason: String, at time: Int64) -> Int {
            let rejection = Rejection(outcome, 2, of: device, field: "f", reason: reason, sample: "x")
            return book.note([rejection], from: "mqtt", at: Instant(microseconds: time), Moment(microseconds: time))
                .count
        }
        #expect(
            [note(.dropped, "rule", at: 0), note(.unread, "text", at: 1), note(.dropped, "rule", at: day)] == [0, 1, 0])
        let rows = book.devices(nil, limit: 9, at: Instant(microseconds: day))
        #expect(rows.map(\.reason) == ["text"] && rows[0].reasons.map(\.values) == [2, 4] && rows[0].readings == 0)
        #expect(book.devices(device, limit: 1, at: Instant(microseconds: day + 5)).map(\.isOnlyDropped) == [true])
        var writer = ByteWriter()
        try ReasonsReply(devices: rows).encode(into: &writer)
        #expect(
            try ByteReader.read(all: writer.withUnsafeBytes { Array($0) }, ReasonsReply.init(decoding:)).devices == rows
        )
    }
}
