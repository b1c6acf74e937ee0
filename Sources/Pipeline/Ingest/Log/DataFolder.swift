import Glibc
import Platform
import Ports
import Synchronization
import Telemetry

/// A node's data folder, locked against other processes.
///
///     lock             held while the log is open; contains the holder's process id
///     log/             the segments
///     log.new/         a copy of the log under a new id, not yet in use
///     log.old/         the replaced log, being removed
///     damaged/         damaged segments, kept for inspection
///     copies/          the logs of peers, each in a data folder of its own (`CopyFolders`)
final class DataFolder: Sendable {
    /// Maximum number of segments kept in `damaged/`. The oldest are deleted first.
    static let damagedCountMax = 8
    private static let lockTextBytesMax = 32

    let path: String
    let calls: FileCalls
    private let lock: Mutex<OpenFile?>

    var log: String { path + "/log" }
    var newLog: String { path + "/log.new" }
    var oldLog: String { path + "/log.old" }
    var damaged: String { path + "/damaged" }

    /// Makes the folder if need be, and takes its lock.
    init(path: String, calls: FileCalls) throws(LogError) {
        self.path = path
        self.calls = calls
        try Self.make(path)
        lock = Mutex(try Self.takeLock(at: path + "/lock", folder: path))
    }

    /// Releases the folder's lock.
    func unlock() {
        lock.withLock { $0 = nil }
    }

    // MARK: Lock

    private static func takeLock(at path: String, folder: String) throws(LogError) -> OpenFile {
        var number: Int32 = 0
        guard let file = OpenFile(path: path, flags: O_RDWR | O_CREAT, number: &number) else {
            throw LogError(
                .folder,
                "cannot open \(path): \(FileCalls.text(of: number)). Make \(folder) writable for this user, or choose "
                    + "another --data-dir.")
        }
        number = lockWithRetries(file)
        guard number == 0 else {
            guard number == EWOULDBLOCK else {
                throw LogError(
                    .folder,
                    "cannot lock \(path): \(FileCalls.text(of: number)). Put --data-dir on a local file system.")
            }
            let holder = text(in: file).map { "process \($0)" } ?? "another process"
            throw LogError(
                .locked, "\(folder) is in use by \(holder). Stop it, or give this node a --data-dir of its own.")
        }
        // The process id is informational; the lock works without it.
        let text = Array("\(getpid())\n".utf8)
        if ftruncate(file.descriptor, 0) == 0 { _ = pwrite(file.descriptor, text, text.count, 0) }
        return file
    }

    /// Takes the lock, retrying for half a second: a previous process may still be exiting, and a forked child holds
    /// inherited descriptors until it calls exec.
    /// - Returns: 0, or the error of the last attempt.
    private static func lockWithRetries(_ file: OpenFile) -> Int32 {
        for attempt in 1...lockTriesMax {
            if flock(file.descriptor, LOCK_EX | LOCK_NB) == 0 { return 0 }
            let number = errno
            guard number == EWOULDBLOCK, attempt < lockTriesMax else { return number }
            _ = poll(nil, 0, lockPauseMilliseconds)
        }
        return EWOULDBLOCK
    }

    private static let lockTriesMax = 25
    private static let lockPauseMilliseconds: Int32 = 20

    private static func text(in file: OpenFile) -> String? {
        var bytes = [UInt8](repeating: 0, count: lockTextBytesMax)
        let read = pread(file.descriptor, &bytes, bytes.count, 0)
        guard read > 0 else { return nil }
        let digits = bytes[..<read].prefix { (48...57).contains($0) }
        return digits.isEmpty ? nil : String(decoding: digits, as: UTF8.self)
    }

    // MARK: Folders

    static func make(_ path: String) throws(LogError) {
        var made = path.hasPrefix("/") ? "" : "."
        for part in path.split(separator: "/") {
            let parent = made
            made += "/" + part
            if mkdir(made, 0o750) == 0 {
                try syncEntries(of: parent.isEmpty ? "/" : parent)
                continue
            }
            let number = errno
            if number == EEXIST { continue }
            var status = stat()
            // An existing folder needs no writable parent (read-only mounts report EROFS).
            if stat(made, &status) == 0, status.st_mode & S_IFMT == S_IFDIR { continue }
            throw LogError(
                .folder,
                "cannot make the folder \(made): \(FileCalls.text(of: number)). Make it by hand for this user, or "
                    + "choose another --data-dir.")
        }
        guard isFolder(path) else {
            throw LogError(.folder, "\(path) is not a folder. Move it away, or choose another --data-dir.")
        }
    }

