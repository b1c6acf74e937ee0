import Core
import Telemetry
import Testing

struct TrainingPatienceTests {
    /// Waits for first models, one after the other, that take these milliseconds each.
    private func wait(for models: [Int64]) -> (missed: Int, milliseconds: Int64) {
        var (patience, now, missed) = (TrainingPatience(), Moment(microseconds: 0), 0)
        for length in models {
            let (begin, ready) = (now, now.advanced(byMicroseconds: length * 1_000))
            now = min(ready, patience.deadline(begin))
            if now < ready { missed += 1 }
            patience.noteWait(since: begin, now)
        }
        return (missed, now.microseconds / 1_000)
    }

    @Test func aDiskThatIsSlowNowAndThenCostsNoModel() {
        let quick = [Int64](repeating: 200, count: 100)
        #expect(wait(for: [900, 900, 900] + quick + [2_000] + quick + [2_000]).missed == 0)
    }

    @Test func aStoreThatHangsDelaysScoringLittleLongerThanAUsualWait() {
        let (missed, milliseconds) = wait(for: Array(repeating: 60_000, count: 100))
        #expect(missed == 100 && milliseconds <= 30_000)
    }
}
