import Glibc

/// The size and the free space of the file system that holds a path, in bytes.
package struct FileSystem: Hashable, Sendable {
    /// The same for all paths on one file system.
    package let device: UInt64
    package let size: Int64
    /// What a user other than root may still write.
    package let free: Int64

    /// - Returns: nil if the path does not exist, or its file system reports no size.
    package init?(of path: String) {
        var (room, status) = (statvfs(), stat())
        guard statvfs(path, &room) == 0, stat(path, &status) == 0, room.f_blocks > 0 else { return nil }
        func bytes(_ blocks: UInt) -> Int64 { Int64(min(Double(blocks) * Double(room.f_frsize), 0x1p62)) }
        (device, size, free) = (UInt64(status.st_dev), bytes(room.f_blocks), bytes(room.f_bavail))
    }

    /// Where the file system of an absolute path is mounted. A path that does not exist belongs to its parent's.
    package static func mountPoint(of path: String) -> String {
        var parts = path.split(separator: "/")
        func device(_ parts: some Sequence<Substring>) -> UInt64? {
            FileSystem(of: "/" + parts.joined(separator: "/"))?.device
        }
        while !parts.isEmpty, device(parts) == nil || device(parts) == device(parts.dropLast()) { parts.removeLast() }
        return "/" + parts.joined(separator: "/")
    }

    /// The room that a file takes; 0 if it does not exist.
    package static func bytes(of path: String) -> Int64 {
        var status = stat()
        return stat(path, &status) == 0 ? Int64(status.st_blocks) * 512 : 0
    }
}
