package import CoreMetrics
import Synchronization

/// Counts open streams and limits their number.
package final class StreamPermits: Sendable {
    private let taken = Mutex(0)
    private let limit: Int
    private let open: Meter
    private let dropped: Counter

    package static let help = [
        "starling_http_streams": "Streams of scored readings that are open.",
        "starling_http_streams_dropped_total": "Streams cut off because their reader was too slow.",
    ]

    package init(limit: Int, factory: any MetricsFactory) {
        self.limit = limit
        open = Meter(label: "starling_http_streams", factory: factory)
        dropped = Counter(label: "starling_http_streams_dropped", factory: factory)
        open.set(0)
    }

    /// - Returns: nil if no permit is available.
    package func take() -> StreamPermit? {
        taken.withLock { taken in
            guard taken < limit else { return nil }
            taken += 1
            open.set(taken)
            return StreamPermit(of: self)
        }
    }

    fileprivate func giveBack() {
        taken.withLock { taken in
            taken -= 1
            open.set(taken)
        }
    }

    func countDropped() { dropped.increment() }
}

/// A permit for one open stream. It is released on deinit, even if the response never started.
package final class StreamPermit: Sendable {
    private let permits: StreamPermits

    fileprivate init(of permits: StreamPermits) {
        self.permits = permits
    }

    deinit { permits.giveBack() }
}
