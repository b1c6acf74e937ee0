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

extension NodeService {
    /// Lets a device take over the names, the limits and the history of another. A failed call can be repeated.
    /// - Returns: Why that is not possible; nil if it is done.
    package func replace(_ old: DeviceID, by new: DeviceID, _ remark: Alarm.Remark) async throws(StoreError) -> String?
    {
        let names = names
        if let known = names.successors[old]?.device {
            return known == new ? nil : "\(known) has replaced it already: replace that one"
        }
        guard !names.ancestry(of: old).contains(new), names[new].predecessor == nil, names.successors[new] == nil else {
            return "\(new) is part of a replacement already: give the sensor an id that was not used before"
        }
        guard names.ancestry(of: old).count < Succession.chainMax else {
            return "its history goes through \(Succession.chainMax) devices already: name the new one by hand"
        }
        let own = try await limits().filter { $0.devices.matches(old.text) && !$0.devices.matches(new.text) }
        for limit in own {
            guard try await put(limit.moved(to: new), by: remark.by) else {
                return "there are too many limits: remove some"
            }
        }
        var values = names[old].settings
        values[.predecessor] = Succession(old, at: remark.at).text
        let retiring: [NameField: String] = [
            .successor: Succession(new, at: remark.at).text, .label(LabelKey(unchecked: "peers")): "",
        ]
        guard try await rename(NameChange(by: .person(remark.by), [new: values, old: retiring])) == .done else {
            return "the store holds too many names or labels: remove some"
        }
        var entry = JournalEntry(.replacement, remark)
        (entry.device, entry.link) = (old, new.text)
        _ = try await add(entry)
        return nil
    }
}

extension AlarmLimit {
    /// The same limit for another device. One with a pattern stays for its other devices, so this one gets a new id.
    fileprivate func moved(to new: DeviceID) -> AlarmLimit {
        var hash = FNV1a()
        hash.combine(new.text.utf8)
        return AlarmLimit(
            id: device == nil ? id.prefix(Self.idBytesMax - hash.text.count - 1) + "-" + hash.text : id, metric: metric,
            devices: GlobPattern(literal: new.text), place: place, low: low, high: high, states: states,
            hysteresis: hysteresis, patience: patience, priority: priority)
    }
}
