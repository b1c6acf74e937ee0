import Glibc

/// Keeps other writers from the room that an embedded store's reserve sets free for a moment. It locks that file, so it also
/// works between the nodes of a machine.
package enum ReserveLock {
    /// The store waits up to a second for a file that is being lengthened. A stopped process would never let go.
    private static let triesMax = 200
    private static let pauseMicroseconds: UInt32 = 5_000

    /// Runs `body`, in which the store uses the room.
    package static func lending<T>(_ reserve: String, _ body: () throws -> T) rethrows -> T {
        let file = open(reserve, O_RDONLY | O_CLOEXEC)
        guard file >= 0 else { return try body() }
        defer { close(file) }
        for _ in 0..<triesMax {
            guard isRefused(LOCK_EX, file) else { break }
            usleep(pauseMicroseconds)
        }
        return try body()
    }

    /// Runs `body`, which lengthens files in a folder.
    /// - Returns: nil without running it, if the store is using the room of a reserve on that disk.
    package static func sparing<T, Failure>(
        _ reserve: String?, in folder: String, _ body: () throws(Failure) -> T
    ) throws(Failure) -> T? {
        guard let reserve, FileSystem(of: reserve)?.device == FileSystem(of: folder)?.device,
            case let file = open(reserve, O_RDONLY | O_CLOEXEC), file >= 0
        else { return try body() }
        defer { close(file) }
        if isRefused(LOCK_SH, file) { return nil }
        return try body()
    }

    private static func isRefused(_ lock: Int32, _ file: Int32) -> Bool {
        flock(file, lock | LOCK_NB) != 0 && errno == EWOULDBLOCK
    }
}
