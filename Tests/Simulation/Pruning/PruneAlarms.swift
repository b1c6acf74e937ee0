import Telemetry

/// The alarms of a `PruneWorld`, and the person who sees them late. Times are in microseconds.
struct PruneAlarms {
    private var random: SeededGenerator
    private var seenAt: [DeviceID: Int64] = [:]

    private static let unseenMax = 200_000_000

    init(seed: UInt64) {
        random = SeededGenerator(seed: ~seed)
    }

    /// Opens an alarm for one of the devices in four.
    mutating func open(among devices: [DeviceID], at now: Int64) {
        for device in devices where random.draw(below: 4) == 0 {
            seenAt[device] = now + Int64(random.draw(below: Self.unseenMax))
        }
    }

    mutating func unseen(at now: Int64) -> Set<DeviceID> {
        seenAt = seenAt.filter { $0.value > now }
        return Set(seenAt.keys)
    }
}
