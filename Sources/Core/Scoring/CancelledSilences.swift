import Ports
import Telemetry

/// The silences that an old or repeated reading has ended. Each ends at its start until a newer reading comes, because
/// the device may fall silent again with the same start.
struct CancelledSilences: Hashable, Sendable {
    private static let countMax = 10_000

    /// Each ends at the receipt of the old reading.
    private var all: [DeviceID: SilenceEnd] = [:]

    var isEmpty: Bool { all.isEmpty }

    mutating func note(_ heard: DeviceActivity, endedBy reading: ReadingArrival) {
        guard reading.time <= heard.time, heard.time < reading.receivedAt, all.count < Self.countMax else { return }
        all[heard.series.device] = SilenceEnd(series: heard.series, start: heard.time, end: reading.receivedAt)
    }

    mutating func forget(_ device: DeviceID) { all[device] = nil }

    mutating func end(by reading: Reading) -> SilenceEnd? {
        guard let old = all[reading.series.device], old.start < reading.time else { return nil }
        forget(reading.series.device)
        return SilenceEnd(series: old.series, start: old.start, end: min(old.end, reading.time))
    }
}
