import Evaluation
import Formats
import Foundation

/// The folder of recordings that `starling evaluate --family recordings` reads.
struct RecordingFiles {
    static let listName = "MANIFEST.csv"
    /// The subfolder of the recordings when all families share one data folder.
    static let folderName = "recordings"
    private static let listBytesMax = 4 << 20

    let folder: String

    /// - Throws: If neither the folder nor its `recordings` subfolder has a manifest.
    init(_ data: String) throws {
        // Try the subfolder first, because the shared folder may have an unrelated manifest.
        let folders = [data + "/" + Self.folderName, data]
        let found = folders.first { FileManager.default.fileExists(atPath: $0 + "/" + Self.listName) }
        guard let found else {
            throw Failure(
                "there is no \(Self.listName) in \(data); see 'starling evaluate --help' for the expected layout")
        }
        folder = found
    }

    func devices() throws -> [RecordedDevice] {
        let path = folder + "/" + Self.listName
        let text = String(decoding: try SmallFile.read(path, bytesMax: Self.listBytesMax), as: UTF8.self)
        let list: RecordingList
        do { list = try RecordingList(text) } catch { throw Failure("\(path), line \(error.line): \(error)") }
        guard !list.entries.isEmpty else { throw Failure("\(path) lists no recordings; add one line for each") }
        return RecordedDevice.devices(of: try list.entries.map(recording))
    }

    private func recording(_ entry: RecordingList.Entry) throws -> Recording {
        let path = folder + "/" + entry.path
        let series = try HistoryFiles.load(path, HistoryOptions(for: .training))
        guard series.count <= 1 else { throw Failure("\(path) holds several series; give each a file of its own") }
        let rows = series.first?.readings ?? []
        let name = entry.path.hasSuffix(".csv") ? String(entry.path.dropLast(4)) : entry.path
        do {
            return try Recording(
                name: name, unit: entry.unit, times: rows.map(\.time), values: rows.map(\.value),
                events: entry.events)
        } catch {
            throw Failure("\(path): \(error). Remove its line from \(Self.listName), or give it more readings")
        }
    }
}
