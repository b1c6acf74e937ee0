package import Ports
package import Telemetry

/// The lines that a deleted device leaves in the logs of the places in which it was. Make them before the deletion.
package enum DeletionLines {
    /// The pruner's.
    package static let reason = "It had long been silent"

    /// - Parameter first: See `SeriesCourse`.
    package static func of(
        _ row: DeviceRow?, _ remark: Alarm.Remark, in plant: any PlantService,
        first: (Series, Range<Instant>) async throws(StoreError) -> Instant?
    ) async throws(StoreError) -> [JournalEntry] {
        guard let row, case let device = row.device, !device.isOfDemo else { return [] }
        var start = remark.at
        for metric in row.metrics {
            start = try await first(Series(device: device, metric: metric), .distantPast..<start) ?? start
        }
        let sensors = plant.plant.names.fittings.ancestry(of: device).map(\.text)
        let past = PastNames(
            plant.plant, changes: try await plant.allChanges(since: .epoch, of: sensors), since: .epoch)
        var homes = past.stays(of: device).map { (span: $0.span, path: $0.value.path) }
        // A fitting that is dated back has put the sensor into a place before its names say so.
        for metric in sensors.count > 1 ? row.metrics : [] {
            let postings = try await Posting.all(
                of: Series(device: device, metric: metric), past, plant.plant.names.fittings, first: first)
            homes += postings.map { ($0.span, $0.home.path) }
        }
        return joined(homes, within: start..<remark.at).enumerated().map { index, home in
            var entry = JournalEntry(.deletion, remark)
            entry.id = "deleted-\(remark.at.microseconds)-\(FNV1a.hash(device.text))-\(index)"
            (entry.link, entry.place, entry.span) = (device.text, home.path.isEmpty ? nil : home.path, home.span)
            return entry
        }
    }

    /// Joins the times of one place that meet, and leaves out a time without a place that another one covers.
    private static func joined(_ homes: [(span: Range<Instant>, path: String)], within range: Range<Instant>)
        -> [(span: Range<Instant>, path: String)]
    {
        var (all, last) = ([(span: Range<Instant>, path: String)](), [String: Int]())
        for (whole, path) in homes.sorted(by: { $0.span.lowerBound < $1.span.lowerBound }) {
            guard case let span = whole.clamped(to: range), !span.isEmpty else { continue }
            if let index = last[path], span.lowerBound <= all[index].span.upperBound {
                all[index].span = all[index].span.joined(with: span)
            } else {
                last[path] = all.count
                all.append((span, path))
            }
        }
        return all.filter { one in
            !one.path.isEmpty || !all.contains { !$0.path.isEmpty && $0.span.joined(with: one.span) == $0.span }
        }
    }

    /// A fleet may shed devices all the time, so those that the pruner finds without a place share one line a day. The
    /// audit names them.
    package static func shared(_ lines: [JournalEntry]) -> [JournalEntry] {
        let placeless = lines.filter { $0.place == nil }
        guard var one = placeless.first else { return lines }
        (one.id, one.link) = ("pruned-\(one.remark.at.microseconds / CalendarUnit.day.length)", nil)
        one.span = placeless.reduce(one.span) { $0.joined(with: $1.span) }
        return lines.filter { $0.place != nil } + [one]
    }
}
