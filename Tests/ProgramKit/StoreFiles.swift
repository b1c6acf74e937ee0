import Foundation

/// The files of a node's SQLite store. Use only while no process has them open.
struct StoreFiles {
    let database: String

    /// The suffixes of SQLite's own files. The write-lock files next to them hold no data.
    private var endings: [String] { ["", "-wal", "-shm"] }

    func remove() throws {
        for ending in endings where FileManager.default.fileExists(atPath: database + ending) {
            try FileManager.default.removeItem(atPath: database + ending)
        }
    }

    func copy(to other: StoreFiles) throws {
        try other.remove()
        for ending in endings where FileManager.default.fileExists(atPath: database + ending) {
            try FileManager.default.copyItem(atPath: database + ending, toPath: other.database + ending)
        }
    }
}
