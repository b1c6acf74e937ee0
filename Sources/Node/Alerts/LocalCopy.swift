import Core
import Foundation
import Logging
import Pipeline
import Platform
import Ports
import Telemetry
import Upkeep

/// What a node keeps in its data folder for a start before its store: the key for links, and faults that wait for the store.
/// It also keeps how its disks have filled, and the `LateBook`.
///
/// Each file has a version, its content and a checksum. A file that cannot be read is ignored, and written anew.
actor LocalCopy {
    private static let version: UInt8 = 1
    private static let fileBytesMax = 512 << 20
    private static let textBytesMax = 1_024

    private let folder: String
    private let logger: Logger
    /// What the file holds.
    private var faults: [AnomalyEpisode] = []
    private var lateRows = LateRows()
    private var failing: Set<String> = []
    private let queue = SerialQueue("local-copy")

    nonisolated var unownedExecutor: UnownedSerialExecutor { queue.asUnownedSerialExecutor() }

    init(folder: String, logger: Logger) {
        self.folder = folder
        self.logger = logger
    }

    func readLinkKey() -> String? {
        read("link-key") { reader throws(FormatError) in try reader.readString("key", utf8CountMax: Self.textBytesMax) }
            ?? ReleasedCopies(folder: folder).linkKey
    }

    func keep(linkKey: String) { saving("link-key") { try write("link-key") { $0.write(string: linkKey) } } }

    func readFaults() -> [AnomalyEpisode] {
        faults = read("faults", FaultList.init(decoding:))?.faults ?? []
        // Release 0.3 changes only the first file, which outdates the second.
        if let whole = read("faults-whole", FaultList.init(decoding:)), whole.released.faults == faults {
            faults = whole.faults
        }
        return faults
    }

    func keep(faults: [AnomalyEpisode]) {
        guard faults != self.faults else { return }
        saving("faults") {
            try write("faults") { FaultList(faults).released.encode(into: &$0) }
            try write("faults-whole") { FaultList(faults).encode(into: &$0) }
            self.faults = faults
        }
    }

    func readLateRows() -> LateRows {
        lateRows = read("late-rows", LateBook.read) ?? LateRows()
        return lateRows
    }

    /// - Returns: Whether the file has them.
    func keep(_ rows: LateRows) -> Bool {
        // A write that failed may still have replaced the file.
        guard rows != lateRows || failing.contains("late-rows") else { return true }
        saving("late-rows") {
            try write("late-rows") { LateBook.write(rows, to: &$0) }
            lateRows = rows
        }
        return !failing.contains("late-rows")
    }

    func readPaces() -> [[DiskWatch.Pace]] { read("disks", Self.paces) ?? [] }

    func keep(paces: [[DiskWatch.Pace]]) {
        saving("disks") { try write("disks") { Self.write(paces, to: &$0) } }
    }

    /// Logs the first of a run of failures.
    private func saving(_ what: String, _ save: () throws -> Void) {
        do {
            try save()
            failing.remove(what)
        } catch {
            if failing.insert(what).inserted { Self.warn(ofUnsaved: what, error, logger) }
        }
    }

    static func warn(ofUnsaved what: String, _ error: any Error, _ logger: Logger) {
        logger.warning(
            "cannot save what this node needs to start while the store is down",
            metadata: ["what": "\(what)", "reason": "\(error)"])
    }

    static func warn(ofUnreadable name: String, _ logger: Logger) {
        logger.warning(
            "a copy in the data folder cannot be read, and will be written anew", metadata: ["file": "\(name)"])
    }

    private func read<Content>(_ name: String, _ decode: (inout ByteReader) throws(FormatError) -> Content) -> Content?
    {
        do { return try Self.read(folder + "/" + name, decode) } catch {
            Self.warn(ofUnreadable: name, logger)
            return nil
        }
    }

    /// - Returns: nil if there is no such file.
    static func read<Content>(_ path: String, _ decode: (inout ByteReader) throws(FormatError) -> Content)
        throws(FormatError) -> Content?
    {
        guard let data = FileManager.default.contents(atPath: path) else { return nil }
        let bytes = Array(data.dropLast(4))
        let checksum = data.suffix(4).reversed().reduce(UInt32(0)) { $0 << 8 | UInt32($1) }
        guard bytes.first == version, bytes.count <= fileBytesMax, CRC32C.checksum(of: bytes) == checksum else {
            throw .invalid(what: "checksum")
        }
        return try ByteReader.read(all: Array(bytes.dropFirst()), decode)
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
}
