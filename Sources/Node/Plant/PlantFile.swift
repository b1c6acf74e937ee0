import Plant
import Ports
import Telemetry

/// A node's copy of the plant on its disk. All calls block.
struct PlantFile {
    private var file: ParcelFile

    init(path: String) { file = ParcelFile(path: path) }

    var isDamaged: Bool { file.isDamaged }

    mutating func read() -> [PlantParcel] { file.read { try PlantParcel(decoding: &$0) } }

    mutating func save(_ copy: PlantCopy, news: PlantParcel?) throws {
        let isSwept = news?.facts.contains { $0.key == .sweep } == true
        try file.save(news: isSwept ? nil : news.map(Self.bytes)) { Self.bytes(copy.whole) }
    }

    private static func bytes(_ parcel: PlantParcel) -> [UInt8] {
        var writer = ByteWriter()
        parcel.encode(into: &writer)
        return writer.bytes
    }
}
