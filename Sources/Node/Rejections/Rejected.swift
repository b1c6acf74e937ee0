import Platform
import Ports
import Synchronization
import Telemetry

/// Counts readings rejected before they reached the log, and tracks their devices.
package final class Rejected: Sendable {
    private let number = Atomic<UInt64>(0)
    private let book = Mutex(RejectionBook())
    private let clock: SystemClock

    init(clock: SystemClock) {
        self.clock = clock
    }

    func add(_ readings: Int) { number.add(UInt64(max(0, readings)), ordering: .relaxed) }
    var count: UInt64 { number.load(ordering: .relaxed) }

    func note(_ rejections: [Rejection], from sender: String) -> [RejectionBook.Line] {
        book.withLock { $0.note(rejections, from: sender, at: clock.instant, clock.moment) }
    }

    func devices(_ device: DeviceID?, limit: Int) -> [RejectedDevice] {
        book.withLock { $0.devices(device, limit: limit, at: clock.instant) }
    }

    func forget(_ device: DeviceID) { book.withLock { $0.forget(device) } }
}
