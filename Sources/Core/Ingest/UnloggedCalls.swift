package import Ports
package import Telemetry

/// Makes calls for readings that the log has refused, so that their owners judge them although they are not stored.
///
/// Owners know a retry by its origin and position, so these calls have an origin of their own.
package struct UnloggedCalls: Sendable {
    private let origin: LogID
    private var position = LogPosition.start
    private var callsCount: UInt64 = 0

    package init(origin: LogID) {
        self.origin = origin
    }

    /// Leaves out history, which raises no alarm.
    package mutating func calls(for batch: ReadingBatch, _ ring: Ring) -> [(owner: Owner, call: ScoreCall)] {
        let owners = batch.series.map { ring.owner(of: Slot(of: $0.device)) }
        let live = (0..<UInt32(batch.count)).filter { !batch.isHistory(Int($0)) }
        defer { position = position + batch.count }
        return Dictionary(grouping: live) { owners[Int(batch.seriesIndices[Int($0)])] }.compactMap { owner, readings in
            guard let owner else { return nil }
            callsCount += 1
            var call = ScoreCall(origin: origin, writer: .unclaimed, number: CallNumber(callsCount))
            var draft = CallDraft()
            draft.add(readings, of: batch, at: position)
            _ = draft.fill(&call)
            return (owner, call)
        }
    }
}
