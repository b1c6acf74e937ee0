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
        return past.stays(of: device).compactMap { span, home in
            var entry = JournalEntry(.deletion, remark)
            (entry.link, entry.place) = (device.text, home.path.isEmpty ? nil : home.path)
            entry.span = span.clamped(to: start..<remark.at)
            return entry.span.isEmpty ? nil : entry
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
