import Core
import Foundation
import Platform
import Telemetry

/// A copy on a node's disk: parcels, each after its length and checksum. The first has the whole copy, and the others what
/// came since, so a change costs no more than its size. All calls block.
struct ParcelFile {
    /// By how much the file may outgrow twice its first parcel before it is written anew.
    private static let slackBytes = 1 << 20

    private let path: String
    /// How many bytes may still be appended.
    private var room = 0
    private(set) var isDamaged = false

    init(path: String) { self.path = path }

    /// Stops at the first parcel that is cut short or damaged.
    mutating func read<Parcel>(_ decode: (inout ByteReader) throws -> Parcel) -> [Parcel] {
        guard let data = FileManager.default.contents(atPath: path) else { return [] }
        var parcels: [Parcel] = []
        data.withUnsafeBytes { bytes in
            var reader = ByteReader(bytes)
            repeat {
                guard var body = try? Self.body(&reader), case let size = body.remaining,
                    let parcel = try? decode(&body)
                else { return (room, isDamaged) = (0, true) }
                room += parcels.isEmpty ? size + Self.slackBytes : -size
                parcels.append(parcel)
            } while !reader.isAtEnd
        }
        return parcels
    }

    /// Writes the whole copy if `news` is nil, and after a failure.
    mutating func save(news: [UInt8]?, whole: () -> [UInt8]) throws {
        let left = exchange(&room, with: 0)
        if let bytes = news.map(Self.framed), bytes.count <= left, FileManager.default.fileExists(atPath: path) {
            try bytes.withUnsafeBytes { try DurableFile.append($0, to: path) }
            return room = left - bytes.count
        }
        let bytes = Self.framed(whole())
        try bytes.withUnsafeBytes { try DurableFile.write($0, to: path) }
        room = bytes.count + Self.slackBytes
    }

    private static func framed(_ body: [UInt8]) -> [UInt8] {
        var head = ByteWriter()
        head.writeVarint(body.count)
        head.write(body.withUnsafeBytes { CRC32C.checksum(of: $0) })
        return head.bytes + body
    }

    private static func body(_ reader: inout ByteReader) throws(FormatError) -> ByteReader {
        let (size, checksum) = try (reader.readCount(of: "bytes", max: Int(Int32.max)), reader.readUInt32())
        let bytes = try reader.readBytes(count: size)
        guard CRC32C.checksum(of: bytes) == checksum else { throw .invalid(what: "checksum") }
        return ByteReader(bytes)
    }
}
