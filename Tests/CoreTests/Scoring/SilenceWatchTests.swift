import Core
import Telemetry
import Testing

/// How long an owner must observe a device before it reports a silence. Times are in seconds.
struct SilenceWatchTests {
    private static func moment(_ seconds: Double) -> Moment { Moment(microseconds: Int64(seconds * 1_000_000)) }

    /// Checks every half second, including at the end time.
    private static func look(_ watch: inout SilenceWatch, _ from: Double, _ to: Double) {
        for step in 0...Int((to - from) * 2) {
            let now = moment(from + Double(step) / 2)
            if watch.look(now) { watch.wait(until: nil, now) }
        }
    }

    /// Arguments: last reading, silence threshold, expected detection time. Observation starts at 100.
    @Test(arguments: [
        // The device has reported since observation started.
        (110.0, 10.0, 120.0), (110, 300, 410),
        // No reading since then: earlier time does not count, and the device gets a minute to reconnect.
        (100, 10, 170), (0, 10, 170), (99, 15, 175), (-1_000_000, 10, 170),
    ])
    func aDeviceHasItsTimeSinceItWasHeardAndSinceListeningBegan(heard: Double, after: Double, silent: Double) {
        var watch = SilenceWatch()
        watch.begin(Self.moment(100))
        let silentAt = watch.silentAt(
            heardAt: Self.moment(heard), silentAfter: Self.moment(after).microseconds)
        #expect(silentAt == Self.moment(silent))
    }

    @Test func aStandstillDoesNotCount() {
        for (pause, isStandstill) in [(2.9, false), (3, false), (3.1, true), (600, true)] {
            var watch = SilenceWatch()
            watch.begin(Self.moment(0))
            Self.look(&watch, 0.5, 59)
            let woken = Self.moment(59 + pause)
            let isDue = watch.look(woken)
            let silentAt = watch.silentAt(heardAt: Self.moment(0), silentAfter: 10_000_000)
            #expect(silentAt == (isStandstill ? woken.advanced(byMicroseconds: 11_000_000) : Self.moment(70)))
            #expect(isDue == (pause < 3.1 && pause > 1), "after \(pause) s")
        }
    }

    @Test func devicesAreGoneThroughWhenOneMayBeSilentAndEveryMinute() {
        var watch = SilenceWatch()
        watch.begin(Self.moment(0))
        var looks: [Double] = []
        for step in 1...480 {
            let now = Self.moment(Double(step) / 2)
            guard watch.look(now) else { continue }
            looks.append(Double(step) / 2)
            // One device is due at 63. It reports in time and is then due at 135.
            watch.wait(until: step < 126 ? Self.moment(63) : Self.moment(135), now)
            if step >= 270 { watch.wait(until: nil, now) }
        }
        #expect(looks == [60, 63, 123, 135, 195])
    }

    @Test func whatDidNotFitIsAskedForAgainAtOnce() {
        var watch = SilenceWatch()
        watch.begin(Self.moment(0))
        Self.look(&watch, 0, 10)
        watch.wait(until: Self.moment(10), Self.moment(10))
        let isDue = watch.look(Self.moment(10.5))
        #expect(isDue)
    }

    @Test func aWatchThatNeverBeganBeginsWithTheFirstLook() {
        var watch = SilenceWatch()
        let isDue = watch.look(Self.moment(1_000))
        #expect(!isDue)
        let silentAt = watch.silentAt(heardAt: Moment(microseconds: .min), silentAfter: 10_000_000)
        #expect(silentAt == Self.moment(1_070))
    }
}
