import Foundation
import Harness
import Plant
import Ports
import Telemetry
import Testing

@testable import Node

@Suite struct PlantFileTests {
    private static func parcel(_ number: Int, bytes: Int = 1) -> PlantParcel {
        let value = FactValue([("text", String(repeating: "x", count: bytes))])
        return PlantParcel([Fact(FactKey("test", "only"), value, version: Int64(number))])
    }

    @Test func aCutFileGivesWhatCameBeforeAndIsWrittenAnew() throws {
        let folder = try Harness.TemporaryFolder()
        let path = folder.file("plant")
        var file = PlantFile(path: path)
        for number in 1...3 { try file.save(PlantCopy([Self.parcel(number)]), news: Self.parcel(number)) }
        let whole = try Data(contentsOf: URL(filePath: path))
        for length in 0..<whole.count {
            try whole.prefix(length).write(to: URL(filePath: path))
            file = PlantFile(path: path)
            #expect(file.read().count == length / (whole.count / 3))
        }
        try file.save(PlantCopy([Self.parcel(4)]), news: Self.parcel(4))
        #expect(file.read().flatMap(\.facts).map(\.version) == [4])
        withExtendedLifetime(folder) {}
    }

    @Test func theFileDoesNotGrowWithTheChanges() throws {
        let folder = try Harness.TemporaryFolder()
        var file = PlantFile(path: folder.file("plant"))
        for parcel in (1...12).map({ Self.parcel($0, bytes: 300_000) }) {
            try file.save(PlantCopy([parcel]), news: parcel)
        }
        #expect(file.read().flatMap(\.facts).map(\.version) == [11, 12])
        withExtendedLifetime(folder) {}
    }
}
