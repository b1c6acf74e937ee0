import Telemetry
import Testing

@testable import Store
@testable import StoreKit

/// Which series get their outlines precomputed, and when.
@Suite struct OutlineQueueTests {
    private static func at(_ seconds: Int64) -> Moment { Moment(microseconds: seconds * 1_000_000) }

    /// All work that is due at a time, ending with nil if the round is complete.
    private static func round(_ queue: inout OutlineQueue, at seconds: Int64) -> [OutlineQueue.Next?] {
        var found: [OutlineQueue.Next?] = []
        repeat { found.append(queue.next(now: at(seconds))) } while found.last != .later && found.last != .some(nil)
        return found
    }

    @Test func aSeriesIsDueAfterManyReadingsAndOnce() {
        var queue = OutlineQueue()
        for _ in 0..<9 { queue.note([1: 1_000, 2: 1], late: [], now: Self.at(0)) }
        let tooFew = queue.beginRound()
        queue.note([1: 1_000], late: [], now: Self.at(0))
        queue.note([1: 50_000], late: [], now: Self.at(0))
        let enough = queue.beginRound()
        let again = queue.beginRound()
        #expect(!tooFew && enough && !again, "one is at it at a time")
        let first = queue.next(now: Self.at(0))
        #expect(first == .series(1))
        queue.putBack(1)
        let rest = Self.round(&queue, at: 0)
        #expect(rest == [.series(1), nil])
        queue.note([1: 9_999], late: [], now: Self.at(0))
        let anew = queue.beginRound()
        #expect(!anew, "it is counted anew")
    }

    @Test func holesOfOneDayShareATransaction() {
        #expect(
            OutlineMaker.gaps(in: 0..<400, between: (0..<400).filter { $0 % 6 != 0 }) == [
                0..<139, 144..<283, 288..<397,
            ])
        #expect(OutlineMaker.gaps(in: 0..<400, between: Array(1..<200)) == [0..<1, 200..<344, 344..<400])
    }

    @Test func whileOldReadingsComeItWaits() {
        var queue = OutlineQueue()
        queue.note([1: 20_000, 2: 20_000], late: [1], now: Self.at(10))
        let begun = queue.beginRound()
        #expect(begun)
        let early = Self.round(&queue, at: 12)
        #expect(early == [.series(2), .later])
        queue.note([1: 5], late: [1], now: Self.at(12))
        let later = Self.round(&queue, at: 14)
        #expect(later == [.later])
        let quiet = Self.round(&queue, at: 15)
        #expect(quiet == [.series(1), nil])
    }

    @Test func aLongImportIsOutlinedWhileItRuns() {
        var queue = OutlineQueue()
        queue.note([1: PostgresLimits.outlinedAtLatest - 1], late: [1], now: Self.at(10))
        let early = Self.round(&queue, at: 10)
        queue.note([1: 1], late: [1], now: Self.at(10))
        let due = Self.round(&queue, at: 10)
        #expect(early == [.later] && due == [.series(1), nil])
    }
}
