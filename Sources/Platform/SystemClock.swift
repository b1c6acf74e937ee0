import CKernel
import Glibc
package import Telemetry

/// Reads the clocks of this machine.
package struct SystemClock: Sendable {
    package init() {}

    /// Monotonic time, for deadlines.
    package var moment: Moment { Moment(microseconds: Self.read(CLOCK_MONOTONIC)) }

    /// Monotonic time that includes suspension. Leases use it, because they expire elsewhere while this machine sleeps.
    package var continuousMoment: Moment { Moment(microseconds: Self.read(CLOCK_BOOTTIME)) }

    /// Wall-clock time, for receipt times and for display.
    package var instant: Instant { Instant(microseconds: Self.read(CLOCK_REALTIME)) }

    /// Whether the kernel says that a time service keeps the wall clock right. False if it may not be asked.
    package var isSynchronised: Bool {
        var status = timex()
        let state = adjtimex(&status)
        return state >= 0 && state != TIME_ERROR
    }

    private static func read(_ clock: clockid_t) -> Int64 {
        var time = timespec()
        clock_gettime(clock, &time)
        return Int64(time.tv_sec) * 1_000_000 + Int64(time.tv_nsec) / 1_000
    }
}
