import Glibc
import Synchronization
import Telemetry

/// Ends the pauses of a process's periodic chores together (docs/develop/decisions/0083).
///
/// Waking a sleeping process costs far more than most chores. So one thread keeps all pauses, and each ends on a common beat.
/// A process *rests* when nothing has stirred it for a while. It then wakes only once a second.
package final class Metronome: Sendable {
    private struct Waiter {
        let number: UInt64
        var due: Int64
        /// When the pause ends if the process is stirred.
        let dueAwake: Int64
        let period: Int64
        /// The distance between the beats on which it may end at rest.
        let restingBeat: Int64
        let continuation: CheckedContinuation<Bool, Never>
    }

    private struct State {
        var waiters: [Waiter] = []
        var lastNumber: UInt64 = 0
        /// When the thread wakes next.
        var alarm = Int64.max
    }

    /// The distances between beats, in microseconds. A pause takes the first that divides it.
    private static let beats: [Int64] = [250_000, 100_000, 50_000]
    private static let restingBeats: (usual: Int64, long: Int64) = (1_000_000, 5_000_000)
    private static let awakeFor: Int64 = 3_000_000
    private static let shared = Metronome()

    private let stirredAt = Atomic<Int64>(0)
    private let state = Mutex(State())
    private let bell = Bell()
    /// Processes on one machine begin at different moments, so that their chores do not meet at the store.
    private let origin = SystemClock().moment.microseconds

    private init() {
        var thread = pthread_t()
        let failure = pthread_create(&thread, nil, { _ in Metronome.shared.keepTime() }, nil)
        precondition(failure == 0, "the system gives no thread for timers")
        pthread_detach(thread)
    }

    /// Pauses until the beat that is nearest to the end of `period`, which is at most 125 ms away from it. At rest, a pause of
    /// a second or more goes on to the next whole second.
    /// - Parameter mayRest: Whether a shorter pause does so too.
    /// - Returns: false if the task is cancelled.
    package static func pause(for period: Duration, mayRest: Bool = false) async -> Bool {
        let rests = mayRest || period.microseconds >= restingBeats.usual
        return await shared.pause(microseconds: period.microseconds, restingBeat: rests ? restingBeats.usual : 1)
    }

    /// The pause of a chore that has no work until something stirs the process. At rest it goes on to the next fifth second.
    /// - Parameter isIdle: With false, it is a plain `pause`.
    package static func doze(for period: Duration, if isIdle: Bool = true) async -> Bool {
        guard isIdle else { return await pause(for: period) }
        return await shared.pause(microseconds: period.microseconds, restingBeat: restingBeats.long)
    }

    /// Call it when something has happened that chores must follow at their usual pace. Pauses that are overdue end at once.
    package static func stir() { shared.stir() }

    /// When the same pause ends at rest.
    package static func end(ofRest period: Int64, from elapsed: Int64, beat: Int64) -> Int64 {
        (end(ofPause: period, from: elapsed) + beat - 1) / beat * beat
    }

    /// When a pause ends that begins `elapsed` microseconds after a beat.
    package static func end(ofPause period: Int64, from elapsed: Int64) -> Int64 {
        let beat = beats.first { period >= $0 && period.isMultiple(of: $0) } ?? 1
        return (elapsed + min(period, .max / 4) + beat / 2) / beat * beat
    }

    private func stir() {
        let now = now
        guard now - stirredAt.exchange(now, ordering: .relaxed) >= Self.awakeFor else { return }
        state.withLock { for index in $0.waiters.indices { $0.waiters[index].due = $0.waiters[index].dueAwake } }
        bell.ring()
    }

    private func end(of waiter: Waiter, from now: Int64) -> Int64 {
        let rests = now - stirredAt.load(ordering: .relaxed) >= Self.awakeFor
        return Self.end(ofRest: waiter.period, from: now, beat: rests ? waiter.restingBeat : 1)
    }

    private func pause(microseconds period: Int64, restingBeat: Int64) async -> Bool {
        let number = state.withLock {
            $0.lastNumber &+= 1
            return $0.lastNumber
        }
        return await withTaskCancellationHandler {
            await withCheckedContinuation { continuation in
                let due = Self.end(ofPause: period, from: now)
                let waiter = Waiter(
                    number: number, due: due, dueAwake: due, period: period, restingBeat: restingBeat,
                    continuation: continuation)
                if !add(waiter) { continuation.resume(returning: false) }
            }
        } onCancel: {
            let waiter = state.withLock { state in
                state.waiters.firstIndex { $0.number == number }.map { state.waiters.remove(at: $0) }
            }
            waiter?.continuation.resume(returning: false)
        }
    }

    /// - Returns: false if the task is cancelled already, and so will not be told of it.
    private func add(_ waiter: Waiter) -> Bool {
        state.withLock {
            guard !Task.isCancelled else { return false }
            // Under the lock, a stir either shows here or finds the waiter.
            var waiter = waiter
            waiter.due = end(of: waiter, from: now)
            $0.waiters.append(waiter)
            if waiter.due < $0.alarm { bell.ring() }
            $0.alarm = min($0.alarm, waiter.due)
            return true
        }
    }

    private var now: Int64 { SystemClock().moment.microseconds - origin }

    private func keepTime() -> UnsafeMutableRawPointer? {
        while true {
            let (due, alarm) = state.withLock { [now] state in
                let due = Array(state.waiters[state.waiters.partition { $0.due <= now }...])
                state.waiters.removeLast(due.count)
                // Most chores come back at once. If the alarm is set for them already, they need not wake this thread.
                state.alarm = due.reduce(.max) { min($0, end(of: $1, from: now)) }
                state.alarm = state.waiters.reduce(state.alarm) { min($0, $1.due) }
                return (due, state.alarm)
            }
            for waiter in due { waiter.continuation.resume(returning: true) }
            bell.wait(until: alarm == .max ? nil : origin + alarm)
        }
    }
}

/// Wakes one thread. Unlike a `DispatchSemaphore`, it waits by the monotonic clock, which does not step.
private final class Bell: @unchecked Sendable {
    private let mutex = UnsafeMutablePointer<pthread_mutex_t>.allocate(capacity: 1)
    private let condition = UnsafeMutablePointer<pthread_cond_t>.allocate(capacity: 1)
    /// The mutex guards it.
    private var hasRung = false

    init() {
        var attributes = pthread_condattr_t()
        pthread_condattr_init(&attributes)
        pthread_condattr_setclock(&attributes, CLOCK_MONOTONIC)
        pthread_cond_init(condition, &attributes)
        pthread_condattr_destroy(&attributes)
        pthread_mutex_init(mutex, nil)
    }

    func ring() {
        pthread_mutex_lock(mutex)
        hasRung = true
        pthread_cond_signal(condition)
        pthread_mutex_unlock(mutex)
    }

    /// It may return early.
    /// - Parameter deadline: Microseconds on the monotonic clock.
    func wait(until deadline: Int64?) {
        pthread_mutex_lock(mutex)
        if !hasRung, let deadline {
            var time = timespec(tv_sec: Int(deadline / 1_000_000), tv_nsec: Int(deadline % 1_000_000) * 1_000)
            pthread_cond_timedwait(condition, mutex, &time)
        } else if !hasRung {
            pthread_cond_wait(condition, mutex)
        }
        hasRung = false
        pthread_mutex_unlock(mutex)
    }
}
