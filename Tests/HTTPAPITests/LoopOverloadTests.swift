import HTTPAPI
import HTTPServer
import NIOCore
import Testing

/// When an event loop refuses readings that have waited in their sockets. Times are in milliseconds.
@Suite struct LoopOverloadTests {
    private var overload = LoopOverload()

    /// - Returns: The times at which a request was refused.
    private mutating func refusals(at times: some Sequence<Int64>, waited: Int64, among requests: Int = 500) -> [Int64]
    {
        times.filter {
            overload.refuses(
                waited: .milliseconds(waited), among: requests, at: .uptimeNanoseconds(0) + .milliseconds($0))
        }
    }

    @Test mutating func aLastingDelayIsRefusedAndThenEveryLongWait() {
        #expect(refusals(at: 0...301, waited: 80) == [300, 301])
        #expect(refusals(at: 302...900, waited: 20).isEmpty)
        #expect(refusals(at: [901], waited: 80) == [901])
        #expect(refusals(at: 2_901...3_000, waited: 80).isEmpty, "the overload is over")
    }

    @Test mutating func theBacklogOfAFrozenProcessIsAccepted() {
        #expect(refusals(at: 0...100, waited: 80).isEmpty)
        #expect(refusals(at: 60_000...60_200, waited: 60_000).isEmpty)
    }

    @Test mutating func aSlowMachineWithFewClientsRefusesNothing() {
        #expect(refusals(at: 0...5_000, waited: 900, among: 10).isEmpty)
    }
}
