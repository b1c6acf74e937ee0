import Glibc
import Platform
import Synchronization
import Telemetry

/// Lets another process, such as a backup, wait for the readings that a node holds back (docs/develop/decisions/0085).
///
/// Each side locks bytes of the write lock's queue, beyond its places. The kernel frees them when a process ends.
/// The file is empty unless a node that may hold readings runs, or has ended without storing them.
final class HoldSign: Sendable {
    private struct State {
        var descriptor: Int32 = -1
        var isShown = false
    }

    private static let holding = SQLiteLimits.linePlacesCount
    private static let (awaiting, running) = (holding + 1, holding + 2)
    /// A node looks at least once a second. A busy one then holds the next readings at once, and a stopped one never lets go.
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
            if $0.descriptor < 0 {
                $0.descriptor = Self.openQueue(beside: path, for: O_RDWR)
                ByteLock(Self.running, in: $0.descriptor).set(F_RDLCK)
                if ftruncate($0.descriptor, 1) == 0 { fsync($0.descriptor) }
            }
            $0.isShown = isHolding
            ByteLock(Self.holding, in: $0.descriptor).set(isHolding ? F_RDLCK : F_UNLCK)
        }
    }

    /// Call it when the store closes.
    func withdraw() { state.withLock { if $0.descriptor >= 0, !$0.isShown { _ = ftruncate($0.descriptor, 0) } } }

    /// Whether the last node has ended without a chance to store what it held.
    static func isLeftBehind(beside path: String) -> Bool {
        let descriptor = openQueue(beside: path)
        guard descriptor >= 0 else { return false }
        defer { close(descriptor) }
        return lseek(descriptor, 0, SEEK_END) > 0 && !ByteLock(running, in: descriptor).isHeldByOthers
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

    private static func openQueue(beside path: String, for use: Int32 = O_RDONLY) -> Int32 {
        open(DatabaseLocation(unchecked: DatabaseLocation.realPath(path) ?? path).queuePath, use | O_CLOEXEC)
    }
}
