import Glibc
import Platform
import Synchronization
import Telemetry

/// Lets another process, such as a backup, wait for the readings that a node holds back (docs/develop/decisions/0085).
///
/// Each side locks one byte of the write lock's queue, beyond its places. The kernel frees both when a process ends.
final class HoldSign: Sendable {
    private struct State {
        var descriptor: Int32 = -1
        var isShown = false
    }

    private static let holding = SQLiteLimits.linePlacesCount
    private static let awaiting = holding + 1
    /// A node looks twice a second. A busy one then holds the next readings at once, and a stopped one never lets go.
    private static let patience: Int64 = 3_000_000
    private static let pauseMicroseconds: UInt32 = 20_000

    private let path: String
    private let state = Mutex(State())

    /// - Parameter path: The store's file.
    init(beside path: String) { self.path = path }

    deinit { state.withLock { if $0.descriptor >= 0 { close($0.descriptor) } } }

    var isShown: Bool { state.withLock { $0.isShown } }
    var isAwaited: Bool { state.withLock { ByteLock(Self.awaiting, in: $0.descriptor).isHeldByOthers } }

    func show(_ isHolding: Bool) {
        state.withLock {
            if $0.descriptor < 0 { $0.descriptor = Self.openQueue(beside: path) }
            $0.isShown = isHolding
            ByteLock(Self.holding, in: $0.descriptor).set(isHolding ? F_RDLCK : F_UNLCK)
        }
    }

    /// Blocks until no node holds back readings from before the call.
    static func waitForReadings(beside path: String) {
        let descriptor = openQueue(beside: path)
        guard descriptor >= 0 else { return }
        defer { close(descriptor) }
        ByteLock(awaiting, in: descriptor).set(F_RDLCK)
        let deadline = SystemClock().moment.advanced(byMicroseconds: patience)
        while ByteLock(holding, in: descriptor).isHeldByOthers, SystemClock().moment < deadline {
            usleep(pauseMicroseconds)
        }
    }

    private static func openQueue(beside path: String) -> Int32 {
        open(DatabaseLocation(unchecked: DatabaseLocation.realPath(path) ?? path).queuePath, O_RDONLY | O_CLOEXEC)
    }
}
