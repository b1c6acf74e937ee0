import Formats
import Telemetry
import Testing

@testable import Modbus

/// Single faults and odd devices on a simulated line. Register N of unit U holds 100 × U + N.
struct MatchingTests {
    /// Reads two registers of each unit every second for two minutes, and expects no wrong value.
    /// - Parameter changes: Whether the thousands of each value change with each read.
    /// - Returns: The number of readings of each register.
    private func counts(_ line: SimulatedLine, units: [Int] = [1], addresses: [Int] = [1, 9], changes: Bool = false)
        throws -> [Int]
    {
        var readsCount = 0
        if changes {
            line.word = { [unowned line] unit, table, address in
                guard table == .holding || !line.ignoresBadAddresses else { return nil }
                readsCount += 1
                return UInt16(readsCount % 59 * 1_000 + 100 * unit + address)
            }
        }
        let rows = units.flatMap { unit in
            addresses.map { "\(line.way.address),1s,d\(unit),\(unit),v\(100 * unit + $0),holding:\($0)" }
        }
        let link = try links((["address,every,device_id,unit_id,type,register"] + rows).joined(separator: "\n"))[0]
        var (reader, samples) = (SimulatedReader(link, on: line), [Sample]())
        while line.time < 120_000_000 {
            if let round = reader.step(wallClock: { Instant(microseconds: line.time) }) {
                samples += round.values(of: link.units[round.unit]).samples
            }
        }
        #expect(samples.allSatisfy { $0.series.metric.text == "v\(Int($0.value) % (changes ? 1_000 : .max))" })
        return link.units.flatMap(\.values).map { value in samples.count { $0.series.metric == value.metric } }
    }

    @Test(arguments: [1_300_000, 3_300_000, 4_500_000, 9_100_000] as [Int64], [false, true])
    func aSlowAnswerPassesForNoOther(delay: Int64, isWholeUnit: Bool) throws {
        let line = SimulatedLine(.converter)
        line.answerTime = 400_000
        line.fate = { [unowned line] in
            line.time > 10_000_000 && $0.unit == 1 && (isWholeUnit || $0.span.contains(1))
                ? .overtaken(delay) : .answered
        }
        let counts = try counts(line, units: [1, 2])
        #expect(counts.dropFirst(isWholeUnit ? 2 : 1).allSatisfy { $0 >= 10 }, "\(counts)")
    }

    /// The backlog holds a read of register 5, a marker, and more such reads.
    @Test func aFormerReadersMarkerProvesNothing() throws {
        let line = SimulatedLine(.converter)
        line.answerTime = 400_000
        line.connect()
        for function in [3, 2, 3, 3, 3, 3, 3] as [UInt8] { _ = line.send([0, 0, 0, 0, 0, 6, 1, function, 0, 5, 0, 1]) }
        #expect(try counts(line, addresses: [1])[0] >= 90)
    }

    /// The unit ignores markers. A stray answer hides that the gateway falls one behind.
    @Test func aTrialBringsOutAKeptAnswer() throws {
        let line = SimulatedLine(.converter)
        var count = 0
        line.ignoresBadAddresses = true
        line.fate = { [unowned line] request in
            count += 1
            guard count == 3 else { return .answered }
            line.addForeignRead(request, at: line.time)
            return .kept
        }
        #expect(try counts(line, changes: true).allSatisfy { $0 >= 90 })
    }

    @Test(arguments: SimulatedLine.Way.allCases) func echoesRepeatsAndStrayBytesCostLittle(way: SimulatedLine.Way)
        throws
    {
        let line = SimulatedLine(way)
        (line.echoes, line.hasStrayBytes, line.pieceMax) = (true, true, 1)
        line.fate = { _ in .repeated }
        #expect(try counts(line, addresses: [1])[0] >= 110)
    }

    @Test(arguments: [5, 10, 11] as [UInt8]) func anAnswerBehindAnExceptionPassesForNoOther(code: UInt8) throws {
        let line = SimulatedLine(.converter)
        var hasFailed = false
        line.givingUpCode = code
        line.fate = { [unowned line] _ in
            line.time > 10_000_000 && !exchange(&hasFailed, with: true) ? .givenUp(2_500_000) : .answered
        }
        #expect(try counts(line).allSatisfy { $0 >= 110 })
    }

