import MQTTCore
import Simulation
import Telemetry
import Testing

/// Two filters match the topic, and the broker has no subscription identifiers.
struct BurstTests {
    private var bench = SessionBench(["a/+", "+/b"])

    init() { bench.connect() }

    private func doubled(_ values: some Sequence<String>) -> [String] { values.flatMap { [$0, $0] } }

    @Test(arguments: [
        ["9", "4", "9"], ["0", "1", "0", "1", "0", "1"], Array(repeating: "1", count: 20),
        (0..<100).map { "\($0 / 10)" } + ["9", "4", "9"], (0..<10).map { "\($0)" } + (20..<120).map { "\($0 / 2)" },
    ])
    mutating func aBacklogWithoutCopiesIsWhole(backlog: [String]) {
        bench.take(backlog)
        #expect(bench.payloads == backlog)
        #expect(bench.session.repeatedCount == 0 && bench.presumedCopies.filter { $0.value != 0 } == [:])
    }

    @Test mutating func aBacklogOfEqualValuesCountsOnceIfTheBrokerHasAlwaysSentCopies() {
        let values = (1...8).map(String.init) + Array(repeating: "0", count: 20)
        bench.take(doubled(values))
        #expect(bench.payloads == values)
        #expect(bench.presumedCopies == ["a/b": values.count])
    }

    @Test(arguments: [([], ["1", "1"]), (["0", "2"], ["0", "2", "1", "1"]), (["0", "0"], ["0", "1"])])
    mutating func anEqualMessageAfterAFullLogIsACopyOnlyIfTheBrokerHasSentSome(before: [String], read: [String]) {
        bench.take(before)
        bench.wait(seconds: 1)
        bench.receive(Wire.publish(MQTTMessage("c/d", []), bench.version))
        bench.handle(.ingested(.later(seconds: 5, reason: "full")))
        bench.receive("1", id: nil)
        bench.wait(seconds: 6)
        for _ in 0..<2 { bench.handle(.ingested(.done)) }
        bench.take(["1"])
        #expect(bench.payloads.filter { !$0.isEmpty } == read)
    }

    @Test(arguments: [false, true]) mutating func copiesCountOnceAgainSoonAfterOneWasLost(isConstant: Bool) {
        bench.take(["0", "0", "lost"])
        let values = (1...20).map { isConstant ? "1" : "\($0)" }
        for value in values {
            bench.wait(seconds: 1)
            bench.take([value, value])
        }
        #expect(bench.payloads == ["0", "lost"] + doubled(values.prefix(8)) + values.dropFirst(8))
    }

    @Test mutating func aCopyThatTheLastReaderLeftProvesNothing() {
        bench.take(["0"] + doubled(["1", "2"]))
        #expect(bench.payloads == ["0", "1", "2"])
    }

    @Test mutating func aRefusedFilterBringsNoCopies() {
        for (request, code) in zip(bench.requests, [1, 0x87] as [UInt8]) {
            bench.receive(Wire.suback(request.id, code, bench.version))
        }
        bench.take(["1", "1"])
        #expect(bench.payloads == ["1", "1"])
    }
}
