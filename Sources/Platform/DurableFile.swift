package import Glibc

/// Writes small files so that a power cut leaves the old one or the new one.
package enum DurableFile {
    package struct Failure: Error, CustomStringConvertible {
        package let code: Int32
        package let path: String

        package var description: String { "cannot write \(path): \(String(cString: strerror(code)))" }
    }

    /// - Parameters:
    ///   - group: The file's group, if it is not this process's.
    ///   - replaces: If false, a file that exists stays, even one that another process writes at the same time.
    package static func write(
        _ bytes: UnsafeRawBufferPointer, to path: String, mode: mode_t = 0o600, group: gid_t? = nil,
        replaces: Bool = true
    ) throws(Failure) {
        func check(_ isDone: Bool) throws(Failure) { if !isDone { throw Failure(code: errno, path: path) } }
        let draft = path + (replaces ? ".new" : ".new-\(UInt32.random(in: 0 ... .max))")
        let file = open(draft, O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0o600)
        try check(file >= 0)
        defer {
            close(file)
            unlink(draft)
        }
        try check(writeAll(bytes, to: file))
        if let group { try check(fchown(file, .max, group) == 0) }
        // Some file systems have no modes.
        if mode != 0o600 { try check(fchmod(file, mode) == 0) }
        try check(fsync(file) == 0)
        try check(replaces ? rename(draft, path) == 0 : link(draft, path) == 0 || errno == EEXIST)
        let folder = path.lastIndex(of: "/").map { String(path[...$0]) } ?? "."
        if case let code = FolderSync.sync(folder), code != 0 { throw Failure(code: code, path: path) }
    }

    package static func write(
        _ text: String, to path: String, mode: mode_t = 0o600, group: gid_t? = nil, replaces: Bool = true
    ) throws(Failure) {
        let written = Array(text.utf8).withUnsafeBytes { bytes in
            Result { () throws(Failure) in try write(bytes, to: path, mode: mode, group: group, replaces: replaces) }
        }
        try written.get()
    }

    /// Adds to a file that exists. After a failure, as on a full disk, the file ends where it did before.
    package static func append(_ bytes: UnsafeRawBufferPointer, to path: String) throws(Failure) {
        let file = open(path, O_WRONLY | O_CLOEXEC)
        guard file >= 0 else { throw Failure(code: errno, path: path) }
        defer { close(file) }
        let end = lseek(file, 0, SEEK_END)
        guard end >= 0, writeAll(bytes, to: file), fsync(file) == 0 else {
            let failure = Failure(code: errno, path: path)
            if end >= 0 { _ = ftruncate(file, end) }
            throw failure
        }
    }

    /// - Returns: false with `errno` set, if a write fails.
    private static func writeAll(_ bytes: UnsafeRawBufferPointer, to file: Int32) -> Bool {
        var rest = bytes
        while !rest.isEmpty {
            let count = Glibc.write(file, rest.baseAddress, rest.count)
            guard count > 0 || errno == EINTR else { return false }
            rest = UnsafeRawBufferPointer(rebasing: rest.dropFirst(max(0, count)))
        }
        return true
    }
}
