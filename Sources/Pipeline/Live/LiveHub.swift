package import Ports
import Synchronization
package import Telemetry

/// Holds the live feed's subscribers and timestamps its batches.
package final class LiveHub: Sendable {
    private struct State {
        var sinks: [any LiveSink] = []
        var last = Instant.epoch
    }

    private let state = Mutex(State())

    package init() {}

    /// Whether there are any subscribers.
    package var hasListeners: Bool { state.withLock { !$0.sinks.isEmpty } }

    package func add(_ sink: any LiveSink) {
        state.withLock { $0.sinks.append(sink) }
    }

    /// Delivers a batch to all subscribers and removes those that unsubscribe. Call it serially to keep batches in
    /// order.
    package func publish(
        readings: [LiveReading], anomalies: [AnomalyEpisode], lasting: [AnomalyEpisode], turns: [AnomalyEpisode] = [],
        at now: Instant
    ) {
        let (sinks, batch) = state.withLock { state in
            state.last = max(now, state.last.advanced(byMicroseconds: 1))
            var batch = LiveBatch(time: state.last, readings: readings, anomalies: anomalies, lasting: lasting)
            batch.turns = turns
            return (state.sinks, batch)
        }
        let gone = Set(sinks.filter { !$0.take(batch) }.map(ObjectIdentifier.init))
        guard !gone.isEmpty else { return }
        state.withLock { $0.sinks.removeAll { gone.contains(ObjectIdentifier($0)) } }
    }
}
