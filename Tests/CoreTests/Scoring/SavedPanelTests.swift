import Core
import Detection
import Ports
import Telemetry
import Testing

/// The saved state of the series that carries its device's panel.
struct SavedPanelTests {
    /// The sections of limits, states, trend and context, which are all that 0.3 knows.
    private static let releasedMarks: [UInt8] = [0xFC, 0xFA, 0xF9, 0xF8]
    private static let diaryMark: UInt8 = 0xF5

    private func carrier(hasLimit: Bool) throws -> (state: SeriesState, row: LatestRow) {
        var bench = DevicePanelTests.Bench()
        let limit = AlarmLimit(id: "l", metric: Metric(unchecked: "*"), low: nil, high: 1_000)
        bench.core.models.limits = LimitIndex(hasLimit ? [limit] : [])
        bench.open()
        _ = bench.live(1..<1_500)
        let found = bench.core.core.series?.first { $0.value.panel?.watch != nil }
        let (series, state) = try #require(found)
        return (state, state.row(of: series))
    }

    /// Divides the bytes as 0.3 does, which takes all behind its sections for the panel.
    private func parts(of bytes: [UInt8]) -> (head: [UInt8], panel: [UInt8]) {
        let rhythm = 3 + Int(bytes[1]) + Int(bytes[2]) << 8
        let head = Array(bytes.prefix(rhythm + 2 + Int(bytes[rhythm + 1])))
        var rest = Array(bytes.dropFirst(head.count))
        for mark in Self.releasedMarks where rest.first == mark {
            rest.removeFirst(3 + Int(rest[1]) + Int(rest[2]) << 8)
        }
        return (head, rest)
    }

    private func state(_ bytes: [UInt8], in row: LatestRow) -> SeriesState {
        SeriesState(
            LatestRow(
                series: row.series, time: row.time, value: row.value, verdict: row.verdict, lastHeard: row.lastHeard,
                usualInterval: row.usualInterval, state: bytes))
    }

    @Test(arguments: [false, true]) func theLastReleaseFindsThePanelAndThisOneAll(hasLimit: Bool) throws {
        let (own, row) = try carrier(hasLimit: hasLimit)
        let panel = parts(of: row.state).panel
        #expect(panel.first == UInt8(DevicePanelTests.metrics.count), "a panel begins with its count of metrics")
        let read = SeriesState(row)
        #expect(read.panel?.watch != nil && read.detector.encoded() == own.detector.encoded())
        #expect(read.row(of: row.series).state == row.state)
    }

    @Test func aStateWithTheDiaryJustBeforeThePanelOpens() throws {
        let (own, row) = try carrier(hasLimit: false)
        let (head, panel) = parts(of: row.state)
        let diary = own.detector.encodedApart().diary
        let section = [Self.diaryMark, UInt8(diary.count & 0xFF), UInt8(diary.count >> 8)] + diary
        let read = state(head + section + panel, in: row)
        #expect(read.panel?.watch != nil && read.detector.encoded() == own.detector.encoded())
    }
}
