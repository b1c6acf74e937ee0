import Glibc

/// Bytes of a file that an open file description locks, so that two stores in one process also see each other.
struct ByteLock {
    /// Linux's `F_OFD_GETLK` and `F_OFD_SETLK`, which the Glibc module does not export.
    private static let (get, set): (Int32, Int32) = (36, 37)

    private let descriptor: Int32
    private var range = flock()

    init(_ start: Int, count: Int = 1, in descriptor: Int32) {
        self.descriptor = descriptor
        (range.l_whence, range.l_start, range.l_len) = (Int16(SEEK_SET), start, count)
    }

    /// - Returns: 0, or -1 with the reason in `errno`.
    @discardableResult func set(_ kind: Int32) -> Int32 {
        var lock = range
        lock.l_type = Int16(kind)
        return fcntl(descriptor, Self.set, &lock)
    }

    var isHeldByOthers: Bool {
        var lock = range
        lock.l_type = Int16(F_WRLCK)
        return fcntl(descriptor, Self.get, &lock) == 0 && lock.l_type != Int16(F_UNLCK)
    }
}
