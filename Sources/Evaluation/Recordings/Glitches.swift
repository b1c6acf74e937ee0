import Ports
import Telemetry

/// Adds the glitches of cheap sensors to recordings. None of them is a fault that deserves an alarm, and none may hide one.
package enum Glitches {
    /// Error codes of common sensors and protocols.
    private static let codes: [Double] = [-127, 85, 65_535, -999]
    /// The mean time between two error codes and between two dropouts, in days.
    private static let codeDays = 3.0
    private static let dropoutDays = 7.0
    /// A dropout lasts up to this many hours.
    private static let dropoutHoursMax = 4.0
    /// A sensor that is fitted warm starts this many W too high, and loses half of that every ten minutes.
    private static let warmWidths = 5.0
    private static let warmHalfLife = 6e8
    private static let warmHalvings = 12.0
    private static let hour = 3.6e9

    /// The recordings of a device lose the same rows, so that they remain one device.
    package static func added(to device: RecordedDevice, seed: UInt64) -> RecordedDevice {
        var random = SeededGenerator(seed: DeviceHash.hash(device.name, seed: seed))
        let times = device.times
        var isLost = [Bool](repeating: false, count: times.count)
        for first in rows(of: times, everyDays: dropoutDays, &random) where first > 0 {
            let end = times[first].advanced(byMicroseconds: Int64(random.drawUnit() * dropoutHoursMax * hour))
            for row in (first..<times.count - 1).prefix(while: { times[$0] <= end }) { isLost[row] = true }
        }
        let kept = times.indices.filter { !isLost[$0] }
        let recordings = device.recordings.map { recording in
            let values = values(of: recording, &random)
            return recording.replacing(times: kept.map { times[$0] }, values: kept.map { values[$0] })
        }
        return RecordedDevice(name: device.name, recordings: recordings)
    }

    private static func values(of recording: Recording, _ random: inout SeededGenerator) -> [Double] {
        var values = recording.values
        for (row, time) in recording.times.enumerated() {
            let halvings = Double(time.microseconds(since: recording.times[0])) / warmHalfLife
            guard halvings < warmHalvings else { break }
            // A straight line from each halving to the next.
            let left = (1 - halvings.truncatingRemainder(dividingBy: 1) / 2) / Double(1 << Int(halvings))
            values[row] += warmWidths * recording.usual.width * left
        }
        // One code falls on the first day, while the series learns its range.
        let firstDay = recording.times.prefix { Double($0.microseconds(since: recording.times[0])) < 24 * hour }
        let code = codes[random.draw(below: codes.count)]
        for row in [random.draw(below: firstDay.count)] + rows(of: recording.times, everyDays: codeDays, &random) {
            values[row] = code
        }
        return values
    }

    private static func rows(of times: [Instant], everyDays days: Double, _ random: inout SeededGenerator) -> [Int] {
        let length = Double(times[times.count - 1].microseconds(since: times[0]))
        return (0..<min(times.count, Int(length / (days * 24 * hour)))).map { _ in random.draw(below: times.count) }
    }
}
