import Foundation
import Plant
import Ports
import Telemetry

/// The three files in which 0.3 kept limits, names and the set-up. They serve an upgraded node that starts before its store.
struct ReleasedCopies: Sendable {
    private struct Limits {
        var limits: [AlarmLimit] = []
        let linkKey: String?
    }

    private struct Setup: Decodable {
        let document: String
    }

    private static let textBytesMax = 1_024

    let folder: String
    var setupFacts: @Sendable (String) -> [Fact]? = { _ in nil }

    var linkKey: String? { (try? LocalCopy.read(folder + "/limits", Self.limits))?.linkKey }

    /// Limits and names get version 0, which every stored fact outdates.
    /// - Returns: nil if there is no such file.
    func read() -> PlantParcel? {
        let limits = (try? LocalCopy.read(folder + "/limits", Self.limits))?.limits
        let names = try? LocalCopy.read(folder + "/names", Self.names)
        let setup = FileManager.default.contents(atPath: folder + "/setup").flatMap {
            try? setupFacts(JSONDecoder().decode(Setup.self, from: $0).document)
        }
        guard limits != nil || names != nil || setup != nil else { return nil }
        func fact(_ setting: some PlantSetting) -> Fact { Fact(setting.key, setting.factValue, version: 0) }
        return PlantParcel((limits ?? []).map(fact) + (names ?? []).map(fact) + (setup ?? []))
    }

    /// After a downgrade, an outdated copy would bring revoked keys back.
    func remove() {
        for name in ["limits", "names", "setup"] { try? FileManager.default.removeItem(atPath: folder + "/" + name) }
    }

    /// An empty text stands for nil, and so does NaN. The states follow all limits.
    private static func limits(_ reader: inout ByteReader) throws(FormatError) -> Limits {
        func text() throws(FormatError) -> String { try reader.readString("text", utf8CountMax: textBytesMax) }
        func textIfAny() throws(FormatError) -> String? { [try text()].first { !$0.isEmpty } }
        func number() throws(FormatError) -> Double? { [try reader.readDouble()].first { !$0.isNaN } }
        var copy = Limits(linkKey: try textIfAny())
        for _ in 0..<(try reader.readCount(of: "limits", max: AlarmLimit.countMax)) {
            copy.limits.append(
                try AlarmLimit(
                    id: text(), metric: Metric(unchecked: text()), devices: GlobPattern(escaped: text()),
                    place: textIfAny(), low: number(), high: number(), hysteresis: number(),
                    patience: reader.readInt64(), priority: AlarmPriority(rawValue: reader.readUInt8()) ?? .medium))
        }
        for (index, limit) in copy.limits.enumerated() where !reader.isAtEnd {
            let states = try reader.readString("states", utf8CountMax: 2 * textBytesMax)
            copy.limits[index] = AlarmLimit(
                id: limit.id, metric: limit.metric, devices: limit.devices, place: limit.place, low: limit.low,
                high: limit.high, states: AlarmLimit.states(stored: states), hysteresis: limit.hysteresis,
                patience: limit.patience, priority: limit.priority)
        }
        return copy
    }

    private static func names(_ reader: inout ByteReader) throws(FormatError) -> [NameEntry] {
        func text() throws(FormatError) -> String { try reader.readString("text", utf8CountMax: textBytesMax) }
        _ = try (revision: reader.readInt64(), digest: reader.readUInt64())
        var entries: [NameEntry] = []
        for _ in 0..<(try reader.readCount(of: "names", max: NameLimits.entriesMax)) {
            let (device, field, value) = try (text(), NameField(metric: text(), field: text()), text())
            if let field { entries.append(NameEntry(DeviceID(unchecked: device), field, value)) }
        }
        return entries
    }
}
