import Glibc
package import Ports

/// A lease for the nodes of one machine: the process that holds a file's `flock` is the leader.
///
/// The lock is released when its process exits or crashes, and the next node to try acquires it. There is no TTL, so
/// leader-only work stops while the holder is frozen. Calls never block on the lock.
///
/// If the file is removed or replaced while locked, the lease is lost and the next renewal is refused.
///
/// The file names its cluster. Otherwise a second cluster configured with the same file would silently never have a
/// leader.
package actor FileLease: LeaseKeeper {
    private let path: String
    private let flock: String
    /// The file that this process has locked, and the lease's owner.
    private var held: (file: LockedFile, owner: LeaseOwner)?

    /// - Parameter flock: Identifies the cluster that the lease belongs to.
    package init(path: String, flock: String) {
        self.path = path
        self.flock = flock
    }

    package func perform(_ request: LeaseRequest) throws(LeaseKeeperError) -> LeaseAnswer {
        switch request.operation {
        case .acquire:
            guard held == nil else { return .refused }
            guard let file = try LockedFile(path) else {
                try checkHolder()
                return .refused
            }
            file.write(flock)
            held = (file, request.owner)
            return .granted
        case .renew:
            guard let held, held.owner == request.owner else { return .refused }
            guard held.file.isStillAt(path) else {
                self.held = nil
                return .refused
            }
            return .granted
        case .release:
            guard let held, held.owner == request.owner else { return .refused }
            self.held = nil
            return .granted
        }
    }

    package func close() { held = nil }

    private func checkHolder() throws(LeaseKeeperError) {
        // An empty file was locked only a moment ago, or by another program.
        guard let holder = LockedFile.text(of: path), !holder.isEmpty, holder != flock else { return }
        throw LeaseKeeperError(
            "\(path) is the lease of another flock (\(holder.prefix(LockedFile.textMax))): give each flock a file of its own "
                + "with --lease file:PATH")
    }
}

/// A file that this process has locked. Releasing the last reference closes and unlocks it.
private final class LockedFile {
    private let descriptor: Int32

    /// - Returns: nil if another process has the lock.
    init?(_ path: String) throws(LeaseKeeperError) {
        // O_CLOEXEC keeps a child that outlives this process from holding the lock.
        let descriptor = open(path, O_RDWR | O_CREAT | O_CLOEXEC | O_NOFOLLOW, 0o600)
        guard descriptor >= 0 else { throw Self.error("open", path) }
        self.descriptor = descriptor
        guard flock(descriptor, LOCK_EX | LOCK_NB) == 0 else {
            guard errno == EWOULDBLOCK || errno == EINTR else { throw Self.error("lock", path) }
            return nil
        }
        // Another process may have replaced the file between opening and locking.
        guard isStillAt(path) else { return nil }
    }

    /// A child that is being started has a copy of the descriptor, so closing alone would leave the file locked for a moment.
    deinit {
        _ = flock(descriptor, LOCK_UN)
        close(descriptor)
    }

    /// Maximum length of the flock name that is read from the file, in bytes.
    static let textMax = 100

    /// Write errors are ignored, because the lock remains valid on a full disk.
    func write(_ text: String) {
        guard ftruncate(descriptor, 0) == 0 else { return }
        _ = Array(text.utf8).withUnsafeBytes { pwrite(descriptor, $0.baseAddress, $0.count, 0) }
    }

    static func text(of path: String) -> String? {
        let descriptor = open(path, O_RDONLY | O_CLOEXEC | O_NOFOLLOW | O_NONBLOCK)
        guard descriptor >= 0 else { return nil }
        defer { close(descriptor) }
        var bytes = [UInt8](repeating: 0, count: textMax)
        let count = read(descriptor, &bytes, bytes.count)
        return count > 0 ? String(decoding: bytes[..<count], as: UTF8.self) : nil
    }

    func isStillAt(_ path: String) -> Bool {
        var own = stat()
        var there = stat()
        return fstat(descriptor, &own) == 0 && stat(path, &there) == 0 && own.st_ino == there.st_ino
            && own.st_dev == there.st_dev
    }

    private static func error(_ what: String, _ path: String) -> LeaseKeeperError {
        LeaseKeeperError(
            "cannot \(what) \(path): \(String(cString: strerror(errno))); the lease's file must be on a local disk, in "
                + "a folder that this user may write to")
    }
}
