import Ports
import Synchronization
import Telemetry

/// Subscribes to the live feed for as long as this node is the alert sender.
final class AlertListener: LiveSink {
    private let isWanted = Atomic(true)
    private let input: AsyncStream<[AnomalyEpisode]>.Continuation

    /// - Parameter input: a bounded buffer. Episodes that it drops are later found in the store.
    init(_ input: AsyncStream<[AnomalyEpisode]>.Continuation) {
        self.input = input
    }

    func stop() { isWanted.store(false, ordering: .relaxed) }

    func take(_ batch: LiveBatch) -> Bool {
        guard isWanted.load(ordering: .relaxed) else { return false }
        let episodes = batch.anomalies.filter { $0.kind != .fleet } + batch.lasting
        if !episodes.isEmpty { input.yield(episodes) }
        return true
    }
}
