import Platform
import Ports
import ServiceLifecycle
import Store
import Synchronization
import Telemetry

/// Raises an alarm while the pruner cannot keep an embedded store within `--disk-limit`.
final class DiskLimitWatch: Service, TroubleSource, CustomStringConvertible {
    private let store: SQLiteStore
    private let limit: Int64
    private let period: Duration
    private let fit = Mutex(SQLiteStore.Fit.fits)

    private static let periodMax = Duration.seconds(60)
    /// How long packing may take until it is an alarm, in microseconds.
    private static let packingPatience: Int64 = 7_200_000_000

    var description: String { "disk limit" }

    init(_ store: SQLiteStore, limit: Int64, pruneEvery: Duration) {
        (self.store, self.limit, period) = (store, limit, min(pruneEvery, Self.periodMax))
    }

    func run() async throws {
        await cancelWhenGracefulShutdown { [self] in
            while (try? await Task.sleep(for: period)) != nil {
                // An outage and damage have alarms of their own.
                guard let found = try? await store.fit(into: limit, now: SystemClock().instant) else { continue }
                fit.withLock { $0 = found }
            }
        }
    }

    func troubles(at _: Instant) -> [Trouble] {
        let exceeded: Wording = "The store exceeds --disk-limit \(SizeText.text(limit)), and no readings are deleted"
        switch fit.withLock({ $0 }) {
        case .fits, .without: return []
        case .waitsForPacking:
            let advice: Wording = "Upgrade all nodes, or run 'starling convert-store --to blocks'"
            return [
                Trouble(
                    .store, of: "limit", .medium, after: Self.packingPatience,
                    "\(exceeded) until they are packed, which makes them much smaller. \(advice)")
            ]
        case .never(let used):
            let reason: Wording = "Of its \(RoomText(used)), too little is history"
            return [Trouble(.store, of: "limit", .medium, "\(exceeded). \(reason). Raise the limit")]
        }
    }
}
