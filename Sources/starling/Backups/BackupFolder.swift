import Foundation
import Platform
import Telemetry

/// The daily backups of one flock in a folder: `starling-93c5a1f0-2026-11-22.backup`.
///
/// The names hold the flock's id, so that the backups of an emptied store never push out those from before.
struct BackupFolder: Sendable {
    private let path: String
    private let prefix: String
    /// The file that remembers the folder, and where its disk was mounted at the last backup.
    private let mountFile: String

    static let keptCount = 7
    private static let suffix = ".backup"
    /// A backup must leave this share of its disk free, because the store may be on the same one.
    private static let freeShare: Int64 = 20

    init(_ path: String, flock: FlockID, dataDirectory: String) {
        (self.path, mountFile) = (URL(filePath: path).standardized.path, dataDirectory + "/backup-disk")
        prefix = "starling-\("\(flock)".prefix(8))-"
    }

    private var names: [String] {
        ((try? FileManager.default.contentsOfDirectory(atPath: path)) ?? []).filter { $0.hasPrefix(prefix) }.sorted()
    }

    private var backups: [String] {
        names.filter { $0.hasSuffix(Self.suffix) && attributes(of: $0)[.size] as? Int ?? 0 > 0 }
    }

    private func attributes(of name: String) -> [FileAttributeKey: Any] {
        (try? FileManager.default.attributesOfItem(atPath: "\(path)/\(name)")) ?? [:]
    }

    /// When the newest backup was written. One from a clock that was ahead does not count.
    func last(through day: String) -> Instant? {
        let dates = backups.filter { $0 <= prefix + day + Self.suffix }.compactMap {
            attributes(of: $0)[.modificationDate] as? Date
        }
        return dates.max().map { Instant(microseconds: Int64($0.timeIntervalSince1970 * 1e6)) }
    }

    /// Writes the day's backup unless it exists or another node is writing it, and then removes the oldest.
    /// - Returns: the new file.
    func complete(day: String, of store: StoreAddress) throws -> String? {
        let name = prefix + day + Self.suffix
        guard !backups.contains(name) else { return nil }
        let mount = try mountPoint()
        // A failure shows when the lock is opened, with the system's words.
        try? FileManager.default.createDirectory(
            atPath: path, withIntermediateDirectories: true, attributes: [.posixPermissions: 0o700])
        let lock = open(path + "/.lock", O_RDWR | O_CREAT | O_CLOEXEC, 0o600)
        guard lock >= 0 else { throw Failure("cannot write to \(path): \(String(cString: strerror(errno)))") }
        defer { close(lock) }
        guard flock(lock, LOCK_EX | LOCK_NB) == 0 || errno != EWOULDBLOCK, !backups.contains(name) else { return nil }
        for rest in names where rest.contains(StagedFile.ending) { unlink("\(path)/\(rest)") }
        // A disk may have room for no more than the kept ones.
        if lackOfRoom(for: store) > 0 { removeOldest(sparing: name) }
        let lack = lackOfRoom(for: store)
        guard lack == 0 else { throw Failure("the disk of \(path) needs \(RoomText(lack)) more free space") }
        try Backup.write(store, origin: Setting.table.store.flag, to: "\(path)/\(name)")
        removeOldest(sparing: name)
        try? "\(path)\n\(mount)".write(toFile: mountFile, atomically: true, encoding: .utf8)
        return "\(path)/\(name)"
    }

    private func removeOldest(sparing name: String) {
        for old in backups.filter({ $0 != name }).dropLast(Self.keptCount - 1) { unlink("\(path)/\(old)") }
    }

    /// - Throws: if the folder's disk is no longer mounted, so that the backup would go to the disk below it.
    private func mountPoint() throws -> String {
        let present = FileSystem.mountPoint(of: path)
        let known = ((try? String(contentsOfFile: mountFile, encoding: .utf8)) ?? "").split(separator: "\n")
        guard known.count == 2, known[0] == path, known[1].count > present.count else { return present }
        throw Failure("its disk is not mounted at \(known[1]); mount it, or remove \(mountFile) to do without it")
    }

    /// In bytes.
    private func lackOfRoom(for store: StoreAddress) -> Int64 {
        let model = if case .sqlite(let file) = store { file } else { backups.last.map { "\(path)/\($0)" } ?? "" }
        return FileSystem(of: path).map { max(0, FileSystem.bytes(of: model) + $0.size / Self.freeShare - $0.free) }
            ?? 0
    }
}
