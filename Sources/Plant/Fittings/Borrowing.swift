package import Ports
package import Telemetry

/// A fitting has taken a sensor that was measuring something else. No setting tells a shelf from a freezer without a name,
/// so a spare counts too.
package struct Borrowing: Sendable {
    package let device: DeviceID
    /// The name that the sensor had there.
    package let name: String?
    /// Today's path of the place that it has left.
    package let place: String?
    /// How long it was there by the plant, and from when the fitting counts its readings for the new place.
    package let span: Range<Instant>
    package let fittedAt: Instant
    package let remark: Alarm.Remark

    init?(_ record: FittingRecord) {
        let fitting = record.fitting
        guard record.withdrawal == nil, let start = record.newFirstHeard else { return nil }
        func gift(_ field: NameField) -> FittingRecord.Gift? { record.gifts[NameEntry(fitting.new, field, "").key] }
        let places = [gift(.place)?.former, gift(.place)?.given].map { Place($0?["text"] ?? "") }
        let isMoved = places[0] != .whole && places[0] != places[1]
        guard isMoved || start < fitting.at && (fitting.isSpare || fitting.dating == .person) else { return nil }
        (device, place, fittedAt) = (fitting.new, record.place, fitting.at)
        name = gift(.name)?.former["text"].flatMap { $0.isEmpty ? nil : $0 }
        span = start..<max(start, fitting.at, isMoved ? fitting.entered : fitting.at)
        remark = Alarm.Remark(by: record.author ?? "", at: fitting.entered, note: "")
    }
}

extension PlantState {
    /// Those that have begun, and took a sensor from this place or one below it. Oldest first.
    package func borrowings(from area: Place) -> [Borrowing] {
        fittingRecords.values.joined().filter { $0.fitting.hasBegun && area.contains($0.place) }
            .compactMap(Borrowing.init).sorted { ($0.remark.at, $0.device) < ($1.remark.at, $1.device) }
    }
}

extension PlantDraft {
    /// The sensors that this change borrows, now or at a planned time.
    package var borrowedSensors: [DeviceID] {
        keys.filter { $0.kind == FittingRecord.kind && before.record(of: $0).flatMap(Borrowing.init) == nil }
            .compactMap { plant.record(of: $0).flatMap(Borrowing.init)?.device }
    }
}
