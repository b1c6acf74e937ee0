import Glibc

/// The system calls into which tests can inject failures.
///
/// Each wraps one system call and returns the error number instead of setting `errno`. `write` and `read` return the
/// byte count or the negated error number; the others return 0 or the error number.
package struct FileCalls: Sendable {
    package var write: @Sendable (_ descriptor: Int32, _ bytes: UnsafeRawBufferPointer, _ offset: UInt64) -> Int
    package var read: @Sendable (_ descriptor: Int32, _ bytes: UnsafeMutableRawBufferPointer, _ offset: UInt64) -> Int
    /// Syncs the data and the metadata needed to read it back (`fdatasync`).
    package var sync: @Sendable (_ descriptor: Int32) -> Int32
    /// Syncs the data and all metadata, or a folder's entries (`fsync`).
    package var syncAll: @Sendable (_ descriptor: Int32) -> Int32
    /// Reserves disk space and extends the file. The new bytes read as zeros.
    package var allocate: @Sendable (_ descriptor: Int32, _ offset: UInt64, _ bytes: UInt64) -> Int32
    package var truncate: @Sendable (_ descriptor: Int32, _ bytes: UInt64) -> Int32
    package var rename: @Sendable (_ from: String, _ to: String) -> Int32
    package var unlink: @Sendable (_ path: String) -> Int32

    package static let system = FileCalls(
        write: { descriptor, bytes, offset in
            let written = Glibc.pwrite(descriptor, bytes.baseAddress, bytes.count, off_t(offset))
            return written < 0 ? -Int(errno) : written
        },
        read: { descriptor, bytes, offset in
            let read = Glibc.pread(descriptor, bytes.baseAddress, bytes.count, off_t(offset))
            return read < 0 ? -Int(errno) : read
        },
        sync: { fdatasync($0) == 0 ? 0 : errno },
        syncAll: { fsync($0) == 0 ? 0 : errno },
        allocate: { posix_fallocate($0, off_t($1), off_t($2)) },
        truncate: { ftruncate($0, off_t($1)) == 0 ? 0 : errno },
        rename: { Glibc.rename($0, $1) == 0 ? 0 : errno },
        unlink: { Glibc.unlink($0) == 0 ? 0 : errno }
    )
}

extension FileCalls {
    /// Maximum number of retries after `EINTR`.
    static let interruptsMax = 1000

    /// Writes all of `bytes`, continuing after partial writes.
    /// - Returns: 0 or the error number. After an error, the amount written is unknown.
    func writeAll(_ bytes: UnsafeRawBufferPointer, to file: OpenFile, at offset: UInt64) -> Int32 {
        var done = 0
        var interrupts = 0
        while done < bytes.count {
            let rest = UnsafeRawBufferPointer(rebasing: bytes[done...])
            let written = write(file.descriptor, rest, offset + UInt64(done))
            if written > 0 {
                done += min(written, rest.count)
                continue
            }
            guard written == -Int(EINTR), interrupts < Self.interruptsMax else {
                return written == 0 ? EIO : Int32(truncatingIfNeeded: -written)
            }
            interrupts += 1
        }
        return 0
    }

    /// Retries `call` while it fails with `EINTR`.
    func uninterrupted(_ call: () -> Int32) -> Int32 {
        var number = call()
        var interrupts = 0
        while number == EINTR, interrupts < Self.interruptsMax {
            number = call()
            interrupts += 1
        }
        return number
    }

    static func text(of number: Int32) -> String {
        String(cString: strerror(number))
    }

    static func isNoSpace(_ number: Int32) -> Bool {
        number == ENOSPC || number == EDQUOT
    }
}

/// An open file; closed with the last reference to it.
final class OpenFile: Sendable {
    let descriptor: Int32

    /// - Parameter flags: the flags for open(2); `O_CLOEXEC` is added.
    /// - Returns: nil on failure, with `number` set to the error number.
    init?(path: String, flags: Int32, mode: mode_t = 0o640, number: inout Int32) {
        descriptor = open(path, flags | O_CLOEXEC, mode)
        number = errno
        if descriptor < 0 { return nil }
        number = 0
    }

    deinit {
        if descriptor >= 0 { close(descriptor) }
    }

    /// False if `path` no longer exists or names a different file.
    func stands(at path: String) -> Bool {
        var (own, found) = (stat(), stat())
        guard fstat(descriptor, &own) == 0 else { return true }
        // Other errors do not prove that the file is gone.
        guard stat(path, &found) == 0 else { return errno != ENOENT && errno != ENOTDIR }
        return own.st_dev == found.st_dev && own.st_ino == found.st_ino
    }

    /// The file's length.
    var bytesCount: UInt64 {
        UInt64(max(0, lseek(descriptor, 0, SEEK_END)))
    }
}
