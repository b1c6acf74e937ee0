import Core
import Foundation
import Plant
import Platform
import Ports
import Telemetry

/// A node's copy of the plant on its disk: parcels, each after its length and checksum. The first has the whole copy, and
/// the others what came since, so a change costs no more than its size. All calls block.
struct PlantFile {
    /// By how much the file may outgrow twice its first parcel before it is written anew.
    private static let slackBytes = 1 << 20

    private let path: String
    /// How many bytes may still be appended.
    private var room = 0
    private(set) var isDamaged = false

    init(path: String) { self.path = path }

    /// Stops at the first parcel that is cut short or damaged.
    mutating func read() -> [PlantParcel] {
        guard let data = FileManager.default.contents(atPath: path) else { return [] }
        var parcels: [PlantParcel] = []
        data.withUnsafeBytes { bytes in
            var reader = ByteReader(bytes)
            repeat {
                guard let (parcel, size) = try? Self.parcel(&reader) else { return (room, isDamaged) = (0, true) }
                room += parcels.isEmpty ? size + Self.slackBytes : -size
                parcels.append(parcel)
            } while !reader.isAtEnd
        }
        return parcels
    }

    /// After a failure, the next call writes the whole copy.
    mutating func save(_ copy: PlantCopy, news: PlantParcel?) throws {
        let left = exchange(&room, with: 0)
        if let news, !news.facts.contains(where: { $0.key == .sweep }), case let bytes = Self.framed(news),
            bytes.count <= left, let file = FileHandle(forWritingAtPath: path)
        {
            defer { try? file.close() }
            try file.seekToEnd()
            try file.write(contentsOf: bytes)
            try file.synchronize()
            return room = left - bytes.count
        }
        let bytes = Self.framed(copy.whole)
        try bytes.withUnsafeBytes { try DurableFile.write($0, to: path) }
        room = bytes.count + Self.slackBytes
    }

    private static func framed(_ parcel: PlantParcel) -> [UInt8] {
        var (head, body) = (ByteWriter(), ByteWriter())
        parcel.encode(into: &body)
        head.writeVarint(body.count)
        head.write(body.withUnsafeBytes { CRC32C.checksum(of: $0) })
        return head.bytes + body.bytes
    }

    private static func parcel(_ reader: inout ByteReader) throws(FormatError) -> (PlantParcel, size: Int) {
        let (size, checksum) = try (reader.readCount(of: "bytes", max: Int(Int32.max)), reader.readUInt32())
        let bytes = try reader.readBytes(count: size)
        guard CRC32C.checksum(of: bytes) == checksum else { throw .invalid(what: "checksum") }
        var body = ByteReader(bytes)
        return (try PlantParcel(decoding: &body), size)
    }
}
