import Core
import Ports
import Telemetry

/// A fault injected into a recording. W is the width of the recording's usual range.
package enum InsertedFault: String, CaseIterable, Sendable {
    /// The same value for a day.
    case stuck
    /// Up by W in a day, evenly.
    case driftOfADay = "drift_day"
    /// Up by W in ten days, evenly.
    case driftOfTenDays = "drift_ten_days"
    /// Up by W/2 for 12 hours.
    case shift
    /// Stays on for 12 hours, through any off periods.
    case neverOff = "never_off"
    /// At its lowest for 24 hours.
    case off
    /// One reading three W above what it was.
    case farReading = "far_reading"
    /// One reading W above what it was.
    case reading

    package var name: String {
        switch self {
        case .stuck: "stuck for a day"
        case .driftOfADay: "drift in a day"
        case .driftOfTenDays: "drift in ten days"
        case .shift: "shift for 12 h"
        case .neverOff: "never off for 12 h"
        case .off: "off for 24 h"
        case .farReading: "one reading far off"
        case .reading: "one reading off"
        }
    }

    /// Duration in microseconds, or 0 for a single reading.
    package var length: Int64 {
        switch self {
        case .stuck, .driftOfADay, .off: Self.day
        case .driftOfTenDays: 10 * Self.day
        case .shift, .neverOff: Self.day / 2
        case .farReading, .reading: 0
        }
    }

    package var isLasting: Bool { length > 0 }

    static let day: Int64 = 86_400_000_000

    /// The rows that the fault changes if it starts at `row`.
    package func rows(from row: Int, of recording: Recording) -> Range<Int> {
        guard isLasting else { return row..<row + 1 }
        let end = recording.times[row].advanced(byMicroseconds: length)
        return row..<recording.times.partitionPoint { $0 < end }
    }

    /// The values of `rows` with the fault applied.
    package func values(in rows: Range<Int>, of recording: Recording, _ usual: UsualRange) -> [Double] {
        let (times, values) = (recording.times, recording.values)
        switch self {
        case .stuck: return .init(repeating: values[rows.lowerBound], count: rows.count)
        case .driftOfADay, .driftOfTenDays:
            return rows.map { row in
                let part = Double(times[row].microseconds(since: times[rows.lowerBound])) / Double(length)
                return values[row] + part * usual.width
            }
        case .shift: return values[rows].map { $0 + usual.width / 2 }
        case .off: return .init(repeating: usual.low, count: rows.count)
        case .farReading: return values[rows].map { $0 + 3 * usual.width }
        case .reading: return values[rows].map { $0 + usual.width }
        case .neverOff:
            var on = values[..<rows.lowerBound].last { $0 > usual.mean } ?? usual.high
            return values[rows].map { value in
                if value > usual.mean { on = value }
                return on
            }
        }
    }
}
