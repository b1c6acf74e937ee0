import Foundation
import Telemetry

extension LocalClock {
    /// The zone's offsets in the years around now.
    init(_ zone: NamedTimeZone) {
        let (first, changes) = zone.changes(around: Date())
        self.init(
            first: first * 1_000_000,
            changes: changes.map {
                Change(
                    time: Instant(microseconds: $0.secondsSince1970 * 1_000_000), offset: $0.offsetSeconds * 1_000_000)
            })
    }
}
