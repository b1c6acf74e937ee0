package import Telemetry

/// Silent devices that an operator restored. They count as active for `inactiveAfter`.
package struct ShownDevices: Hashable, Sendable {
    /// Maximum number of devices. The earliest restored is evicted first.
    package static let countMax = 10_000

    private var times: [DeviceID: Instant] = [:]

    package init() {}

    package var isEmpty: Bool { times.isEmpty }
    var isFull: Bool { times.count >= Self.countMax }
    package subscript(device: DeviceID) -> Instant? { times[device] }

    /// - Parameter inactiveAfter: entries older than this many microseconds are dropped.
    package mutating func show(_ device: DeviceID, at now: Instant, inactiveAfter: Int64) {
        times = times.filter { now.microseconds(since: $0.value) <= inactiveAfter }
        times[device] = now
        guard times.count > Self.countMax, let first = times.min(by: { $0.value < $1.value }) else { return }
        times[first.key] = nil
    }
}