    @Test(arguments: 1...8) func aVoteForgetsItsRepliesWhenTheNodeStandsStill(pause: Int) throws {
        let line = SimulatedLine(.tcp)
        var count = 0
        line.oversleep = {
            count += 1
            return count == pause ? 60_000_000 : 0
        }
        line.word = { [unowned line] _, _, _ in UInt16(30_000 + line.time / 20_000) }
        let wire = Wire(try links(map(#""register":"holding:0""#))[0], through: line)
        let answer = wire.ask(Request(unit: 1, table: .holding, span: 0..<1))
        let present = UInt16(30_000 + line.time / 20_000)
        #expect((present - 10...present).contains { answer == .words([$0]) }, "\(answer)")
    }

    @Test func anEchoIsNoAnswerAboutCoils() {
        var framing = Framing(isRTU: true, transaction: 0)
        let echo = framing.bytes(of: Request(unit: 1, table: .coil, span: 768..<792))
        let frames = framing.frames(adding: echo + sealed([1, 1, 3, 7, 8, 9]))
        #expect(frames.map(\.reply.content) == [.data([7, 8, 9])])
    }

    @Test func aHealthyUnitGetsOneRequestForEachValue() throws {
        let line = SimulatedLine(.tcp)
        #expect(try counts(line) == [120, 120] && line.requestsCount < 270)
    }

    @Test(arguments: SimulatedLine.Way.allCases) func aLostAnswerCostsChangingValuesLittle(way: SimulatedLine.Way)
        throws
    {
        let line = SimulatedLine(way)
        var count = 0
        line.fate = { _ in
            count += 1
            return count % 50 == 25 ? .lost : .answered
        }
        let counts = try counts(line, addresses: [1, 2, 3], changes: true)
        #expect(counts[0] >= 104)
    }

    @Test(arguments: [0, 500_000] as [Int64]) func closedConnectionsCostChangingValuesLittle(idleMax: Int64) throws {
        let line = SimulatedLine(.tcp)
        var last: Int64 = 0
        line.fate = { [unowned line] _ in
            line.time - exchange(&last, with: line.time) >= idleMax && line.requestsCount > 1 ? .hungUp : .answered
        }
        let counts = try counts(line, changes: true)
        #expect(counts.allSatisfy { $0 >= 104 }, "\(counts)")
    }

    @Test func aUnitThatIgnoresMarkersIsRead() throws {
        let line = SimulatedLine(.serial)
        line.fate = { $0.table == .holding ? .answered : .lost }
        #expect(try counts(line).allSatisfy { $0 >= 110 })
    }

    @Test(arguments: [[1], [1, 2, 3]]) func aUnitThatNeedsAPauseIsRead(addresses: [Int]) throws {
        let line = SimulatedLine(.tcp)
        var last: Int64 = -1_000_000
        line.fate = { [unowned line] _ in line.time - exchange(&last, with: line.time) < 400_000 ? .lost : .answered }
        #expect(try counts(line, addresses: addresses)[0] >= 80)
    }

    @Test func aUnitThatTakesOneRequestOnAConnectionIsRead() throws {
        let line = SimulatedLine(.tcp)
        line.fate = { [unowned line] _ in line.requestsCount > 1 ? .hungUp : .answered }
        #expect(try counts(line).allSatisfy { $0 >= 100 })
    }

    @Test(arguments: [[1], [1, 2]]) func onlyALoneUnitMayAnswerAsUnitZero(units: [Int]) throws {
        let line = SimulatedLine(.tcp)
        line.unitInAnswers = 0
        #expect(try counts(line, units: units)[0] == (units.count == 1 ? 120 : 0))
    }

    @Test(arguments: [false, true]) func anyBytesAreSafe(isRTU: Bool) {
        var (random, framing) = (SeededGenerator(seed: 1), Framing(isRTU: isRTU, transaction: 0))
        for index in 0..<500 {
            let request = Request(unit: 1, table: Register.Table.allCases[index % 4], span: 0..<9)
            _ = framing.bytes(of: request)
            let bytes = (0..<index % 30).map { _ in [0, 0, 0, 1, 3, 4, 131][random.draw(below: 7)] as UInt8 }
            for frame in framing.frames(adding: bytes) { _ = frame.reply.answer(to: request) }
        }
    }

    /// A link moves if its holder is mute and another node's trial works. On one and the same way, the two exclude each other.
    @Test(arguments: [SimulatedLine.Way.tcp, .rtuOverTCP], [[], [1], [1, 2]])
    func aLinkIsMuteAndFailsItsTrialOnlyIfNoUnitAnswers(way: SimulatedLine.Way, dead: [Int]) throws {
        let line = SimulatedLine(way)
        let rows = [1, 2].map { "\n\(way.address),d\($0),\($0),v,holding:1" }
        let link = try links("address,device_id,unit_id,type,register" + rows.joined())[0]
        var reader = SimulatedReader(link, on: line)
        for silent in [dead, []] {
            line.fate = { silent.contains($0.unit) ? .lost : .answered }
            let end = line.time + 40_000_000
            while line.time < end { _ = reader.step(wallClock: { Instant(microseconds: line.time) }) }
            #expect(reader.wire.isMute == (silent.count == 2))
            #expect(LinkTrial.works(link, through: line) == (silent.count < 2))
        }
    }
}
