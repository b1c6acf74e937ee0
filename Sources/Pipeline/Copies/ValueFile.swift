import Core
import Foundation
import Platform
import Telemetry
import Transport

/// A small file with one value and its checksum. All calls block.
struct ValueFile<Value: WireValue>: Sendable {
    let path: String

    func write(_ value: Value, isSynced: Bool = true) throws {
        var writer = ByteWriter()
        try value.encode(into: &writer)
        writer.write(writer.withUnsafeBytes { CRC32C.checksum(of: $0) })
        guard isSynced else { return try Data(writer.bytes).write(to: URL(filePath: path)) }
        try writer.withUnsafeBytes { bytes in Result { try DurableFile.write(bytes, to: path) } }.get()
    }

    /// Nil if the file is missing or damaged.
    func read() -> Value? {
        let bytes = Array(FileManager.default.contents(atPath: path) ?? Data())
        let checksum = bytes.dropLast(MemoryLayout<UInt32>.size).withUnsafeBytes { CRC32C.checksum(of: $0) }
        return try? ByteReader.read(all: bytes) { (reader) throws(FormatError) in
            let value = try Value(decoding: &reader)
            guard try reader.readUInt32() == checksum else { throw .invalid(what: "checksum") }
            return value
        }
    }
}
