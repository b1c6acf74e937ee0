import Formats
import Ports
import Telemetry
import Testing

@testable import Modbus

/// How many of 120 polls give a reading, for two lone registers that change with each read.
struct YieldTests {
    private struct Yield {
        var health: LinkHealth
        /// The times of each register's readings.
        var times: [[Int64]] = [[], []]
        var signs: [Rejection] = []

        var count: Int { times.map(\.count).min() ?? 0 }
        /// The longest time between two readings, in seconds.
        var gap: Double { Double(times.flatMap { zip($0.dropFirst(), $0).map(-) }.max() ?? 0) / 1e6 }
    }

    /// Register N counts up from 4,000 × N.
    /// - Parameter leaps: Whether register 1 leaps with each read.
    private func line(_ way: SimulatedLine.Way, ignoresMarkers: Bool = false, leaps: Bool = false) -> SimulatedLine {
        let line = SimulatedLine(way)
        var counts: [Int: Int] = [:]
        (line.ignoresBadAddresses, line.answerTime) = (ignoresMarkers, 10_000)
        line.word = { _, table, address in
            counts[address, default: 0] += leaps && address == 1 ? 1_501 : 1
            return table == .holding ? UInt16(4_000 * address + counts[address, default: 0] % 4_000) : nil
        }
        return line
    }

    private func addMaster(to line: SimulatedLine, asking span: Range<Int>, every: Int = 1_370_000) {
        for time in stride(from: Int64(300_000), to: 120_000_000, by: every) {
            line.addForeignRead(Request(unit: 1, table: .holding, span: span), at: time)
        }
    }

    private func read(_ line: SimulatedLine) throws -> Yield {
        let rows = [1, 9].map { "\n\(line.way.address),1s,d,v\($0),holding:\($0)" }
        let link = try links("address,every,device_id,type,register" + rows.joined())[0]
        var (reader, result) = (SimulatedReader(link, on: line), Yield(health: LinkHealth(link)))
        while line.time < 120_000_000 {
            guard let round = reader.step(wallClock: { Instant(microseconds: line.time) }) else { continue }
            let values = round.values(of: link.units[0])
            #expect(values.samples.allSatisfy { $0.series.metric.text == "v\(Int($0.value) / 4_000)" })
            for index in round.words.keys { result.times[index].append(line.time) }
            result.signs += values.unstored.entries
            result.health.note(round, hasReadings: !values.samples.isEmpty)
        }
        return result
    }

    @Test(arguments: [SimulatedLine.Way.tcp, .serial]) func aStartCostsNothing(way: SimulatedLine.Way) throws {
        let result = try read(line(way))
        #expect(result.count == 120 && result.signs.isEmpty)
    }

    @Test(arguments: [SimulatedLine.Way.tcp, .serial], [false, true])
    func aLostAnswerLeavesAShortGap(way: SimulatedLine.Way, ignoresMarkers: Bool) throws {
        let line = line(way, ignoresMarkers: ignoresMarkers)
        var count = 0
        line.fate = { _ in
            count += 1
            return count % 50 == 25 ? .lost : .answered
        }
        let result = try read(line)
        #expect(result.count >= (ignoresMarkers ? 95 : 110) && result.gap < 3.5 && !result.signs.isEmpty)
    }

    @Test(arguments: [0, 500_000] as [Int64]) func closedConnectionsCostLittle(idleMax: Int64) throws {
        let line = line(.tcp)
        var last: Int64 = 0
        line.fate = { [unowned line] _ in
            line.time - exchange(&last, with: line.time) >= idleMax && line.requestsCount > 1 ? .hungUp : .answered
        }
        let count = try read(line).count
        #expect(count >= 118)
    }

    @Test(arguments: [5..<6, 4..<8], [false, true])
    func aUnitWithASecondMasterIsRead(span: Range<Int>, ignoresMarkers: Bool) throws {
        for (way, every) in [(SimulatedLine.Way.serial, 1_370_000), (.rtuOverTCP, 7_130_000), (.converter, 530_000)] {
            let line = line(way, ignoresMarkers: ignoresMarkers)
            addMaster(to: line, asking: span, every: every)
            let result = try read(line)
            // An answer of the same length voids each round that it meets.
            let least = span.count > 1 ? 100 : ignoresMarkers ? 50 : 75
            #expect(result.count >= least && result.gap < 8, "\(way): \(result.count), \(result.gap)")
        }
    }

    @Test func aValueThatIsNeverCertainIsAnAlarmAndStarvesNoOther() throws {
        let line = line(.serial, leaps: true)
        addMaster(to: line, asking: 5..<6)
        let result = try read(line)
        #expect(result.times[1].count >= 6)
        #expect(result.health.troubles { _ in true }.first?.words.contains("holding:1 gets no certain answer") == true)
    }

    @Test(arguments: [false, true]) func aWaitAfterTheStartHasASign(leaps: Bool) throws {
        let result = try read(line(.tcp, ignoresMarkers: !leaps, leaps: leaps))
        #expect(result.count >= 110 && result.signs.first?.outcome == .unread)
    }

    @Test(arguments: [false, true]) func aValueThatLeapsIsReadAgainAfterALoss(ignoresMarkers: Bool) throws {
        let line = line(.tcp, ignoresMarkers: ignoresMarkers, leaps: true)
        line.fate = { [unowned line] _ in line.time / 1_000_000 == 30 ? .lost : .answered }
        let result = try read(line)
        #expect(result.count >= 95 && result.gap < (ignoresMarkers ? 16 : 8))
    }

    @Test func aLinkThatIsBehindSaysSo() throws {
        let line = line(.tcp)
        line.answerTime = 700_000
        let result = try read(line)
        let told = result.signs.reduce(0) { $0 + $1.readings } / 2
        #expect((117...120).contains(result.count + told))
    }
}
