import Glibc
import Platform
import Ports
import Telemetry

/// A fair write lock for a file shared by several processes: an `flock`, preceded by a queue whose positions are byte
/// locks in a second file.
///
/// SQLite's own lock is unfair, so under load a writer can starve for seconds. Here a writer enters at the back,
/// advances whenever the next position is free, and acquires the lock from the front. The order is FIFO, and the holder
/// cannot reacquire the lock ahead of waiters. The kernel releases all locks when a process exits or crashes.
///
/// Waiters poll because blocking locks have no timeout, so a stopped process (SIGSTOP, a debugger) would block all
/// others forever. A process that is stopped in the queue is bypassed.
final class FairWriteLock {
    private let turn: Int32
    private let line: Int32
    private let path: String

    init(_ place: DatabaseLocation) throws(StoreError) {
        path = place.turnPath
        turn = try Self.open(place.turnPath)
        do {
            line = try Self.open(place.queuePath)
        } catch {
            close(turn)
            throw error
        }
    }

    deinit {
        close(line)
        close(turn)
    }

    /// - Throws: `.unavailable` if the lock is not acquired within `turnWaitMicroseconds`.
    func take() throws(StoreError) {
        let deadline = SystemClock().moment.advanced(byMicroseconds: SQLiteLimits.turnWaitMicroseconds)
        defer { leaveLine() }
        var place = SQLiteLimits.linePlacesCount
        while true {
            switch try waitForStep(from: place, until: deadline) {
            case .turn: return
            case .place(let next):
                if place < SQLiteLimits.linePlacesCount { ByteLock(place, in: line).set(F_UNLCK) }
                place = next
            }
        }
    }

    func release() {
        flock(turn, LOCK_UN)
    }

    private enum Step {
        case place(Int)
        case turn
    }

    /// Advances one position, or acquires the lock if this writer is first or the queue has stalled.
    private func waitForStep(from place: Int, until deadline: Moment) throws(StoreError) -> Step {
        let begin = SystemClock().moment
        let patience = begin.advanced(byMicroseconds: SQLiteLimits.queueStallMicroseconds)
        var pause = SQLiteLimits.turnPollMicrosecondsMin
        // Waiters far back can poll less often: the next position frees up long before they can get the lock.
        let pauseMax = min(
            SQLiteLimits.turnPollMicrosecondsMax * UInt32(place + 1), SQLiteLimits.linePollMicrosecondsMax)
        while true {
            if place > 0, try isHeld(ByteLock(place - 1, in: line).set(F_WRLCK)) { return .place(place - 1) }
            let now = SystemClock().moment
            if place == 0 || now >= patience, try isHeld(flock(turn, LOCK_EX | LOCK_NB)) { return .turn }
            guard now < deadline else {
                let seconds = SQLiteLimits.turnWaitMicroseconds / 1_000_000
                throw StoreError(
                    .unavailable,
                    "waited \(seconds) s for the write lock: another process holds \(path) (`fuser \(path)` names it)")
            }
            usleep(pause)
            pause = min(pause * 2, pauseMax)
        }
    }

    private func isHeld(_ result: Int32) throws(StoreError) -> Bool {
        guard result != 0 else { return true }
        let reason = errno
        guard reason == EWOULDBLOCK || reason == EACCES || reason == EINTR else {
            throw StoreError(
                .unavailable, "cannot lock \(path): \(String(cString: strerror(reason))); is it on a local disk?")
        }
        return false
    }

    private func leaveLine() {
        ByteLock(0, count: SQLiteLimits.linePlacesCount, in: line).set(F_UNLCK)
    }

    private static func open(_ path: String) throws(StoreError) -> Int32 {
        let descriptor = Glibc.open(path, O_RDWR | O_CREAT | O_CLOEXEC, 0o644)
        guard descriptor < 0 else { return descriptor }
        let reason = errno
        let message = "cannot open \(path): \(String(cString: strerror(reason)))"
        switch reason {
        case EACCES, EROFS, EPERM, EISDIR, ENOTDIR, ENAMETOOLONG, ELOOP:
            throw StoreError(.unusable, message + "; make the store's folder writable or choose another path")
        default: throw StoreError(.unavailable, message)
        }
    }
}
