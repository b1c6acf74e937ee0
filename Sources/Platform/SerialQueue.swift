import Dispatch

/// Runs blocking work serially, keeping file I/O and calls into C libraries off the cooperative thread pool.
/// It can also be the executor of an actor whose methods block.
///
/// `DispatchSerialQueue` does not exist on Linux, so this wraps a `DispatchQueue`.
package final class SerialQueue: SerialExecutor {
    private let queue: DispatchQueue

    package init(_ name: String) {
        queue = DispatchQueue(label: name, qos: .userInitiated)
    }

    package func enqueue(_ job: consuming ExecutorJob) {
        let job = UnownedJob(job)
        queue.async { job.runSynchronously(on: self.asUnownedSerialExecutor()) }
    }

    /// Runs `body` after all earlier work. It is enqueued before this call first suspends.
    package func run<Value: Sendable>(_ body: @escaping @Sendable () -> Value) async -> Value {
        await withCheckedContinuation { continuation in
            queue.async { continuation.resume(returning: body()) }
        }
    }

    /// Like `run`, but blocks until `body` finishes. Must not be called from this queue.
    package func runBlocking<Value>(_ body: () -> Value) -> Value {
        queue.sync(execute: body)
    }
}