    /// Syncs a folder's entries. If a new subfolder's entry is lost, so is everything in it.
    private static func syncEntries(of folder: String) throws(LogError) {
        let number = FolderSync.sync(folder)
        guard number == 0 else {
            throw LogError(.folder, "cannot sync \(folder): \(FileCalls.text(of: number)). Check the disk.")
        }
    }

    static func isFolder(_ path: String) -> Bool {
        var status = stat()
        return stat(path, &status) == 0 && status.st_mode & S_IFMT == S_IFDIR
    }

    /// The names in a folder, sorted.
    func names(in folder: String) throws(LogError) -> [String] {
        guard let stream = opendir(folder) else { throw failure("cannot list \(folder)", errno) }
        defer { closedir(stream) }
        var names: [String] = []
        while let entry = readdir(stream) {
            let name = withUnsafeBytes(of: &entry.pointee.d_name) { bytes in
                String(decoding: bytes.prefix { $0 != 0 }, as: UTF8.self)
            }
            if name != "." && name != ".." { names.append(name) }
        }
        return names.sorted()
    }

    /// The base positions of the segments in a folder, sorted.
    func segmentBases(in folder: String) throws(LogError) -> [LogPosition] {
        try names(in: folder).compactMap { Segment.base(ofName: $0) }.sorted()
    }

    func open(_ path: String, flags: Int32) throws(LogError) -> OpenFile {
        var number: Int32 = 0
        guard let file = OpenFile(path: path, flags: flags, number: &number) else {
            throw failure("cannot open \(path)", number)
        }
        return file
    }

    /// Makes changes to a folder's entries durable.
    func syncFolder(_ folder: String) throws(LogError) {
        let file = try open(folder, flags: O_RDONLY | O_DIRECTORY)
        let number = calls.uninterrupted { calls.syncAll(file.descriptor) }
        guard number == 0 else { throw failure("cannot sync the folder \(folder)", number) }
    }

    /// Renames within the data folder, durably.
    func move(_ from: String, to target: String) throws(LogError) {
        let number = calls.rename(from, target)
        guard number == 0 else { throw failure("cannot rename \(from) to \(target)", number) }
        try syncFolder(path)
    }

    /// Removes a folder and its files. Failures are retried when the log is next opened.
    func remove(folder: String) {
        for name in (try? names(in: folder)) ?? [] { _ = calls.unlink(folder + "/" + name) }
        _ = rmdir(folder)
    }

    /// Moves a damaged segment to `damaged/`, which only this function deletes from.
    func setAside(_ path: String, log: LogID, base: LogPosition) {
        guard (try? Self.make(damaged)) != nil else { return }
        var kept = ((try? names(in: damaged)) ?? []).map { (name: $0, age: modificationTime(of: damaged + "/" + $0)) }
        kept.sort { ($0.age, $0.name) < ($1.age, $1.name) }
        for oldest in kept.prefix(max(0, kept.count + 1 - Self.damagedCountMax)) {
            _ = calls.unlink(damaged + "/" + oldest.name)
        }
        if calls.rename(path, "\(damaged)/\(log)-\(Segment.name(of: base))") != 0 { _ = calls.unlink(path) }
    }

    private func modificationTime(of path: String) -> Int {
        var status = stat()
        return stat(path, &status) == 0 ? status.st_mtim.tv_sec : 0
    }

    func failure(_ what: String, _ number: Int32) -> LogError {
        let said = "\(what): \(FileCalls.text(of: number)). "
        switch number {
        case ENOSPC, EDQUOT:
            return LogError(.diskFull, said + "Free space on the disk of \(path).")
        case EMFILE, ENFILE, ENOMEM:
            return LogError(.busy, said + "Allow the node more open files (ulimit -n) or memory.")
        default:
            return LogError(.folder, said + "Check the disk and the permissions of \(path), then start the node again.")
        }
    }
}
