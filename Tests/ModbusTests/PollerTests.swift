import Formats
import Ports
import Telemetry
import Testing

@testable import Modbus

/// A poller on a virtual clock. Each register holds its own address.
struct PollerTests {
    private struct Bench {
        let link: Link
        var poller: Poller
        var health: LinkHealth
        var now = Moment(microseconds: 0)
        var requests: [Request] = []
        var samples: [Sample] = []
        var unstored: [Rejection] = []
        /// Whether the next round gets one answer too many.
        var hasSurplus = false

        /// - Parameter rows: Of a sheet with these columns, and as many of the last as needed.
        init(_ rows: [String], every: String = "1s") throws {
            link = try links(
                (["address,every,device_id,unit_id,type,register,format,registers_max,gap_max"]
                    + rows.map { "tcp://h,\(every)," + $0 }).joined(separator: "\n"))[0]
            (poller, health) = (Poller(link, now: now), LinkHealth(link))
        }

        var time: Instant { Instant(microseconds: now.microseconds) }

        mutating func run(seconds: Int64, _ fault: (Request) -> Answer? = { _ in nil }) {
            (requests, samples, unstored) = ([], [], [])
            let end = now.advanced(byMicroseconds: seconds * 1_000_000)
            while now < end {
                switch poller.next(now) {
                case .wait(let until): now = min(until, end)
                case .finished(var round):
                    poller.close(&round, isSound: !exchange(&hasSurplus, with: false), now)
                    health.fault = poller.fault
                    let values = round.values(of: link.units[round.unit])
                    health.note(round, hasReadings: !values.samples.isEmpty)
                    (samples, unstored) = (samples + values.samples, unstored + values.unstored.entries)
                case .ask(let request):
                    let answer = fault(request) ?? .words(request.span.map(UInt16.init))
                    requests.append(request)
                    now = now.advanced(byMicroseconds: answer == .failed("late") ? link.timeout : 1_000)
                    poller.take(answer, now, at: time)
                }
            }
        }

        func count(_ metric: String) -> Int { samples.count { $0.series.metric.text == metric } }
        var isRight: Bool { samples.allSatisfy { $0.series.metric.text == "v\(Int($0.value))" } }
    }

    private func rows(_ addresses: some Sequence<Int>, unit: Int = 1, more: String = "") -> [String] {
        addresses.map { "d\(unit),\(unit),v\($0),holding:\($0),\(more)" }
    }

    @Test func neighboursAreReadTogether() throws {
        var bench = try Bench(rows((1...130).reversed()) + rows([132]) + ["d1,1,v131,input:131"])
        bench.run(seconds: 1)
        #expect(bench.requests.map(\.span) == [131..<132, 1..<126, 126..<131, 132..<133] && bench.isRight)
        bench = try Bench(rows([0, 3, 6], more: "u32,5,1"))
        bench.run(seconds: 1)
        #expect(bench.requests.map(\.span) == [0..<5, 6..<8])
    }

    @Test func oneRefusedAddressCostsOnlyItsValue() throws {
        var bench = try Bench(rows(1...50))
        bench.run(seconds: 1) { $0.span.contains(17) ? .refused("is refused") : nil }
        #expect(bench.samples.count == 49 && bench.isRight && bench.unstored.map(\.field) == ["v17"])
        #expect(bench.health.troubles { _ in true }.first?.words.hasSuffix("holding:17 is refused") == true)
        bench.run(seconds: 25)
        #expect(bench.count("v17") > 0 && bench.health.troubles { _ in true } == [])
        bench.run(seconds: 900)
        #expect(bench.requests.last?.span == 1..<51)
    }

    @Test(arguments: [[1, 2, 3, 4], [1, 2, 3, 4, 9]]) func anIgnoredAddressStarvesNoOther(addresses: [Int]) throws {
        var bench = try Bench(rows(addresses))
        let fault: (Request) -> Answer? = { $0.span.contains(2) ? .failed("late") : nil }
        bench.run(seconds: 1_200, fault)
        bench.run(seconds: 60, fault)
        #expect(addresses.map { bench.count("v\($0)") >= 57 } == addresses.map { $0 != 2 } && bench.isRight)
        #expect(bench.health.troubles { _ in true }.first?.words.contains("holding:2 fails while") == true)
    }

    @Test func aRetryReadsOnlyWhatIsMissing() throws {
        var bench = try Bench(rows([1, 9]), every: "1h")
        bench.run(seconds: 600) { $0.span.contains(9) ? .failed("busy") : nil }
        #expect(bench.count("v1") == 1)
        bench.run(seconds: 20)
        #expect(bench.samples.map(\.value) == [9])
    }

    @Test func theValuesOfAVoidRoundAreReadAgain() throws {
        var bench = try Bench(rows([1, 9]), every: "1h")
        bench.hasSurplus = true
        bench.run(seconds: 1)
        #expect(bench.samples == [])
        bench.run(seconds: 600)
        #expect(bench.samples.map(\.value).sorted() == [1, 9])
    }

    @Test func aDeviceThatTakesOneRequestInARowGivesAllItsValues() throws {
        var (bench, isBusy) = (try Bench(rows([1, 9])), true)
        bench.run(seconds: 60) { _ in
            isBusy.toggle()
            return isBusy ? .failed("busy") : nil
        }
        #expect(bench.count("v1") >= 10 && bench.count("v9") >= 10)
    }

    @Test(arguments: [1, 20]) func deadUnitsLeaveTheLinkToTheLiving(deadCount: Int) throws {
        var bench = try Bench((1...deadCount + 1).flatMap { rows([$0], unit: $0) })
        let fault: (Request) -> Answer? = { $0.unit > 1 ? .failed("late") : nil }
        bench.run(seconds: 30, fault)
        bench.run(seconds: 120, fault)
        #expect(bench.count("v1") >= 100 && bench.samples.count == bench.count("v1"))
        #expect(Set(bench.requests.map(\.unit)).count == deadCount + 1)
        bench.run(seconds: 20)
        #expect(Set(bench.samples.map(\.series.device)).count == deadCount + 1)
    }

    @Test func aLinkThatIsAwayGivesNoValueAndSaysWhy() throws {
        var bench = try Bench(rows([1]) + rows([2], unit: 2))
        let away: (Request) -> Answer? = { _ in .unconnected(LinkFault(reason: "is away")) }
        bench.run(seconds: 60, away)
        #expect(
            bench.samples == [] && bench.requests.count <= 60
                && Set(bench.unstored.map(\.device?.text)) == ["d1", "d2"])
        #expect(
            bench.health.troubles { _ in false }.first?.words.hasSuffix("never given a value. The cause: is away")
                == true)
        #expect(bench.health.troubles { _ in true } == [], "its silence tells it")
        bench.run(seconds: 3)
        #expect(bench.count("v1") >= 2 && bench.count("v2") >= 2)
        bench.run(seconds: 65, away)
        #expect(bench.health.earlySilences(at: bench.time).map(\.device.text) == ["d1", "d2"])
        bench.run(seconds: 30)
        bench.run(seconds: 65, away)
        #expect(bench.health.earlySilences(at: bench.time) == [], "their pauses tell it now")
    }
}
