import Glibc
import Platform
import Ports
import Telemetry

/// A file that holds room on the store's disk. When the disk is full, it lends that room to the writes that keep a node
/// useful: opening the store, alarms, operators' actions and deletions. Readings never get it.
///
/// The nodes of a machine share the file, so its user must hold the write lock.
struct DiskReserve {
    private let path: String
    private let bytes: Int64
    private var filledAt: Moment?

    /// - Parameter bytesMax: The reserve takes no more than this, and no more than a sixteenth of the disk.
    init(_ place: DatabaseLocation, bytesMax: Int64) {
        path = ReserveFile.path(ofStore: place.path)
        bytes = min(bytesMax, Self.share(ofDiskAt: place) ?? 0)
    }

    /// The size of the write-ahead log that starts a checkpoint. It is at most half the reserve, so that the last one fits.
    static func walBytes(at place: DatabaseLocation) -> Int64 {
        min(SQLiteLimits.walBytesBeforeCheckpoint, (share(ofDiskAt: place) ?? .max) / 2)
    }

    private static func share(ofDiskAt place: DatabaseLocation) -> Int64? {
        FileSystem(of: place.turnPath).map { $0.size / SQLiteLimits.reserveShare }
    }

    mutating func lend<T>(_ body: () throws -> T) rethrows -> T {
        try ReserveLock.lending(path) {
            if bytes > 0 { _ = truncate(path, 0) }
            defer { fill() }
            return try body()
        }
    }

    /// Takes back room that has become free. It seldom looks, so it may be called with every write.
    mutating func keep() {
        let now = SystemClock().moment
        if filledAt.map({ now.microseconds(since: $0) >= SQLiteLimits.reserveKeptEvery }) ?? true { fill() }
    }

    /// Takes as much as there is, in ever smaller steps.
    private mutating func fill() {
        filledAt = SystemClock().moment
        let file = bytes > 0 ? open(path, O_RDWR | O_CREAT | O_CLOEXEC, 0o600) : -1
        guard file >= 0 else { return }
        defer { close(file) }
        var (length, step) = (Int64(max(0, lseek(file, 0, SEEK_END))), bytes)
        while length < bytes, step >= SQLiteLimits.reserveStepMin {
            let part = min(step, bytes - length)
            if posix_fallocate(file, off_t(length), off_t(part)) == 0 {
                length += part
            } else {
                _ = ftruncate(file, off_t(length))
                step = part / 2
            }
        }
    }
}
