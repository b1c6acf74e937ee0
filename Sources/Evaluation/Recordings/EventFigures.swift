import Ports
import Telemetry

/// How many known events were found, and how many would be by chance.
package struct EventFigures: Hashable, Sendable {
    package let known: Int
    /// Number of events during which an alarm starts. Alarms that started earlier do not count.
    package let found: Int
    /// Expected number of events hit by chance. Each event's window is moved to random event-free positions in its
    /// recording, and the hit rates are summed.
    package let byChance: Double
    /// From the beginning of an event to its first message, in microseconds; nil if none was found.
    package let delayMedian: Double?
    package let delayMost: Double?

    /// Number of event-free positions sampled per event.
    package static let placesCount = 20
    /// The quantile that `delayMost` reports.
    static let mostPart = 0.9
    /// Maximum random draws per required position.
    private static let drawsMax = 50

    package init(_ series: [SeriesFindings], seed: UInt64) {
        var delays: [Double] = []
        var (known, chance) = (0, 0.0)
        for one in series {
            // Seed from the recording's name, so that other recordings in the folder do not affect its positions.
            var random = SeededGenerator(seed: DeviceHash.hash(one.name, seed: seed))
            for event in one.quiet.events {
                known += 1
                if let alarm = one.alarms.filter({ event.contains($0.start) }).min(by: { $0.told < $1.told }) {
                    delays.append(Double(max(0, alarm.told.microseconds(since: event.lowerBound))))
                }
                chance += Self.chance(of: event, in: one, &random)
            }
        }
        delays.sort()
        self.known = known
        found = delays.count
        byChance = chance
        delayMedian = Quantile.median(of: delays)
        delayMost = Quantile.value(Self.mostPart, of: delays)
    }

    /// The fraction of sampled event-free windows in which an alarm starts, or 0 if no window fits.
    private static func chance(
        of event: ClosedRange<Instant>, in series: SeriesFindings, _ random: inout SeededGenerator
    ) -> Double {
        let room = series.quiet.span.length - event.length
        guard room > 0 else { return 0 }
        var (places, hits) = (0, 0)
        for _ in 0..<placesCount * drawsMax where places < placesCount {
            let start = series.quiet.span.lowerBound.advanced(byMicroseconds: Int64(random.drawUnit() * Double(room)))
            let window = start...start.advanced(byMicroseconds: event.length)
            guard !series.quiet.events.contains(where: window.overlaps) else { continue }
            places += 1
            if series.alarms.contains(where: { window.contains($0.start) }) { hits += 1 }
        }
        return places > 0 ? Double(hits) / Double(places) : 0
    }
}
