import HTTPServer
import NIOCore
import Testing

/// How long a refused request waits for its answer. Times are in milliseconds.
@Suite struct RefusalPaceTests {
    private var pace = RefusalPace()

    private mutating func pauses(at times: [Int64]) -> [Int64] {
        times.map { pace.pause(at: .uptimeNanoseconds(0) + .seconds(100) + .milliseconds($0)).nanoseconds / 1_000_000 }
    }

    @Test mutating func aFewClientsWaitHalfASecond() { #expect(pauses(at: [0, 10, 20]) == [500, 500, 500]) }

    @Test mutating func aCrowdIsSpreadOverTwoSecondsAndThenForgotten() {
        let crowd = pauses(at: Array(repeating: 0, count: 2_000))
        #expect(crowd.prefix(3) == [500, 502, 504] && crowd.max() == 2_000)
        #expect(pauses(at: [1_600]) == [500])
    }
}
