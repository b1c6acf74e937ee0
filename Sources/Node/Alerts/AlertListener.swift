import Ports
import Synchronization
import Telemetry

/// Subscribes to the live feed for as long as this node is the alert sender.
final class AlertListener: LiveSink {
    private let isWanted = Atomic(true)
    private let input: AsyncStream<LiveBatch>.Continuation

    /// - Parameter input: a bounded buffer. Episodes that it drops are later found in the store.
    init(_ input: AsyncStream<LiveBatch>.Continuation) {
        self.input = input
    }

    func stop() { isWanted.store(false, ordering: .relaxed) }

    func take(_ batch: LiveBatch) -> Bool {
        guard isWanted.load(ordering: .relaxed) else { return false }
        if !batch.readings.isEmpty || !batch.anomalies.isEmpty || !batch.turns.isEmpty { input.yield(batch) }
        return true
    }
}
