import Core
import Ports
import Synchronization
import Telemetry
import Testing

@testable import Node

/// The formula `sum` of the device `tank` adds its `a` to the `b` of `pump`.
extension DeriverTests {
    private static let lent = Series(device: DeviceID(unchecked: "pump"), metric: Metric(unchecked: "b"))

    private static func joint(_ more: NameEntry...) throws -> NameCatalogue {
        let terms = [Formula.Term(series("a").metric), Formula.Term(lent.metric, of: lent.device)]
        let formula = try #require(Formula(.sum, terms: terms))
        #expect(Formula(formula.text) == formula)
        return NameCatalogue().applying([NameEntry(sum.device, .formula(sum.metric), formula.text)] + more)
    }

    private static func ofPump(_ seconds: some Sequence<Int64>, value: Double = 1) -> [Reading] {
        seconds.map { Reading(series: lent, time: time($0), value: value) }
    }

    private static func live(_ span: ClosedRange<Int64>) -> LateRows {
        LateRows(live: [sum: time(span.lowerBound)...time(span.upperBound)])
    }

    @Test func theOwnerOfEachOperandAsksForItsRowsAndKeepsThatFirst() throws {
        var call = ScoreCall(origin: LogID(high: 1, low: 1), writer: WriterID(1), number: CallNumber(1))
        let number = call.add(series: [Self.lent])
        for time in [Self.time(3), Self.time(5)] {
            call.append(
                slot: Slot(of: Self.lent.device), series: number, time: time, value: 1, receivedAt: time,
                position: .start)
        }
        var queue = DerivedQueue()
        queue.add(jointRowsOf: call, try Self.joint())
        let round = try #require(queue.lateRound(of: Self.lent.device))
        #expect(queue.takeLate() == Self.live(3...5) && !queue.mayAnswer(call, after: round))
        queue.finishLate()
        #expect(queue.mayAnswer(call, after: round))
    }

    @Test func aRowWaitsForADeviceThatLagsAndTakesNoStaleValue() async throws {
        let names = try Self.joint()
        let bench = Bench { $0.stored = Self.readings("a", 1...20) + Self.ofPump(1...10) }
        await bench.join { names }.derive(Self.live(1...20), [:])
        #expect(bench.logged == Self.readings("sum", 1...10) && bench.reasons == [])
        bench.state.withLock { $0.stored += Self.ofPump(11...20, value: 5) }
        await bench.join { names }.derive(Self.live(11...20), [:])
        #expect(bench.logged == Self.readings("sum", 1...20) { $0 <= 10 ? 2 : 6 } && bench.reasons == [])
    }

    @Test func aBacklogReplacesAlsoTheFirstResults() async throws {
        let names = try Self.joint()
        let bench = Bench {
            $0.stored = Self.readings("a", 1...9) + Self.ofPump(1...9, value: 5) + Self.readings("sum", 1...9)
        }
        await bench.join { names }.derive(Self.live(1...9), [:])
        #expect(bench.sums == Self.readings("sum", 1...9) { _ in 6 })
    }

    /// Both values swing, so their sum is always 200. The pump's come a microsecond later.
    @Test func afterAGapNoNewValueIsPairedWithAnOldOne() async throws {
        let (names, seconds) = (try Self.joint(), Array(stride(from: Int64(2), through: 120, by: 2)))
        let pump = seconds.filter { !(60..<70).contains($0) }.map {
            Reading(series: Self.lent, time: Self.time($0).advanced(byMicroseconds: 1), value: $0 % 4 == 0 ? 0 : 200)
        }
        let bench = Bench { $0.stored = Self.readings("a", seconds) { $0 % 4 == 0 ? 200 : 0 } + pump }
        await bench.join { names }.derive(Self.live(70...121), [:])
        #expect(bench.logged.map(\.value) == Array(repeating: 200, count: 26))
    }

    @Test func aSetPointHoldsUntilItsDeviceIsSilent() async throws {
        let names = try Self.joint(NameEntry(Self.lent.device, .holdsFor(Self.lent.metric), "change"))
        let other = Series(device: Self.lent.device, metric: Metric(unchecked: "flow"))
        let bench = Bench {
            $0.stored = Self.readings("a", 500...530) + Self.ofPump([1])
            $0.silences = [
                Silence(
                    series: other, start: Self.time(450), noticed: Self.time(511), end: nil, value: 0, usualInterval: 1)
            ]
        }
        await bench.join { names }.derive(Self.live(500...530), [:])
        #expect(bench.logged == Self.readings("sum", 500...510))
    }
}
