package import Platform
package import Ports
import Synchronization
package import Telemetry

/// Counts readings rejected before they reached the log, and tracks their devices.
package final class Rejected: Sendable {
    private let number = Atomic<UInt64>(0)
    private let book = Mutex(RejectionBook())
    private let clock: SystemClock

    package init(clock: SystemClock) {
        self.clock = clock
    }

    package func add(_ readings: Int) { number.add(UInt64(max(0, readings)), ordering: .relaxed) }
    package var count: UInt64 { number.load(ordering: .relaxed) }

    package func note(_ rejections: [Rejection], from sender: String) -> [RejectionBook.Line] {
        book.withLock { $0.note(rejections, from: sender, at: clock.instant, clock.moment) }
    }

    package func devices(_ device: DeviceID?, limit: Int) -> [RejectedDevice] {
        book.withLock { $0.devices(device, limit: limit, at: clock.instant) }
    }

    package func forget(_ device: DeviceID) { book.withLock { $0.forget(device) } }
}
