package import Telemetry

/// One side of a replacement: the other device, and when a person said so (docs/develop/decisions/0055).
package struct Succession: Hashable, Sendable {
    package let device: DeviceID
    package let time: Instant
    /// Whether the successor has reported. Until then the old device's silence is an alarm, so that a mistyped id is noticed.
    package var isTakenOver = false

    /// The most devices that one history goes back through.
    package static let chainMax = 32

    package init(_ device: DeviceID, at time: Instant) { (self.device, self.time) = (device, time) }

    package init?(_ text: String) {
        let bytes = text.utf8.drop { $0 != UInt8(ascii: " ") }
        guard let microseconds = Int64(String(decoding: text.utf8.dropLast(bytes.count), as: UTF8.self)),
            let device = DeviceID(String(decoding: bytes.dropFirst(), as: UTF8.self))
        else { return nil }
        self.init(device, at: Instant(microseconds: microseconds))
        isTakenOver = text.hasPrefix("+")
    }

    package var text: String { "\(isTakenOver ? "+" : "")\(time.microseconds) \(device)" }

    /// An old sensor that reports after this time is in use elsewhere, and so is an ordinary device.
    package var end: Instant { time.advanced(byMicroseconds: CalendarUnit.day.length) }
}

extension NameCatalogue {
    /// The device itself, and then those that it has replaced, newest first.
    package func ancestry(of device: DeviceID) -> [DeviceID] {
        Array(sequence(first: device) { self[$0].predecessor?.device }.prefix(Succession.chainMax))
    }

    /// The device that has taken this one's place last, or else this one.
    package func heir(of device: DeviceID) -> DeviceID {
        Array(sequence(first: device) { successors[$0]?.device }.prefix(Succession.chainMax)).last ?? device
    }

    /// Whether a silence is that of a sensor which was taken out.
    package func expects(_ episode: AnomalyEpisode) -> Bool {
        episode.kind == .silence
            && successors[episode.series.device].map { $0.isTakenOver && episode.start < $0.end } == true
    }
}
