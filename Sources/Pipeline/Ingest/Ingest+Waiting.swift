import Core
import Distributed
import Platform
import Ports
import Transport

/// Shows owners the live readings that wait behind history.
extension Ingest {
    private static let previewPeriod = Duration.milliseconds(250)
    /// An owner that hangs holds up the others for this long.
    private static let previewDeadline = Duration.seconds(2)

    func previewAlways() async {
        var waiting = WaitingReadings()
        while await Metronome.doze(for: Self.previewPeriod) {
            for owner in await preview(waiting.calls(in: core, now: clock.moment)) { waiting.confirm(owner) }
        }
    }

    /// - Returns: The owners that have answered. One of release 0.3 never does, and judges the readings in their turn.
    private nonisolated func preview(_ calls: [Owner: ScoreCall]) async -> [Owner] {
        await withTaskGroup(of: Owner?.self) { group in
            for (owner, call) in calls {
                group.addTask {
                    try? await ClusterActorSystem.$deadline.withValue(Self.previewDeadline) {
                        try await self.scoring(owner).preview(call)
                        return owner
                    }
                }
            }
            var answered: [Owner] = []
            for await case let owner? in group { answered.append(owner) }
            return answered
        }
    }
}
