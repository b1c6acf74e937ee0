import Core
import Platform
import Ports
import Telemetry

/// Has a `CommitHold` let go for those who read the store, in this process or in another.
package struct HeldReadings: Sendable {
    private let ingest: Ingest

    /// Readers wait for a commit for so many microseconds, all together. A slow store then answers with what it has.
    private static let patience: Int64 = 1_000_000
    private static let pause = Duration.milliseconds(2)

    package init(of ingest: Ingest) { self.ingest = ingest }

    /// Returns when the store has the readings that were held.
    package func store() async {
        guard ingest.mayHold else { return }
        guard let release = await ingest.ask() else { return }
        await wait(since: release.at) { $0.checkpoint.map { release.through <= $0.position } ?? true }
    }

    /// Returns when the store has what the last run held. An owner replays its states from those readings.
    package func storeInherited() async {
        guard ingest.mayHold else { return }
        await wait(since: ingest.clock.moment) { $0.hasStoredScored }
    }

    private func wait(since begin: Moment, until isDone: @Sendable (IngestCore) -> Bool) async {
        while await !ingest.finds(isDone), ingest.clock.moment.microseconds(since: begin) < Self.patience {
            guard (try? await Task.sleep(for: Self.pause)) != nil else { return }
        }
    }
}
