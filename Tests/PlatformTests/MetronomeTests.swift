import Platform
import Testing

@Suite struct MetronomeTests {
    @Test func pausesThatBeginApartEndTogether() {
        let ends = [3_000, 40_000, 110_000].map { Metronome.end(ofPause: 1_000_000, from: 5_000_000 + $0) }
        #expect(ends == [6_000_000, 6_000_000, 6_000_000])
    }

    @Test(arguments: [1_000, 33_333, 50_000, 100_000, 200_000, 250_000, 2_000_000] as [Int64])
    func aPauseKeepsAtLeastHalfItsLength(period: Int64) {
        for start in stride(from: Int64(0), to: 1_000_000, by: 997) {
            let length = Metronome.end(ofPause: period, from: start) - start
            #expect(abs(length - period) <= min(period / 2, 125_000))
        }
    }

    @Test(arguments: [100_000, 250_000, 1_000_000, 2_000_000] as [Int64])
    func aRestEndsWithTheNextWholeSecond(period: Int64) {
        for start in stride(from: Int64(0), to: 1_000_000, by: 997) {
            let (awake, resting) = (
                Metronome.end(ofPause: period, from: start), Metronome.end(ofRest: period, from: start, beat: 1_000_000)
            )
            #expect(resting.isMultiple(of: 1_000_000) && (0..<1_000_000).contains(resting - awake))
        }
    }

    @Test func aShortPauseEndsWhileALongOneWaits() async {
        let long = Task { await Metronome.pause(for: .seconds(86_400)) }
        for _ in 0..<3 { #expect(await Metronome.pause(for: .milliseconds(1))) }
        long.cancel()
        #expect(await long.value == false)
    }

    @Test func aCancelledTaskDoesNotPause() async {
        let task = Task {
            withUnsafeCurrentTask { $0?.cancel() }
            return await Metronome.pause(for: .seconds(86_400))
        }
        #expect(await task.value == false)
    }
}
