import Foundation
import Ports
import Store

/// Puts a backup in the place of the embedded store.
struct FileRestoration {
    private let backup: String
    private let store: String

    init(backup: String, store: String) {
        self.backup = backup
        // A link to a store on another disk must keep leading there.
        self.store = URL(filePath: store).resolvingSymlinksInPath().path
    }

    /// - Returns: The new name of the former store, if there was one.
    func run(mayReplace: Bool) async throws -> String? {
        let files = FileManager.default
        var isFolder: ObjCBool = false
        if files.fileExists(atPath: store, isDirectory: &isFolder), isFolder.boolValue {
            throw Failure("\(store) is a folder; name the store's file, such as \(store)/starling.db")
        }
        let endings = ["", "-wal", "-shm"]
        guard mayReplace || !endings.contains(where: { files.fileExists(atPath: store + $0) }) else {
            throw Failure("\(store) exists. Stop its nodes and pass --replace, which keeps it under another name")
        }
        try checkLength()
        try Self.createFolder(URL(filePath: store).deletingLastPathComponent())
        let staged = try StagedFile(for: store)
        do { try SQLiteBackup.copy(URL(filePath: backup).path, to: staged.path) } catch {
            throw Failure("the backup \(backup) could not be copied, and the store is unchanged. SQLite: \(error)")
        }
        try staged.giveToOwnerOfFolder()
        // A damaged store has no record, and is the usual reason to restore.
        guard (try? await SQLiteFlockKeeper(path: store).record())?.isOpenElsewhere != true else {
            throw Failure("a node has \(store) open; stop it first, as with 'systemctl stop starling'")
        }
        let kept = "\(store).replaced-\(Int(Date().timeIntervalSince1970))-\(getpid())"
        let old = endings.filter { files.fileExists(atPath: store + $0) }
        for ending in old { try files.moveItem(atPath: store + ending, toPath: kept + ending) }
        try staged.publish()
        return old.isEmpty ? nil : kept
    }

    /// SQLite fills a cut-off last page with zeros and notices nothing. The header has the size and the number of
    /// pages (https://www.sqlite.org/fileformat.html#the_database_header).
    private func checkLength() throws {
        let handle = try FileHandle(forReadingFrom: URL(filePath: backup))
        defer { try? handle.close() }
        let header = try handle.read(upToCount: 32) ?? Data()
        func number(at offset: Int, bytes: Int) -> UInt64 {
            header.dropFirst(offset).prefix(bytes).reduce(0) { $0 << 8 | UInt64($1) }
        }
        let pageBytes = number(at: 16, bytes: 2) == 1 ? 65_536 : number(at: 16, bytes: 2)
        guard try handle.seekToEnd() >= pageBytes * number(at: 28, bytes: 4) else {
            throw Failure("\(backup) is cut off; copy it again, or use an earlier backup")
        }
    }

    /// New folders belong to the owner of the folder above them, as the store does.
    private static func createFolder(_ folder: URL) throws {
        guard !FileManager.default.fileExists(atPath: folder.path) else { return }
        let above = folder.deletingLastPathComponent()
        try createFolder(above)
        var status = stat()
        guard stat(above.path, &status) == 0, mkdir(folder.path, 0o755) == 0,
            geteuid() != 0 || chown(folder.path, status.st_uid, status.st_gid) == 0
        else { throw Failure("cannot create \(folder.path): \(String(cString: strerror(errno)))") }
    }
}
