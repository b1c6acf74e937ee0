import Core
import Foundation
import Logging
import Pipeline
import Platform
import Ports
import Telemetry
import Upkeep

/// What a node keeps in its data folder for a start before its store: limits, names, and faults that wait for the store.
/// It also keeps how its disks have filled.
///
/// Each file has a version, its content and a checksum. A file that cannot be read is ignored, and written anew.
actor LocalCopy {
    struct Limits: Hashable, Sendable {
        var limits: [AlarmLimit] = []
        /// The key that signs the links in messages.
        var linkKey: String?
    }

    private static let version: UInt8 = 1
    private static let fileBytesMax = 512 << 20
    private static let textBytesMax = 1_024

    private let folder: String
    private let logger: Logger
    /// What the files hold.
    private var limits = Limits()
    private var stamp: NameStamp?
    private var faults: [AnomalyEpisode] = []
    private var failing: Set<String> = []
    private let queue = SerialQueue("local-copy")

    nonisolated var unownedExecutor: UnownedSerialExecutor { queue.asUnownedSerialExecutor() }

    init(folder: String, logger: Logger) {
        self.folder = folder
        self.logger = logger
    }

    func read() -> (Limits, NameCatalogue) {
        limits = read("limits", Self.limits) ?? Limits()
        let names = read("names", Self.names) ?? NameCatalogue()
        stamp = names.stamp
        return (limits, names)
    }

    func readFaults() -> [AnomalyEpisode] {
        faults = read("faults", Self.faults) ?? []
        return faults
    }

    func keep(faults: [AnomalyEpisode]) {
        guard faults != self.faults else { return }
        saving("faults") {
            try write("faults") { Self.write(faults, to: &$0) }
            self.faults = faults
        }
    }

    func readPaces() -> [[DiskWatch.Pace]] { read("disks", Self.paces) ?? [] }

    func keep(paces: [[DiskWatch.Pace]]) {
        saving("disks") { try write("disks") { Self.write(paces, to: &$0) } }
    }

    /// Writes what has changed.
    /// - Parameter present: Returns the node's present state, so that no caller writes an older one over it.
    func keep(_ present: @Sendable () -> (Limits, NameCatalogue)) {
        let (limits, names) = present()
        saving("limits and names") {
            if limits != self.limits { try write("limits") { Self.write(limits, to: &$0) } }
            self.limits = limits
            if let new = names.stamp, new != stamp { try write("names") { Self.write(names, new, to: &$0) } }
            stamp = names.stamp
        }
    }

    /// Logs the first of a run of failures.
    private func saving(_ what: String, _ save: () throws -> Void) {
        do {
            try save()
            failing.remove(what)
        } catch {
            guard failing.insert(what).inserted else { return }
            logger.warning(
                "cannot save what this node needs to start while the store is down",
                metadata: ["what": "\(what)", "reason": "\(error)"])
        }
    }

    private func read<Content>(_ name: String, _ decode: (inout ByteReader) throws(FormatError) -> Content) -> Content?
    {
        guard let data = FileManager.default.contents(atPath: folder + "/" + name) else { return nil }
        let bytes = Array(data.dropLast(4))
        let checksum = data.suffix(4).reversed().reduce(UInt32(0)) { $0 << 8 | UInt32($1) }
        if bytes.first == Self.version, bytes.count <= Self.fileBytesMax, CRC32C.checksum(of: bytes) == checksum,
            let content = try? ByteReader.read(all: Array(bytes.dropFirst()), decode)
        {
            return content
        }
        logger.warning(
            "a copy in the data folder cannot be read, and will be written anew", metadata: ["file": "\(name)"])
        return nil
    }

    private func write(_ name: String, _ encode: (inout ByteWriter) -> Void) throws {
        var writer = ByteWriter()
        writer.write(Self.version)
        encode(&writer)
        writer.write(writer.withUnsafeBytes { CRC32C.checksum(of: $0) })
        let path = folder + "/" + name
        try writer.withUnsafeBytes { bytes in Result { try DurableFile.write(bytes, to: path) } }.get()
    }

    // MARK: Content

    /// An empty text stands for nil, and so does NaN.
    private static func write(_ copy: Limits, to writer: inout ByteWriter) {
        writer.write(string: copy.linkKey ?? "")
        writer.writeVarint(copy.limits.count)
        for limit in copy.limits {
            for text in [limit.id, limit.metric.text, limit.devices.text, limit.place ?? ""] {
                writer.write(string: text)
            }
            for number in [limit.low, limit.high, limit.hysteresis] { writer.write(number ?? .nan) }
            writer.write(limit.patience)
            writer.write(limit.priority.rawValue)
        }
        // The states follow all limits, so that a file without them can be read too.
        for limit in copy.limits { writer.write(string: limit.storedStates) }
    }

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

    private static func write(_ names: NameCatalogue, _ stamp: NameStamp, to writer: inout ByteWriter) {
        writer.write(stamp.revision)
        writer.write(stamp.digest)
        let entries = names.entries
        writer.writeVarint(entries.count)
        for entry in entries {
            let (metric, field) = entry.field.stored
            for text in [entry.device.text, metric, field, entry.value] { writer.write(string: text) }
        }
    }

    private static func names(_ reader: inout ByteReader) throws(FormatError) -> NameCatalogue {
        func text() throws(FormatError) -> String { try reader.readString("text", utf8CountMax: textBytesMax) }
        let stamp = try NameStamp(revision: reader.readInt64(), digest: reader.readUInt64())
        var entries: [NameEntry] = []
        for _ in 0..<(try reader.readCount(of: "names", max: NameLimits.entriesMax)) {
            let (device, field, value) = try (text(), NameField(metric: text(), field: text()), text())
            if let field { entries.append(NameEntry(DeviceID(unchecked: device), field, value)) }
        }
        return NameCatalogue().applying(entries, reaching: stamp)
    }

    private static func write(_ disks: [[DiskWatch.Pace]], to writer: inout ByteWriter) {
        writer.writeVarint(disks.count)
        for paces in disks {
            writer.writeVarint(paces.count)
            for pace in paces {
                writer.writeVarint(pace.frees.count)
                for number in pace.frees + [pace.waited] { writer.write(number) }
            }
        }
    }

    private static func paces(_ reader: inout ByteReader) throws(FormatError) -> [[DiskWatch.Pace]] {
        func count() throws(FormatError) -> Int { try reader.readCount(of: "samples", max: DiskWatch.samplesMax) }
        var disks = [[DiskWatch.Pace]](repeating: [], count: try count())
        for index in disks.indices {
            for _ in 0..<(try count()) {
                var pace = DiskWatch.Pace()
                for _ in 0..<(try count()) { pace.frees.append(try reader.readInt64()) }
                pace.waited = try reader.readInt64()
                disks[index].append(pace)
            }
        }
        return disks
    }

    private static func write(_ faults: [AnomalyEpisode], to writer: inout ByteWriter) {
        writer.writeVarint(faults.count)
        for one in faults {
            let series = one.series
            for text in [one.id.text, one.kind.rawValue, series.device.text, series.metric.text] {
                writer.write(string: text)
            }
            for time in [one.start, one.peak] { writer.write(time.microseconds) }
            for number in [one.score, one.value] { writer.write(number) }
            for text in [one.reason, one.model.name] { writer.write(string: text) }
            writer.write(one.model.version)
            writer.write((one.limitSince ?? one.start).microseconds)
        }
    }

    private static func faults(_ reader: inout ByteReader) throws(FormatError) -> [AnomalyEpisode] {
        func text() throws(FormatError) -> String { try reader.readString("text", utf8CountMax: 4 * textBytesMax) }
        func time() throws(FormatError) -> Instant { Instant(microseconds: try reader.readInt64()) }
        var faults: [AnomalyEpisode] = []
        for _ in 0..<(try reader.readCount(of: "faults", max: FaultLog.faultsMax)) {
            var fault = try AnomalyEpisode(
                id: AlertID(text()), kind: AnomalyEpisode.Kind(rawValue: text()) ?? .anomaly,
                series: Series(device: DeviceID(unchecked: text()), metric: Metric(unchecked: text())), start: time(),
                peak: time(), end: nil, score: reader.readDouble(), value: reader.readDouble(), reason: text(),
                model: ModelID(name: text(), version: reader.readUInt32()))
            let since = try time()
            fault.limitSince = fault.kind == .anomaly ? since : nil
            faults.append(fault)
        }
        return faults
    }
}
