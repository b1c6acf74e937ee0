import Telemetry

/// The result of replaying a recording with one injected fault.
struct FaultTrial: Hashable, Sendable {
    let fault: InsertedFault
    /// From the first reading with the fault to the last.
    let span: ClosedRange<Instant>
    /// Alarms that begin in `span`, of the metric with the fault or of its device as a whole.
    let alarms: [ReplayedAlarm]
    /// Whether any of the alarms is active at the last faulty reading.
    let isOpenAtEnd: Bool
    /// Whether all the alarms end within `soon` after the fault.
    let isOverSoon: Bool

    /// How soon after a fault its alarm should be over, in microseconds; three readings, if that is longer.
    static let soon: Int64 = 3_600_000_000

    /// - Parameter node: The node just before the first faulty reading. The trial continues on a copy.
    init(of place: FaultPlaces.Place, in recording: Int, of device: RecordedDevice, heardBy node: some AlarmReplay) {
        let times = device.times
        let span = times[place.rows.lowerBound]...times[place.rows.upperBound - 1]
        var node = node
        node.beginTrial()
        let metric = device.metrics[recording]
        func begun() -> [ReplayedAlarm] {
            node.alarms.filter {
                span.contains($0.start) && ($0.kind == .disagreement || ($0.kind == .unusual && $0.metric == metric))
            }
        }
        for row in place.rows {
            var message = device.message(row)
            message[recording] = place.values[row - place.rows.lowerBound]
            node.hear(message, at: times[row])
        }
        node.wait(until: span.upperBound.advanced(byMicroseconds: NodeReplay.heldBack))
        isOpenAtEnd = begun().contains { $0.isActive(at: span.upperBound) }
        // No alarm can end during a gap, so the time counts from the next reading.
        let followedUntil = times[min(place.rows.upperBound, times.count - 1)].advanced(
            byMicroseconds: FaultPlaces.followed)
        for row in place.rows.upperBound..<times.count {
            guard place.fault.isLasting, times[row] <= followedUntil,
                begun().contains(where: { $0.isActive(at: times[row - 1]) })
            else {
                break
            }
            node.hear(device.message(row), at: times[row])
            node.wait(
                until: min(
                    times[row].advanced(byMicroseconds: NodeReplay.heldBack), times[min(row + 1, times.count - 1)]))
        }
        alarms = begun()
        let readings = times[min(place.rows.upperBound + 2, times.count - 1)]
        let limit = max(span.upperBound.advanced(byMicroseconds: Self.soon), readings)
        isOverSoon = alarms.allSatisfy { $0.end.map { $0 <= limit } ?? false }
        fault = place.fault
        self.span = span
    }
}
