import Glibc

package enum FolderSync {
    /// Makes the names in a folder durable. A synced file is still lost in a crash if its name is not.
    /// - Returns: 0, or the error number. A folder that this user may not read, or a file system that syncs no folders,
    ///   leaves nothing to do.
    package static func sync(_ folder: String) -> Int32 {
        let descriptor = open(folder, O_RDONLY | O_DIRECTORY | O_CLOEXEC)
        guard descriptor >= 0 else { return errno == EACCES ? 0 : errno }
        defer { close(descriptor) }
        return fsync(descriptor) == 0 || errno == EINVAL ? 0 : errno
    }
}
