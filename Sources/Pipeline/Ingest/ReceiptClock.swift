package import Platform
import Ports
import Synchronization
package import Telemetry

/// Receipt times of readings that came without one: by the wall clock, strictly increasing on this node.
///
/// They follow a clock that is set back by more than a few seconds. Otherwise they would stand still until it had caught up.
package final class ReceiptClock: Sendable {
    private let last: Atomic<Int64>
    private let clock: SystemClock

    package init(clock: SystemClock) {
        self.clock = clock
        last = Atomic(Instant.epoch.microseconds)
    }

    package func next() -> Instant {
        var seen = last.load(ordering: .relaxed)
        while true {
            // Read the clock last, or a thread that was held up would take its delay for a step.
            let now = clock.instant.microseconds
            let next = seen - now > ReadingAge.aheadMin ? now : max(now, seen + 1)
            let (exchanged, original) = last.weakCompareExchange(expected: seen, desired: next, ordering: .relaxed)
            if exchanged { return Instant(microseconds: next) }
            seen = original
        }
    }
}
